internal import AMModel
internal import AMText

/// The settings of one integration of any kind, including the keys that all kinds have (`SharedKeys`).
protocol ReceiverEntry: IntegrationSection {
    var after: GoDuration { get }
    /// The entry as the engine sees it.
    /// - Parameter index: Its position among the receiver's entries of its kind.
    func reference(index: Int) -> IntegrationRef
    func collectTemplates(_ texts: inout ConfiguredTemplates)
    /// - Parameter field: An index of the fields of its kind.
    func isSet(_ field: Int) -> Bool
}

/// An entry of a receiver, together with the keys that AMServer adds to every kind of integration. They are
/// declared once here, so that the kinds need not repeat them.
struct SharedKeys<Base: IntegrationSection>: Sendable {
    /// The entry with the keys of its kind.
    var base: Base
    /// Whether to report resolved alerts for which no firing notification could be sent.
    var notifyMissed = false
    /// Whether to report that somebody acknowledged alerts.
    var notifyAcknowledged = false
    /// Whether to report that somebody silenced alerts.
    var notifySilenced = false
    /// Whether an alert that was reported as firing is reported as resolved even if it is muted by then.
    /// Nil means the kind's default.
    var notifyResolvedWhenMuted: Bool?
    /// Whether to report that a shift begins.
    var notifyHandover = false
    /// How long alerts must stay unacknowledged before this integration is notified. Zero means immediately.
    var after = GoDuration.zero
    /// The timeout of one attempt, for kinds that do not declare their own. Zero means no timeout.
    var timeout = GoDuration.zero
    /// The minimum time between the starts of two attempts, over all groups. Nil means the kind's default.
    var pause: GoDuration?
}

extension SharedKeys: IntegrationSection {
    static var kind: String { Base.kind }
    static var typeName: String { Base.typeName }
    static var opensIncidents: Bool { Base.opensIncidents }
    static var rings: Bool { Base.rings }
    static var defaultTemplates: String { Base.defaultTemplates }
    static var defaultPause: GoDuration { Base.defaultPause }
    static var rateLimitPause: GoDuration { Base.rateLimitPause }
    static var minAttemptTime: GoDuration { Base.minAttemptTime }
    var server: String { base.server }
    var defaultPause: GoDuration { base.defaultPause }
    var destination: String? { base.destination }
    var queuePriority: Int { base.queuePriority }
    var sender: String? { base.sender }
    var ackDuration: GoDuration? { base.ackDuration }
    var isAckDurationDefault: Bool { base.isAckDurationDefault }
    var medium: String { base.medium }

    /// The keys of the kind, then the shared ones.
    static var section: Section<SharedKeys> {
        let timeout = Field("timeout", \SharedKeys.timeout, Base.isTimeoutOwn ? .textDuration : .goDuration)
        let hasTimeout = Base.section.fields.contains { $0.key == timeout.key }
        return Base.section.extended(
            SharedKeys(base: Base.section.zero), \.base,
            by: (hasTimeout ? [] : [Base.isTimeoutOwn ? timeout.own() : timeout]) + [
                Field("notify_missed", \SharedKeys.notifyMissed, .bool).own(),
                Field("notify_acknowledged", \SharedKeys.notifyAcknowledged, .bool).own(),
                Field("notify_silenced", \SharedKeys.notifySilenced, .bool).own(),
                Field("notify_resolved_when_muted", \SharedKeys.notifyResolvedWhenMuted, .optional(.bool))
                    .own(),
                Field("notify_handover", \SharedKeys.notifyHandover, .bool).own(),
                Field("after", \SharedKeys.after, .duration).own(),
                Field("pause", \SharedKeys.pause, .optional(.textDuration)).own(),
            ])
    }

    var sendResolved: Bool { base.sendResolved }

    mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        try base.inherit(from: &global)
        if timeout < .zero {
            throw ConfigError("timeout must not be negative", at: ConfigPath().key("timeout"))
        }
        if let pause, pause < .zero || pause > .hours(24) {
            throw ConfigError("pause must be between 0s and 24h", at: ConfigPath().key("pause"))
        }
        if notifyHandover, Self.opensIncidents {
            throw ConfigError(
                "notify_handover is not possible in \(Self.kind)_configs: the notice would open an incident "
                    + "that never ends", at: ConfigPath().key("notify_handover"))
        }
        if notifyResolvedWhenMuted == true, !sendResolved {
            throw ConfigError(
                "notify_resolved_when_muted needs send_resolved: true",
                at: ConfigPath().key("notify_resolved_when_muted"))
        }
    }

    mutating func resolvePaths(in directory: String) { base.resolvePaths(in: directory) }

    mutating func completeForUse() { base.completeForUse() }

    func problems(on server: ServerFacts) -> [ReviewFinding] { base.problems(on: server) }

    func review() -> [ReviewFinding] {
        guard let pause, pause < Base.defaultPause else { return base.review() }
        let finding = ReviewFinding(
            .note, "pause-below-default", at: ConfigPath().key("pause"),
            "pause \(pause) is shorter than the default of \(Self.kind), \(Base.defaultPause): "
                + "the service may refuse messages when many groups fire",
            suggestion: "Remove `pause`, unless the service has raised its limit for you.")
        return base.review() + [finding]
    }
}

extension SharedKeys: ReceiverEntry {
    func collectTemplates(_ texts: inout ConfiguredTemplates) { Base.section.templateWalk?(base, &texts) }

    func isSet(_ field: Int) -> Bool { !Base.section.fields[field].isEmpty(base) }

    func reference(index: Int) -> IntegrationRef {
        var reference = IntegrationRef(
            kind: Base.kind, index: index, sendResolved: sendResolved, notifyMissed: notifyMissed)
        reference.notifyAcknowledged = notifyAcknowledged
        reference.notifySilenced = notifySilenced
        reference.notifyResolvedWhenMuted =
            notifyResolvedWhenMuted ?? (Base.resolvesWhenMuted && sendResolved)
        reference.opensIncidents = Self.opensIncidents
        reference.notifyHandover = notifyHandover
        reference.medium = medium
        reference.after = after
        reference.ackDuration = ackDuration
        reference.isAckDurationDefault = isAckDurationDefault
        reference.timeout = timeout
        reference.minAttemptTime = Self.minAttemptTime
        reference.pause = pause ?? defaultPause
        if pause == nil { reference.rateLimitPause = Self.rateLimitPause }
        guard reference.pause > .zero || reference.rateLimitPause > .zero else { return reference }
        func hash(_ text: String) -> UInt64 {
            var digest = ContentDigest()
            digest.add(text)
            return digest.value
        }
        reference.destination = destination.map(hash)
        reference.sender = sender.map(hash)
        reference.priority = queuePriority
        return reference
    }
}

package import AMText

/// What the annotations of a silence mean for the server. They are read once, when they are set.
struct SilenceTerms: Sendable, Hashable {
    /// The time up to which alerts must have begun to be covered by an acknowledgement.
    enum LatestStart: Sendable, Hashable {
        case at(Timestamp)
        /// The annotation is `true`, so the silence's own start applies. AMServer replaces a posted `true` by
        /// a time, but an Alertmanager in the cluster stores it unchanged.
        case startOfSilence
    }

    /// Nil unless the silence is an acknowledgement.
    private(set) var latestStart: LatestStart?
    /// The only alerts that an acknowledgement matches, or nil if it has no list.
    private(set) var listedAlerts: Set<Fingerprint>?
    private(set) var escalated = EscalatedAlerts()
    /// For how long nothing must have fired before the silence ends itself, or nil if it never ends itself.
    private(set) var quietPeriod: GoDuration?
    /// The stand-in that the override annotation names. It applies only if the silence also has the matchers
    /// of an override.
    private(set) var standIn: String?

    init(_ annotations: LabelSet) {
        guard !annotations.isEmpty else { return }
        if let name = annotations[SilenceAnnotation.override], annotations.ownNames.count == 1 {
            standIn = name
        }
        if let value = annotations[SilenceAnnotation.acknowledgement] {
            latestStart = value == "true" ? .startOfSilence : Timestamp(rfc3339: value).map { .at($0) }
        }
        guard latestStart != nil else {
            quietPeriod = annotations[SilenceAnnotation.untilResolved].flatMap {
                try? GoDuration.parsePrometheus($0)
            }
            return
        }
        quietPeriod = .zero
        escalated = EscalatedAlerts(annotations[SilenceAnnotation.escalated] ?? "")
        // Other programs in the cluster do not validate the list. Invalid entries acknowledge no alert.
        listedAlerts = annotations[SilenceAnnotation.alerts].map {
            Set(AlertList.entries(of: $0).compactMap { Fingerprint(hex: $0) })
        }
    }
}

/// The value of `SilenceAnnotation.alerts`: fingerprints with commas between them.
enum AlertList {
    /// The maximum number of fingerprints in one list.
    static let upperLimit = 500
    /// The size in bytes of one fingerprint and its comma.
    static let sizeOfEntry = 17

    static func entries(of text: String) -> [String] {
        text.split(separator: ",", omittingEmptySubsequences: false).map { String($0).trimmingWhiteSpace() }
    }

    static func text(of fingerprints: some Sequence<Fingerprint>) -> String {
        fingerprints.sorted().map(\.description).joined(separator: ",")
    }
}

extension Silence {
    /// What a silence is for.
    enum Purpose: Sendable, Equatable {
        case mute
        /// It acknowledges the alerts that began at or before this time.
        case acknowledgement(upTo: Timestamp)
        /// It matches no alert, and gives shifts to this participant.
        case override(standIn: String)
    }

    var purpose: Purpose {
        switch terms.latestStart {
        case .at(let start)?: .acknowledgement(upTo: start)
        case .startOfSilence?: .acknowledgement(upTo: startsAt)
        case nil: terms.standIn.flatMap { hasMatchersOfOverride ? .override(standIn: $0) : nil } ?? .mute
        }
    }

    /// The time up to which alerts must have begun to be covered by this acknowledgement, or nil if the
    /// silence is not an acknowledgement.
    package var acknowledgesUpTo: Timestamp? {
        if case .acknowledgement(let limit) = purpose { limit } else { nil }
    }

    package var isAcknowledgement: Bool { if case .acknowledgement = purpose { true } else { false } }
    package var isOverride: Bool { if case .override = purpose { true } else { false } }

    /// Whether it is an acknowledgement with a list that lacks this alert. It then does not match the alert,
    /// whatever its matchers say.
    package func leavesOut(_ alert: Fingerprint) -> Bool { terms.listedAlerts?.contains(alert) == false }

    /// Whether this is an acknowledgement that may cover alerts that its `earlier` version did not cover.
    func acknowledgesMore(than earlier: Silence) -> Bool {
        guard let limit = acknowledgesUpTo else { return false }
        if limit > earlier.acknowledgesUpTo ?? .zero { return true }
        if terms.escalated.times.count < earlier.terms.escalated.times.count { return true }
        guard let listed = earlier.terms.listedAlerts else { return false }
        return terms.listedAlerts?.isSubset(of: listed) != true
    }
}

internal import AMBytes
package import AMConfig
package import AMModel
internal import AMText

/// A configuration with everything that its notifications need: the integrations, the labels of the routes
/// and the secrets to hide. It never changes: a reload makes another one.
package final class LoadedConfiguration: Sendable {
    /// What the engine needs.
    package let settings: Settings
    package let eventRecorder: EventRecorderSettings
    /// The configuration as YAML, with defaults filled in and secrets masked.
    package var original: String { printed.value }
    private let printed: LazyValue<String>
    /// The total size of the configuration files, in bytes.
    package let size: Int
    /// Probable mistakes in the configuration, which the status shows.
    package let statusWarnings: [String]
    /// Where spans are sent, or nil if tracing is off.
    package let collector: TraceCollector?
    /// Where the presses of buttons in Slack and Telegram come from.
    package let ackSources: AckSources
    /// The inbound webhooks, keyed by name.
    package let inboundWebhooks: [String: InboundWebhook]
    private let integrations: [IntegrationID: any Integration]
    private let labels: RouteLabels
    /// Built when the first error or log line of a notification needs it.
    private let redactor: LazyValue<SecretRedactor>
    private let offersLinks: Bool

    /// Creates the integrations of `receivers`, or of all receivers that routes use if it is nil.
    /// - Parameter offersLinks: Whether messages get acknowledgement links. If false, `ackKeys` only sign
    ///   button tokens.
    /// - Parameter problems: Findings to show in the status.
    /// - Throws: The errors of the first receiver whose integrations cannot be created.
    package init(
        _ configuration: Configuration<any Integration>, _ resources: IntegrationResources,
        receivers: Set<String>? = nil, collector: TraceCollector? = nil, ackKeys: AckKeys? = nil,
        offersLinks: Bool = true, problems: [ReviewFinding] = [],
        inboundWebhooks: [String: InboundWebhook] = [:]
    ) throws(ReceiverError) {
        var settings = configuration.settings
        settings.contentHash = Self.hash(configuration.source)
        settings.ackKeys = ackKeys
        settings.tracedFraction = collector?.samplingFraction
        self.collector = collector
        self.offersLinks = offersLinks
        self.inboundWebhooks = inboundWebhooks
        eventRecorder = configuration.eventRecorder
        printed = configuration.printed
        size = configuration.source.count
        statusWarnings = problems.map(\.sentence) + configuration.statusWarnings
        labels = RouteLabels(of: settings.route, templates: resources.templates)
        redactor = LazyValue { [masked = configuration.maskedValues] in SecretRedactor(tracesOf: masked.value)
        }
        let wanted = receivers ?? Set(configuration.usedReceivers)
        var integrations = [IntegrationID: any Integration](minimumCapacity: wanted.count)
        var ackSources = AckSources()
        for (position, receiver) in configuration.receivers.enumerated() where wanted.contains(receiver.name)
        {
            do throws(ConfigError) {
                for (entryIndex, ready) in try receiver.build(resources).enumerated() {
                    settings.receivers[position].integrations[entryIndex].settingsHash = ready.settingsHash
                    let (kind, index) = (ready.reference.kind, ready.reference.index)
                    let id = IntegrationID(receiver: receiver.name, kind: kind, index: index)
                    integrations[id] = ready.integration
                    ackSources.add(ready.integration, as: id)
                }
            } catch {
                let location = configuration.locations.location(
                    of: ConfigPath().key("receivers").index(position))
                let start = location.flatMap { $0.file == nil ? nil : "\($0.shortText): " } ?? ""
                throw ReceiverError(receiver: receiver.name, text: start + error.text)
            }
        }
        self.settings = settings
        self.integrations = integrations
        self.ackSources = ackSources
    }

    /// Why the integrations of a receiver could not be created.
    package struct ReceiverError: Error {
        package let receiver: String
        package let text: String
    }

    /// The first six bytes of the file's MD5 digest, little-endian.
    private static func hash(_ bytes: [UInt8]) -> UInt64 {
        Digest.md5(bytes).prefix(6).reversed().reduce(0) { $0 << 8 | UInt64($1) }
    }
}

extension LoadedConfiguration {
    /// Sends a notification once, with the labels of its route rendered.
    /// - Parameter note: Called for each label that fails to render and is omitted. If nil, the error is
    ///   logged.
    package func deliver(
        _ notification: Notification, in context: IntegrationContext,
        note: (@Sendable (_ label: String, _ failure: String) -> Void)? = nil
    ) async -> DeliveryAttempt.Ending {
        guard let attempt = prepare(notification, in: context, note: note) else {
            return .notConfigured(notification)
        }
        return await attempt.run()
    }

    /// Returns an attempt whose notification has its link and its rendered route labels, or nil if the
    /// integration is not configured.
    @inline(never)
    private func prepare(
        _ notification: Notification, in context: IntegrationContext,
        note: (@Sendable (_ label: String, _ failure: String) -> Void)?
    ) -> ObservedAttempt? {
        guard let integration = integrations[IntegrationID(notification)] else { return nil }
        var notification = notification
        if let keys = settings.ackKeys, let link = AckLink(notification, sentAt: context.machine.now()) {
            notification.ackToken = keys.token(for: link)
            if offersLinks { notification.ackURL = context.ackBaseURL + AckLink.path + notification.ackToken }
        }
        if !notification.routeLabels.isEmpty {
            let group = RouteLabels.Group(
                receiver: notification.receiver, groupLabels: notification.groupLabels,
                alerts: notification.flushAlerts, moment: notification.flushedAt)
            let groupKey = notification.groupKey
            notification.routeLabels = rendered(notification.routeLabels, for: group, in: context) {
                label, failure in
                if let note { return note(label, failure) }
                let fields = [
                    LogField("aggrGroup", groupKey), LogField("label", label), LogField("err", failure),
                ]
                context.log(
                    LogLine(.error, "failed to render route label", component: "dispatcher", fields))
            }
        }
        return ObservedAttempt(notification, by: integration, over: context, hiding: redactor)
    }

    /// Whether the certificate of any SMTP server is verified against the system's CAs.
    package var mailNeedsSystemRoots: Bool {
        integrations.values.contains { ($0 as? Email)?.needsSystemRoots == true }
    }

    /// For each Pushover integration with `ack_button`, the client that asks Pushover whether the button was
    /// pressed.
    package var receiptSources: [IntegrationID: PushoverReceipts] {
        integrations.compactMapValues { integration in
            var receipts = (integration as? Pushover)?.receipts
            receipts?.secrets = redactor
            return receipts
        }
    }

    /// Renders a route's labels for a group of alerts. A label that fails is omitted and reported to `note`.
    package func rendered(
        _ labels: LabelSet, for group: RouteLabels.Group, in context: IntegrationContext,
        note: (_ label: String, _ failure: String) -> Void
    ) -> LabelSet {
        self.labels.rendered(labels, for: group, in: context, note: note)
    }
}

extension DeliveryAttempt.Ending {
    /// The result for a notification whose integration has been removed from the configuration.
    @inline(never)
    package static func notConfigured(_ notification: Notification) -> DeliveryAttempt.Ending {
        let integration = notification.integration
        let name = "\(notification.receiver)/\(integration.kind)[\(integration.index)]"
        return DeliveryAttempt.Ending(
            result: .failed(text: "\(name) is not configured any more", retry: false, reason: .other),
            retryAfter: .zero)
    }
}

package import AMText

/// The part of a loaded configuration that the engine needs. `Input.reload` carries it.
package struct Settings: Sendable {
    package var resolveTimeout: GoDuration
    package var route: Route
    package var inhibitRules: [InhibitRule]
    package var timeIntervals: [NamedTimeInterval]
    /// All receivers in file order.
    package var receivers: [Receiver]
    /// The schedules: those of `receivers` that have `on_call`, and therefore no integrations.
    package var schedules: [Schedule] = []
    /// For each person whom a step names and who is away at some time, a schedule with their name, with them as
    /// its only participant and with their absences. The engine fills them in from its silences.
    package var absencesFromSteps: [Schedule] = []
    /// The keys that sign links and buttons, or nil if there are none. They are loaded with the
    /// configuration.
    package var ackKeys: AckKeys?
    /// A hash of the file's content, which lets the nodes of a cluster detect that their files differ.
    package var contentHash: UInt64 = 0
    /// The share of flushes whose spans are recorded, or nil if tracing is off.
    package var tracedFraction: Double?
    /// If nil, every valid silence is allowed.
    package var silencePolicy: SilencePolicy?
    /// In file order, with unique names.
    package var heartbeats: [Heartbeat] = []
    /// The receiver of each user, by the bytes of the user's name.
    package var receiversByUser: [ByteKey: String] = [:]
    /// The receivers that have the setting `user`.
    package var receiversWithUser: Set<String> = []
    /// The setting `escalate` of the receivers that have one. The routes in the tree already contain these steps.
    package var stepsByReceiver: [String: [EscalationStep]] = [:]
    package init(
        resolveTimeout: GoDuration = .minutes(5), route: Route, inhibitRules: [InhibitRule] = [],
        timeIntervals: [NamedTimeInterval] = [], receivers: [Receiver]
    ) {
        self.resolveTimeout = resolveTimeout
        self.route = route
        self.inhibitRules = inhibitRules
        self.timeIntervals = timeIntervals
        self.receivers = receivers
    }
}

import AMGossip
import AMText

/// The records that are in flight to one peer, and the alerts that wait until its `SendWindow` has room.
///
/// The queues hold each alert at most once, and its record is built when it leaves. So they need no limit,
/// and send nothing outdated.
struct PeerLink: Sendable {
    /// Why an alert waits, most urgent first. Each priority has a queue, so a refresh, which has no labels,
    /// never replaces the record that creates the alert on the peer.
    enum Priority: Int, Sendable, CaseIterable {
        case refresh, end
        /// A new alert, or new details.
        case change
        /// A comparison has found that the nodes differ.
        case answer
    }

    /// The end of a message with records.
    struct Outcome: Sendable {
        var peer: NodeName
        var ticket: UInt64
        var hasArrived: Bool
        /// The time of a ping, or zero if it is unknown.
        var roundTrip: GoDuration
    }

    /// A message that is in flight until its `Outcome`, which the transport reports within its timeout.
    struct Flight: Sendable {
        let bytes: Int
        let isAnswer: Bool
        /// When it left, and `arrivedBytes` at that time, or nil while it waits for the disk.
        var departure: (at: SteadyTime, arrivedBytes: Int)?
        var alerts: [Fingerprint] = []
    }

    struct Queue: Sendable {
        var order: ArraySlice<AlertSlot> = []
        var members = SlotSet()
    }

    private(set) var window: SendWindow
    /// The step of the peer's `InitialFetch` whose end it must be told.
    var fetchStep: PeerMessage.FetchStep?
    private(set) var queues = [Queue](repeating: Queue(), count: Priority.allCases.count)
    /// The alerts of failed messages, until `queueLost`.
    private(set) var lost = SlotSet()
    /// By ticket.
    private(set) var flights: [UInt64: Flight] = [:]
    /// The size of the `flights` that have left, and of those that wait for the disk.
    private(set) var sentBytes: Int = 0
    private(set) var unwrittenBytes: Int = 0
    private var arrivedBytes: Int = 0
    private(set) var answersInFlight: Int = 0

    init(_ limits: SharingLimits) { window = SendWindow(limits) }

    /// Whether alerts wait, or the records of a comparison are in flight.
    var isBusy: Bool { answersInFlight > 0 || queues.contains { !$0.order.isEmpty } }

    var isIdle: Bool { !isBusy && flights.isEmpty }

    func hasQueued(_ priority: Priority) -> Bool { !queues[priority.rawValue].order.isEmpty }

    /// Whether a refresh or the end of an alert waits.
    func hasQueuedTimes(of slot: AlertSlot) -> Bool {
        [Priority.refresh, .end].contains { queues[$0.rawValue].members.contains(slot) }
    }

    /// Queues the times of the alerts whose messages have failed. A comparison would find them too, but it may
    /// wait for a busy link until the peer believes that they have ended.
    mutating func queueLost() {
        for slot in exchange(&lost, with: SlotSet()).slots { add(slot, .refresh) }
    }

    mutating func add(_ slot: AlertSlot, _ priority: Priority) {
        guard !queues[priority.rawValue].members.contains(slot) else { return }
        queues[priority.rawValue].members.insert(slot)
        queues[priority.rawValue].order.append(slot)
    }

    mutating func takeNext(_ priority: Priority) -> AlertSlot? {
        guard let slot = queues[priority.rawValue].order.popFirst() else { return nil }
        queues[priority.rawValue].members.remove(slot)
        if !hasQueued(priority) { queues[priority.rawValue] = Queue() }
        return slot
    }

    /// Counts a message against the window.
    mutating func reserve(_ ticket: UInt64, bytes: Int, isAnswer: Bool) {
        flights[ticket] = Flight(bytes: bytes, isAnswer: isAnswer)
        unwrittenBytes += bytes
        if isAnswer { answersInFlight += 1 }
    }

    mutating func recordDeparture(_ ticket: UInt64, alerts: [Fingerprint], at now: SteadyTime) {
        guard let bytes = flights[ticket]?.bytes else { return }
        flights[ticket]?.departure = (now, arrivedBytes)
        flights[ticket]?.alerts = alerts
        unwrittenBytes -= bytes
        sentBytes += bytes
    }

    mutating func record(_ outcome: Outcome, _ reader: AlertReader, at now: SteadyTime) {
        guard let flight = flights.removeValue(forKey: outcome.ticket), let departure = flight.departure
        else { return }
        sentBytes -= flight.bytes
        if flight.isAnswer { answersInFlight -= 1 }
        guard outcome.hasArrived else {
            // The peer lacks some alerts, so its next step must compare all buckets again.
            if flight.isAnswer { fetchStep?.bucket = 0 }
            for slot in flight.alerts.compactMap(reader.alerts.find) { lost.insert(slot) }
            return window.shrink()
        }
        arrivedBytes += flight.bytes
        window.recordReceipt(
            after: now - departure.at, bytes: arrivedBytes - departure.arrivedBytes,
            roundTrip: outcome.roundTrip)
    }

    /// Removes and returns `fetchStep` if none of its records is left.
    mutating func takeEndedFetchStep() -> PeerMessage.FetchStep? {
        answersInFlight == 0 && !hasQueued(.answer) ? fetchStep.take() : nil
    }
}

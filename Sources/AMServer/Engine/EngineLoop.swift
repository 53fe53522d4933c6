import AMCore
import AMSystem
import AMText

/// Runs the engine on a thread of its own: takes inputs from the inbox, runs a turn, hands the changes to the
/// journal and performs the effects. All decisions are the engine's.
final class EngineLoop {
    /// The parts of the server that the loop uses.
    struct Parts: Sendable {
        var inbox: Inbox
        var views: ViewPublisher
        var journal: JournalMonitor
        var exporter: SnapshotExporter
        /// The cluster; nil: the node runs alone.
        var cluster: ClusterConnection?
        var deliver: @Sendable (Notification) -> Void
        var cancel: @Sendable (DeliveryID) -> Void
        var log: @Sendable (LogLine) -> Void
        var events = EventConsumers()
        var spans: SpanExporter?
    }

    private let parts: Parts
    private var value: Alertmanager
    /// The last turn whose changes, and those of all turns before it, are on disk.
    private var durableUpTo: UInt64 = 0
    /// Turns that took a part of a large request, and whose changes are not on disk yet.
    private var unwrittenParts: [UInt64] = []
    private var hasLeft = false

    /// The longest time for leaving the cluster, a little longer than the cluster's own limit. After that the
    /// loop ends all the same.
    private static let longestGoodbye = GoDuration.seconds(12)
    /// The most parts of large requests that wait for the disk at a time, so that the changes of a small
    /// request need not wait for all of a large one.
    private static let mostUnwrittenParts = 3

    init(_ value: Alertmanager, _ parts: Parts) {
        self.value = value
        self.parts = parts
    }

    /// Runs until `Inbox.stop` is called and the node has left the cluster. Then everything is written, and
    /// the journal is closed.
    func run() {
        var wakeAt: SteadyTime? = SteadyTime(nanoseconds: 0)
        var end: SteadyTime?
        while !hasLeft, !SystemClock.isDue(end) {
            let inputs = parts.inbox.next(
                until: [wakeAt, end].compactMap(\.self).min(),
                withPart: unwrittenParts.count < Self.mostUnwrittenParts)
            let hasProgress = parts.inbox.durableUpTo > durableUpTo
            if !inputs.isEmpty || hasProgress || SystemClock.isDue(wakeAt) { wakeAt = turn(inputs) }
            if parts.views.hasReaders { parts.views.publish(value.view()) }
            if inputs.contains(where: \.isStop) { end = SystemClock.now().steady + Self.longestGoodbye }
        }
        finish()
    }

    @discardableResult
    private func turn(_ inputs: [Input]) -> SteadyTime? {
        durableUpTo = parts.inbox.durableUpTo
        let turn = value.turn(inputs, at: SystemClock.now(), durableUpTo: durableUpTo)
        parts.views.turnEnded(generation: value.generation) { value.bareView() }
        if !turn.changes.isEmpty { parts.journal.submit(turn.changes, number: turn.number) }
        if !turn.spans.isEmpty { parts.spans?.export(turn.spans) }
        for batch in turn.events { parts.events.submit(batch) }
        for effect in turn.effects { perform(effect) }
        unwrittenParts.removeAll { $0 <= durableUpTo || value.journalFailure != nil }
        if inputs.contains(where: \.isUnfinishedPost), !turn.changes.isEmpty {
            unwrittenParts.append(turn.number)
        }
        parts.inbox.finishTurn()
        let packets = inputs.count { $0.isPacket }
        if packets > 0 { parts.cluster?.tookPackets(packets) }
        return turn.wakeAt
    }

    /// Writes what is not on disk yet, closes the journal and performs the last effects.
    private func finish() {
        if let files = parts.exporter.finish() { turn([.stateFiles(files)]) }
        // A disk that failed a moment ago may work again without anyone having noticed.
        if parts.journal.needsWholeState() { turn([.journal(failure: nil)]) }
        parts.journal.close()
        // What is not on disk by now never will be.
        turn([.journal(failure: "the journal is closed")])
        // If the disk was slow, the last files are only written now.
        _ = parts.exporter.finish()
        parts.views.publish(value.view())
        parts.inbox.close()
    }

    private func perform(_ effect: Effect) {
        switch effect {
        case .reply(let id, let reply): parts.inbox.reply(reply, to: id)
        case .deliver(let notification): parts.deliver(notification)
        case .cancel(let id): parts.cancel(id)
        case .log(let line): parts.log(line)
        case .gossip(let action): parts.cluster?.perform(action)
        case .lookUp(let question): parts.cluster?.lookUp(question)
        case .encodeState(let snapshot): parts.cluster?.encode(snapshot)
        case .decodeState(let bytes, let isJoin): parts.cluster?.decode(bytes, isJoin: isJoin)
        case .export(let snapshot): parts.exporter.export(snapshot)
        case .hasLeft: hasLeft = true
        }
    }
}

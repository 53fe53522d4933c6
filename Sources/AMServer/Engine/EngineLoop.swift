import AMCore
import AMStore
import AMSystem
import AMText

/// Runs the engine on a dedicated thread: takes inputs from the inbox, runs a turn, hands the changes to the
/// journal and performs the effects. All decisions are the engine's.
final class EngineLoop {
    private let engine: RunningEngine
    private var value: Alertmanager
    /// The last turn up to which all changes are on disk.
    private var durableUpTo: UInt64 = 0
    /// The last turn that had changes.
    private var lastSubmitted: UInt64 = 0
    /// The turns that processed one part of a request with many alerts (`LargePost`), and whose changes are
    /// not on disk yet.
    private var unwrittenParts: [UInt64] = []
    private var deadline: CommitDeadline
    private var patience = DiskPatience()
    private var hasLeft = false

    /// The timeout for leaving the cluster, slightly longer than the cluster's own timeout. After it, the
    /// loop ends anyway.
    private static let leaveTimeout = GoDuration.seconds(12)
    /// A large request is processed in parts, and at most this many parts may wait for the disk. A small
    /// request that arrives meanwhile then waits only for these parts.
    private static let maxUnwrittenParts = 3

    init(_ value: Alertmanager, _ engine: RunningEngine) {
        self.value = value
        self.engine = engine
        deadline = CommitDeadline(engine.services.options.journal.deadline)
    }

    /// Runs until `Inbox.stop` is called and the node has left the cluster. Then everything is written, and
    /// the journal is closed.
    func run() {
        var wakeAt: SteadyTime? = SteadyTime(nanoseconds: 0)
        var end: SteadyTime?
        while !hasLeft, !SystemClock.isDue(end) {
            let inputs = engine.inbox.next(
                until: [end, wakeAt, deadline.dueAt].lazy.compactMap { $0 }.min(),
                withPart: unwrittenParts.count < Self.maxUnwrittenParts || patience.lag != .nothing)
            let hasWork = !inputs.isEmpty || engine.inbox.written.turn > durableUpTo
            if hasWork || SystemClock.isDue(wakeAt) { wakeAt = turn(inputs) }
            if engine.inbox.written.turn == durableUpTo, deadline.hasPassed(at: SystemClock.steady()) {
                wakeAt = stopWaiting()
            }
            if engine.views.hasReaders { engine.views.publish(value.view()) }
            if inputs.contains(where: { $0.isStop }) { end = SystemClock.now().steady + Self.leaveTimeout }
        }
        finish()
    }

    @discardableResult
    private func turn(_ inputs: [Input]) -> SteadyTime? {
        let (start, written) = (SystemClock.now(), engine.inbox.written)
        durableUpTo = written.turn
        patience.advance(to: written.turn, at: written.at)
        let all = patience.review(at: start.steady).map { [.diskLag($0)] + inputs } ?? inputs
        let turn = value.turn(all, at: start, durableUpTo: durableUpTo)
        if engine.views.turnEnded(
            generation: value.generation, hasClusterState: turn.hasClusterState,
            clockCorrection: turn.clockCorrection)
        {
            engine.views.replaceBareView(value.bareView(), generation: value.generation)
        }
        let tookPart = inputs.contains { $0.isUnfinishedPost }
        let now = SystemClock.steady()
        deadline.advance(to: durableUpTo, at: now)
        patience.submit(turn, at: now)
        let hasJournalFailed = value.journalFailure != nil
        if hasJournalFailed {
            deadline.cancel()
            patience.advance(to: .max, at: now)
        }
        if patience.takeWasSlow() { engine.journal.reportSlowness() }
        var isTaken = true
        if !turn.changes.isEmpty {
            deadline.submit(turn.changes, turn: turn.number, at: now)
            isTaken = engine.journal.submit(
                turn.changes, number: turn.number, waiters: turn.waiters + (tookPart ? 1 : 0),
                until: deadline.dueAt)
            lastSubmitted = turn.number
        } else if turn.waiters > 0, lastSubmitted > durableUpTo {
            engine.journal.addWaiters(turn.waiters)
        }
        if !turn.spans.isEmpty { engine.spans.export(turn.spans) }
        if let result = turn.shadowResult { engine.shadowStorage.save(result) }
        if let id = turn.installation { engine.installation.save(id) }
        for batch in turn.events { engine.events.submit(batch) }
        for effect in turn.effects { perform(effect) }
        unwrittenParts.removeAll { $0 <= durableUpTo || hasJournalFailed }
        if tookPart, !turn.changes.isEmpty { unwrittenParts.append(turn.number) }
        engine.inbox.finishTurn()
        let packets = inputs.count { $0.isPacket }
        if packets > 0 { engine.cluster?.didHandlePackets(packets) }
        guard isTaken else { return stopWaiting() }
        return patience.dueAt.map { min($0, turn.wakeAt ?? $0) } ?? turn.wakeAt
    }

    /// Treats an unresponsive disk as failed.
    private func stopWaiting() -> SteadyTime? {
        turn([.journal(failure: engine.journal.giveUp(after: deadline.time))])
    }

    /// Writes the pending changes, closes the journal and performs the last effects. If the disk does not
    /// respond, the files are left as they would be after SIGKILL.
    private func finish() {
        var isResponsive = engine.journal.settle(until: shutdownDeadline)
        // If the journal has failed, try once more to write the whole state: the disk may have recovered.
        if isResponsive, engine.journal.needsWholeState(isFromMemory: value.journalFailure != nil) {
            turn([.journal(failure: nil)])
        }
        // Run one more turn. It releases the export of `silences` and `nflog`, which waited for the last
        // commit.
        if isResponsive { turn([]) }
        if isResponsive, engine.exporter.finish(until: shutdownDeadline),
            let files = engine.exporter.unreported
        {
            turn([.stateFiles(files)])
        }
        isResponsive = engine.journal.close(until: isResponsive ? shutdownDeadline : SystemClock.steady())
        // Report the journal as failed, so that no effect keeps waiting for a commit that will never come.
        turn([.journal(failure: "the journal is closed")])
        // If the disk was slow, the export of `silences` and `nflog` has only now begun. Wait for it.
        engine.exporter.close(until: isResponsive ? shutdownDeadline : SystemClock.steady())
        engine.views.publish(value.view())
        engine.inbox.close()
    }

    /// During shutdown, each wait for the disk may take twice the commit timeout, counted from now.
    private var shutdownDeadline: SteadyTime { SystemClock.steady() + deadline.time * 2 }

    private func perform(_ effect: Effect) {
        switch effect {
        case .reply(let id, let reply): engine.inbox.reply(reply, to: id)
        case .deliver(let notification): engine.sender.deliver(notification)
        case .cancel(let id): engine.sender.cancel(id)
        case .log(let line): engine.services.log(line)
        case .gossip(let action): engine.cluster?.perform(action)
        case .lookUp(let question): engine.cluster?.lookUp(question)
        case .encodeState(let snapshot): engine.cluster?.encode(snapshot)
        case .decodeState(let bytes, let isJoin): engine.cluster?.decode(bytes, isJoin: isJoin)
        case .export(let snapshot): engine.exporter.export(snapshot)
        case .hasLeft: hasLeft = true
        }
    }
}

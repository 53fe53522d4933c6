internal import AMText

/// What pacing reacts to. Groups and lines are named by their index.
enum PacingInput {
    /// The node has started, or has a new configuration.
    case configured
    case membersChanged
    /// An entry of a peer was put into the notification log.
    case entryMerged(LogEntry)
    case groupDropped(UInt32)

    /// A delivery must wait, because `Pacing.admits` refused it, or for another attempt.
    case waits(Delivery, group: UInt32, firing: [UInt64], afterFailure: Bool)
    /// A flush found nothing to send to an integration.
    case nothingToSend(IntegrationID, group: UInt32)
    case attemptBegins(IntegrationID, group: UInt32)
    /// The notice of a handover leaves. It has no place, and its outcome does not concern the groups.
    case noticeBegins(IntegrationID)
    case delivered(IntegrationID)
    case attemptFailed(Delivery, retryAt: SteadyTime)
    /// An attempt has ended in a way that says nothing about the service.
    case attemptWithdrawn(IntegrationID)

    /// The time of `PacingAction.wake` has come.
    case lineIsDue(Int)
    /// The flush of `PacingAction.call` has passed its stages.
    case called(Ticket)
}

/// What pacing asks the engine to do, in order.
enum PacingAction {
    case wake(line: Int, at: SteadyTime)
    /// Flush a group for one integration.
    case call(IntegrationID, Ticket)
    /// Flush a group for all its integrations.
    case flush(UInt32)
    /// A group has taken or left a place.
    case placesChanged(UInt32)
    /// Whether an integration must report the end of a group's alerts even if it never reported their start.
    case owesEnd(Bool, IntegrationID, group: UInt32)
    /// A notification has failed from one flush of its group to the next, and another takes its place.
    case countFailure(IntegrationID, FailureReason)
    case tellOnCall(OnCallInput)
}

/// Keeps the pause between the attempts of integrations. It reads the tables and returns actions. Without a
/// pause in the configuration it has no memory.
struct Pacing: Sendable {
    let limits: Limits
    var table = PlaceTable()
    var nextTicket: UInt64 = 0
    /// The time of the current call.
    private(set) var now: Now
    /// What the current call returns so far.
    var actions: [PacingAction] = []

    init(_ limits: Limits, at now: Now) { (self.limits, self.now) = (limits, now) }

    var hasLines: Bool { !table.lines.isEmpty }

    func paces(_ id: IntegrationID) -> Bool { hasLines && table.lineIndices[id] != nil }

    /// Whether an attempt may begin: the pause is over, and no other place comes first.
    func admits(_ id: IntegrationID, group: UInt32, at now: SteadyTime, peerWait: GoDuration) -> Bool {
        guard let line = table.lineIndices[id].map({ table.lines[$0] }) else { return true }
        return line.readyAt(peerWait: peerWait) <= now
            && line.tickets.first == table.place(of: group, id)?.ticket
    }

    /// Whether the pause is over and no group waits.
    func isIdle(_ id: IntegrationID, at now: SteadyTime, peerWait: GoDuration) -> Bool {
        guard let line = table.lineIndices[id].map({ table.lines[$0] }) else { return true }
        return line.readyAt(peerWait: peerWait) <= now && line.tickets.isEmpty
    }

    /// How long a line waits after a failed attempt. The other members do not see the attempt, and try too.
    func wait(after outcome: DeliveryOutcome, of id: IntegrationID, members: Int) -> GoDuration {
        let pause = table.lineIndices[id].map { table.lines[$0].pause } ?? .zero
        let usual = min(pause * Int64(members), limits.longestLineRetry)
        guard outcome.retryAfter <= .zero, case .failed(_, _, .rateLimited) = outcome.result else {
            return max(usual, outcome.retryAfter)
        }
        return limits.rateLimitWait
    }

    /// - Parameter peerWait: How much longer than the pause this node waits after another one has delivered.
    mutating func handle(_ input: PacingInput, _ tables: Tables, at moment: Now, peerWait: GoDuration)
        -> [PacingAction]
    {
        now = moment
        for line in take(input, tables, peerWait: peerWait) { setTimer(line, peerWait: peerWait) }
        defer { actions = [] }
        return actions
    }

    /// Returns: the lines that may be due earlier than before.
    private mutating func take(_ input: PacingInput, _ tables: Tables, peerWait: GoDuration) -> Range<Int> {
        switch input {
        case .configured:
            configure(tables)
            return table.lines.indices
        case .membersChanged: return table.lines.indices
        case .entryMerged(let entry):
            return change(entry.key.integrationID) { $0.merge(entry, line: $1) }
        case .groupDropped(let group):
            for place in table.places(of: group) { table.remove(place) }
            return 0..<0
        case .waits(let delivery, let group, let firing, let afterFailure):
            return change(delivery.id) {
                $0.takePlace(delivery, of: group, firing, afterFailure: afterFailure, line: $1, tables)
            }
        case .nothingToSend(let id, let group):
            withdraw(id, of: group, tables)
            return 0..<0
        case .attemptBegins(let id, let group): return change(id) { $0.begin(id, of: group, line: $1) }
        case .noticeBegins(let id):
            return change(id) {
                ($0.table.lines[$1].startedAt, $0.table.lines[$1].retryAt) = ($0.now.steady, nil)
            }
        case .delivered(let id): return change(id) { $0.noteSuccess(line: $1, at: $0.now.wall) }
        case .attemptFailed(let delivery, let retryAt):
            return change(delivery.id) { $0.noteFailure(of: delivery, line: $1, retryAt: retryAt) }
        case .attemptWithdrawn(let id): return change(id) { $0.table.lines[$1].unansweredSince = nil }
        case .lineIsDue(let line): return lineIsDue(line, peerWait: peerWait)
        case .called(let ticket):
            // Its flush began no attempt, so it costs no pause.
            if let place = table.place(with: ticket) { leave(place) }
            return 0..<0
        }
    }

    /// Changes the line of an integration, if it has one. Returns: that line.
    private mutating func change(_ id: IntegrationID, _ body: (inout Pacing, Int) -> Void) -> Range<Int> {
        guard let line = table.lineIndices[id] else { return 0..<0 }
        body(&self, line)
        return line..<line + 1
    }

    private mutating func setTimer(_ index: Int, peerWait: GoDuration) {
        let line = table.lines[index]
        guard !line.tickets.isEmpty else { return }
        var due = max(now.steady, line.readyAt(peerWait: peerWait))
        if line.failingSince == nil, let since = line.unansweredSince {
            due = min(due, max(now.steady, since + limits.unansweredAttempt))
        }
        guard line.dueAt.map({ due < $0 }) ?? true else { return }
        table.lines[index].dueAt = due
        actions.append(.wake(line: index, at: due))
    }

    private mutating func lineIsDue(_ line: Int, peerWait: GoDuration) -> Range<Int> {
        guard awaitsTimer(line: line), table.lines[line].dueAt.map({ $0 <= now.steady }) == true else {
            return 0..<0
        }
        table.lines[line].dueAt = nil
        if let since = table.lines[line].unansweredSince, since + limits.unansweredAttempt <= now.steady {
            beginFailing(line)
        }
        if table.lines[line].readyAt(peerWait: peerWait) <= now.steady,
            let next = table.lines[line].tickets.first.flatMap(table.place(with:))
        {
            actions.append(.call(next.delivery.id, next.ticket))
        }
        return line..<line + 1
    }

    func awaitsTimer(line: Int) -> Bool { line < table.lines.count && table.lines[line].dueAt != nil }

    /// The group that a line calls next.
    func nextGroup(line: Int) -> UInt32? {
        awaitsTimer(line: line) ? table.lines[line].tickets.first?.group : nil
    }

    /// Makes the lines of the configuration. Places keep their order, also if they change lines.
    private mutating func configure(_ tables: Tables) {
        let old = table
        table = PlaceTable(tables.settings.receivers, after: old)
        for var place in old.lines.indices.flatMap(old.places(in:)) {
            let group = place.ticket.group
            if let line = table.lineIndices[place.delivery.id] {
                place.line = line
                table.add(place, keyHash: tables.groups[group].keyHash)
            } else {
                actions += [.flush(group), .placesChanged(group)]
            }
        }
        let known = Set(old.lines.map(\.key))
        guard table.lines.contains(where: { !known.contains($0.key) }) else { return }
        tables.notificationLog.slots.forEach { _, entry in
            guard let entry, let line = table.lineIndices[entry.key.integrationID],
                !known.contains(table.lines[line].key), table.wasSent(entry)
            else { return }
            notePeer(sentAt: entry.timestamp, line: line)
        }
    }
}

internal import AMText

/// Holds groups back while their notifications could not leave anyway.
///
/// When thousands of groups of one receiver are due at once, their flushes would all take memory and then wait
/// for a connection. So a group waits here, as a few bytes, while every integration of its receiver has a
/// backlog of attempts. An integration that hangs holds up no other, and no group waits longer than
/// `Limits.backlogWait`.
struct Backpressure: Sendable {
    /// The timer of a group that has fired.
    struct DueGroup: Sendable {
        var index: UInt32
        var number: UInt64
        var timer: UInt32
    }

    /// The groups of one receiver that wait.
    private struct Queue: Sendable {
        let integrations: [IntegrationID]
        /// Shape: in the order in which they became due.
        var groups: ArraySlice<(group: DueGroup, until: SteadyTime)> = []
        /// Whether the backlog has halved, and has not been filled since. So groups leave in batches that
        /// share a commit.
        var isOpen = false
    }

    private let backlog: Int
    private let longestWait: GoDuration
    /// The sum of `Notification.weight` of the attempts under way.
    private var loads: [IntegrationID: Int] = [:]
    /// Shape: none is empty.
    private var queues: [Queue] = []

    init(_ limits: Limits) { (backlog, longestWait) = (limits.backlog, limits.backlogWait) }

    /// When the next group may go on; nil: none waits.
    var wakeAt: SteadyTime? {
        queues.lazy.compactMap { $0.isOpen ? SteadyTime(nanoseconds: 0) : $0.groups.first?.until }.min()
    }

    mutating func attemptBegan(of integration: IntegrationID, weight: Int) {
        loads[integration, default: 0] += weight
        for i in queues.indices where queues[i].isOpen && queues[i].integrations.contains(integration) {
            queues[i].isOpen = !hasBacklog(queues[i].integrations)
        }
    }

    mutating func attemptEnded(of integration: IntegrationID, weight: Int) {
        let load = loads[integration, default: 0] - weight
        loads[integration] = load > 0 ? load : nil
        guard load <= backlog / 2 else { return }
        for i in queues.indices where queues[i].integrations.contains(integration) { queues[i].isOpen = true }
    }

    /// Returns: whether a group has to wait. Then `next` returns it later.
    mutating func holds(_ group: DueGroup, for receiver: Receiver, at now: SteadyTime) -> Bool {
        guard !loads.isEmpty || !queues.isEmpty else { return false }
        let integrations = receiver.integrations.map { IntegrationID($0, of: receiver) }
        let known = queues.firstIndex { $0.integrations == integrations }
        guard known != nil || hasBacklog(integrations) else { return false }
        if known == nil { queues.append(Queue(integrations: integrations)) }
        queues[known ?? queues.count - 1].groups.append((group, now + longestWait))
        return true
    }

    /// Removes and returns a group that may go on.
    mutating func next(at now: SteadyTime) -> DueGroup? {
        guard let i = queues.firstIndex(where: { $0.isOpen || $0.groups.first?.until ?? now <= now }) else {
            return nil
        }
        defer { if queues[i].groups.isEmpty { queues.remove(at: i) } }
        return queues[i].groups.popFirst()?.group
    }

    private func hasBacklog(_ integrations: [IntegrationID]) -> Bool {
        !integrations.isEmpty && integrations.allSatisfy { loads[$0, default: 0] >= backlog }
    }
}

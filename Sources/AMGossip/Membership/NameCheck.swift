import AMBytes

/// A check of two addresses for which the same name was announced. It finds out whether the node moved, two
/// nodes have the same name, or one announcement is old.
struct NameCheck: Sendable {
    /// One of the two addresses, with the sequence number of the pings sent to it.
    struct Candidate: Sendable {
        let endpoint: Endpoint
        let sequence: UInt32
        var hasReplied = false
    }

    /// What was announced.
    let claim: Alive
    /// The known address, or nil if the name is this node's own.
    private(set) var known: Candidate?
    /// The address in the announcement.
    private(set) var claimed: Candidate
    /// The number of announcements so far.
    var count: UInt64 = 1
    /// When the next pings are sent.
    private(set) var askAt: Nanoseconds
    /// When the check is decided.
    private(set) var deadline: Nanoseconds
    private let interval: Nanoseconds

    /// A check that sends `count` pings to each address.
    init(
        _ claim: Alive, known: Candidate?, claimed: Candidate, asks count: Int64, every interval: Nanoseconds,
        from now: Nanoseconds
    ) {
        self.claim = claim
        self.known = known
        self.claimed = claimed
        self.interval = interval
        askAt = now + interval
        deadline = now + interval * count
    }

    /// Records the response to a ping, and returns whether the ping belongs to this check.
    mutating func take(_ sequence: UInt32) -> Bool {
        if claimed.sequence == sequence {
            claimed.hasReplied = true
            return true
        }
        guard known?.sequence == sequence else { return false }
        known?.hasReplied = true
        return true
    }

    /// Records that the pings were sent again.
    mutating func recordPings() { askAt = askAt + interval }

    /// Extends the deadlines.
    mutating func postpone(by span: Nanoseconds) {
        askAt = askAt + span
        deadline = deadline + span
    }

    /// When the check needs its next step.
    var nextDeadline: Nanoseconds { min(askAt, deadline) }

    /// Whether no further response can change the outcome.
    var isDecided: Bool { claimed.hasReplied && known?.hasReplied != false }
}

/// An address that a node has left.
struct FormerAddress: Hashable, Sendable {
    let name: NodeName
    let endpoint: Endpoint
}

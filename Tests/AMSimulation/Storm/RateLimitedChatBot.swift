/// A simulated chat bot with the rate limit of a DingTalk robot: more than 20 requests in a minute block it
/// for 10 minutes.
struct RateLimitedChatBot: Sendable {
    /// The receivers that post to it.
    let receivers: [String]
    /// When it was blocked, in seconds of the run.
    private(set) var blocks: [Double] = []
    /// The requests of the last minute.
    private var recent: [Double] = []

    init(receivers: [String]) { self.receivers = receivers }

    /// Counts a request. Returns whether the rate limit rejects it.
    mutating func refuses(_ receiver: String, at second: Double) -> Bool {
        guard receivers.contains(receiver) else { return false }
        if let last = blocks.last, second < last + 600 { return true }
        recent = recent.filter { second - $0 < 60 } + [second]
        if recent.count > 20 { blocks.append(second) }
        return recent.count > 20
    }
}

internal import AMText

/// Warnings for operators, each with the time at which its cause was last seen.
struct RecentWarnings: Sendable {
    private var lastSeenAt: [String: SteadyTime] = [:]
    private static let maxCount = 64

    /// Records that the cause of a warning was seen. Returns whether the warning is new.
    mutating func add(_ sentence: String, at now: SteadyTime, forgetting oldest: SteadyTime) -> Bool {
        if let before = lastSeenAt[sentence] {
            lastSeenAt[sentence] = now
            return before < oldest
        }
        lastSeenAt = lastSeenAt.filter { $0.value >= oldest }  // any order, the result is a dictionary
        guard lastSeenAt.count < Self.maxCount else { return false }
        lastSeenAt[sentence] = now
        return true
    }

    /// Returns the warnings whose cause was seen since `moment`, sorted.
    func all(since moment: SteadyTime) -> [String] {
        lastSeenAt.filter { $0.value >= moment }.map(\.key).sorted()
    }
}

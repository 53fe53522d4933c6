internal import AMTemplate
internal import AMText
internal import Synchronization

/// An LRU cache of the regular expressions that templates use, so that a loop over alerts compiles its
/// patterns once. It is bounded, because patterns may come from alerts.
final class PatternCache: Sendable {
    private struct Entry {
        let regexp: Regexp
        var lastUse: Int
    }

    private struct State {
        var entries: [TemplateText: Entry] = [:]
        var uses = 0
    }

    /// The maximum number of patterns that are kept.
    static let capacity = 64
    /// The maximum size of a pattern that is kept, in bytes.
    static let maxPatternBytes = 1024

    private let state = Mutex(State())

    func regexp(_ pattern: TemplateText) throws(RegexpError) -> Regexp {
        guard pattern.count <= Self.maxPatternBytes else { return try Regexp(pattern.string) }
        let known = state.withLock { state -> Regexp? in
            guard let index = state.entries.index(forKey: pattern) else { return nil }
            state.uses += 1
            state.entries.values[index].lastUse = state.uses
            return state.entries.values[index].regexp
        }
        if let known { return known }
        // Compile outside the lock, so that other renderings do not wait.
        let regexp = try Regexp(pattern.string)
        state.withLock { state in
            state.uses += 1
            state.entries[pattern] = Entry(regexp: regexp, lastUse: state.uses)
            guard state.entries.count > Self.capacity,
                let oldest = state.entries.min(by: { $0.value.lastUse < $1.value.lastUse })
            else { return }
            state.entries[oldest.key] = nil
        }
        return regexp
    }
}

internal import CRE2

/// A regular expression with Go's syntax and rules, matched in linear time. Immutable and thread-safe.
///
/// Strings are UTF-8; positions are byte offsets.
package final class Regexp: Sendable {
    package let pattern: String
    /// The names of the capturing groups, empty for those without a name; the first stands for the whole
    /// match.
    package let groupNames: [String]
    // Safe: created in init, freed in deinit, and never changed between them. RE2's matching is thread-safe.
    private nonisolated(unsafe) let handle: OpaquePointer
    /// If true, the empty string does not match.
    private let needsCharacter: Bool
    /// Whether the pattern has a large character class, such as `.`, or an unbounded repetition, so that its
    /// matches cannot be listed.
    package let hasWildcard: Bool
    /// Substrings that a string must contain to match the whole pattern. If the pattern requires none, the
    /// only element is `RequiredText.nothing`, which every string contains.
    package let requiredTexts: [RequiredText]

    /// The memory limits for a compiled pattern and its caches in bytes, tried in order. Almost every pattern
    /// fits the first; large repetitions of Unicode classes need the second.
    private static let memory: [Int64] = [8 << 20, 64 << 20]

    /// Validates a pattern. A simple pattern is compiled lazily on first use, because the patterns of many
    /// silences are never used.
    /// - Throws: `RegexpError` with Go's error message.
    package init(_ pattern: String) throws(RegexpError) {
        self.pattern = pattern
        let tree: RegexpNode
        (handle, groupNames, tree) = try Array(pattern.utf8).withUnsafeBufferPointer {
            (bytes) throws(RegexpError) -> (OpaquePointer, [String], RegexpNode) in
            var parser = RegexpParser(bytes)
            let tree = try parser.parse()
            return (try Self.makeHandle(parser.rewritten, bytes), parser.groupNames, tree)
        }
        needsCharacter = Self.needsCharacter(tree)
        hasWildcard = Self.hasWildcard(tree)
        requiredTexts = Self.requiredTexts(tree)
    }

    deinit { am_re2_free(handle) }

    /// Whether RE2 can compile the pattern. This should be true for every pattern that `init` accepts.
    package var compiles: Bool {
        var isTooLarge = false
        return am_re2_failure(handle, &isTooLarge) == nil
    }

    /// Creates the RE2 object for a pattern that Go accepts.
    private static func makeHandle(
        _ rewritten: [UInt8], _ original: UnsafeBufferPointer<UInt8>
    ) throws(RegexpError) -> OpaquePointer {
        for limit in memory {
            let handle = am_re2_new(rewritten, rewritten.count, limit)
            var isTooLarge = false
            guard !isPlain(original), let failure = am_re2_failure(handle, &isTooLarge) else { return handle }
            let reason = String(cString: failure).prefix(200)
            am_re2_free(handle)
            if !isTooLarge { throw RegexpError(text: "error parsing regexp: \(reason)") }
        }
        throw RegexpError(.tooLarge, original)
    }

    /// Whether RE2 is certain to accept the pattern: it is short, and has no counted repetitions, Unicode
    /// classes, `\Q…\E` or named groups.
    private static func isPlain(_ pattern: UnsafeBufferPointer<UInt8>) -> Bool {
        pattern.count <= 256
            && pattern.indices.dropFirst().allSatisfy { next in
                switch (Unicode.Scalar(pattern[next - 1]), Unicode.Scalar(pattern[next])) {
                case ("{", _), ("<", _), ("\\", "p"), ("\\", "P"), ("\\", "Q"): false
                default: true
                }
            }
    }

    /// Whether the whole text matches. The caller has wrapped the pattern of a matcher as `^(?:…)$`.
    package func matchesWhole(_ text: String) -> Bool {
        withBytes(text) { matchesWhole($0) }
    }

    /// Whether the whole UTF-8 text matches.
    package func matchesWhole(_ text: UnsafeRawBufferPointer) -> Bool {
        !(text.isEmpty && needsCharacter) && am_re2_full(handle, text.baseAddress, text.count)
    }

    /// Whether the text matches anywhere.
    package func matches(_ text: String) -> Bool {
        withBytes(text) { matches($0) }
    }

    /// Whether the UTF-8 text matches anywhere.
    package func matches(_ text: UnsafeRawBufferPointer) -> Bool {
        am_re2_find(handle, text.baseAddress, text.count, 0, nil, 0)
    }

    /// Finds the leftmost match that begins at or after `from`.
    /// - Parameter spans: Receives the start and end of the whole match and of each group, or −1 for a group
    ///   that did not participate.
    /// - Returns: Whether there is a match.
    package func find(_ text: UnsafeRawBufferPointer, from: Int, spans: inout [Int]) -> Bool {
        guard from >= 0 && from <= text.count else { return false }
        let groups = groupNames.count
        if spans.count != 2 * groups { spans = Array(repeating: -1, count: 2 * groups) }
        return spans.withUnsafeMutableBufferPointer {
            am_re2_find(handle, text.baseAddress, text.count, from, $0.baseAddress, CInt(groups))
        }
    }

    /// Runs a closure with the text's bytes, without a copy if the text is stored as contiguous UTF-8.
    func withBytes<R>(_ text: String, _ body: (UnsafeRawBufferPointer) -> R) -> R {
        if let result = text.utf8.withContiguousStorageIfAvailable({ body(UnsafeRawBufferPointer($0)) }) {
            return result
        }
        var copy = text
        return copy.withUTF8 { body(UnsafeRawBufferPointer($0)) }
    }
}

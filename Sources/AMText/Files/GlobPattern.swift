/// A file name pattern of Go's `path/filepath`: `*` and `?` do not match a slash, `[a-z]`, `[^a]`, and a
/// backslash makes the next character literal.
package struct GlobPattern: Sendable {
    /// The error for a malformed pattern.
    package static let badPattern = FileAccess.Failure("syntax error in pattern")

    private let pattern: [Unicode.Scalar]

    package init(_ pattern: String) { self.pattern = Array(pattern.unicodeScalars) }

    /// Whether a name matches the whole pattern.
    /// Source: Go path/filepath Match.
    /// - Throws: `syntax error in pattern`, whatever the name is.
    package func matches(_ name: String) throws(FileAccess.Failure) -> Bool {
        try checkSyntax()
        let text = Array(name.unicodeScalars)
        var index = 0
        var position = 0
        // The positions of the last `*` in the pattern and in the name. After a mismatch, that `*` consumes
        // one more character and matching resumes.
        var retry: (index: Int, position: Int)?
        while position < text.count || index < pattern.count {
            if index < pattern.count, pattern[index] == "*" {
                retry = (index, position)
                index += 1
                continue
            }
            if position < text.count, let next = step(index, text[position]) {
                index = next
                position += 1
                continue
            }
            guard let last = retry, last.position < text.count, text[last.position] != "/" else {
                return false
            }
            retry = (last.index, last.position + 1)
            index = last.index + 1
            position = last.position + 1
        }
        return true
    }

    /// Matches `scalar` against the pattern element at `index`. Returns the position after that element, or
    /// nil on a mismatch.
    private func step(_ index: Int, _ scalar: Unicode.Scalar) -> Int? {
        guard index < pattern.count else { return nil }
        switch pattern[index] {
        case "?": return scalar == "/" ? nil : index + 1
        case "[": return classStep(index, scalar)
        case "\\": return pattern[index + 1] == scalar ? index + 2 : nil
        default: return pattern[index] == scalar ? index + 1 : nil
        }
    }

    private func classStep(_ index: Int, _ scalar: Unicode.Scalar) -> Int? {
        var index = index + 1
        let isNegated = pattern[index] == "^"
        if isNegated { index += 1 }
        var isIn = false
        var isFirst = true
        while isFirst || pattern[index] != "]" {
            isFirst = false
            let low = member(&index)
            var high = low
            if pattern[index] == "-" {
                index += 1
                high = member(&index)
            }
            if low <= scalar && scalar <= high { isIn = true }
        }
        return isIn != isNegated ? index + 1 : nil
    }

    private func member(_ index: inout Int) -> Unicode.Scalar {
        if pattern[index] == "\\" { index += 1 }
        defer { index += 1 }
        return pattern[index]
    }

    /// Rejects unfinished classes and escapes, so that matching need not check for them.
    private func checkSyntax() throws(FileAccess.Failure) {
        var index = 0
        while index < pattern.count {
            switch pattern[index] {
            case "\\": index += 2
            case "[":
                guard let end = classEnd(index) else { throw Self.badPattern }
                index = end
            default: index += 1
            }
        }
        if index > pattern.count { throw Self.badPattern }
    }

    /// The position after a class; nil if the class is malformed.
    private func classEnd(_ index: Int) -> Int? {
        var index = index + 1
        if index < pattern.count, pattern[index] == "^" { index += 1 }
        var isFirst = true
        func skipMember() -> Bool {
            guard index < pattern.count, pattern[index] != "-", pattern[index] != "]" else { return false }
            index += pattern[index] == "\\" ? 2 : 1
            return index < pattern.count
        }
        while true {
            if index < pattern.count, pattern[index] == "]", !isFirst { return index + 1 }
            isFirst = false
            guard skipMember() else { return nil }
            if pattern[index] == "-" {
                index += 1
                guard skipMember() else { return nil }
            }
        }
    }
}

extension GlobPattern {
    /// The file system operations that `expand` needs. The caller supplies them, because this module does no
    /// I/O.
    package struct Listing {
        let exists: (_ path: String) -> Bool
        let names: (_ directory: String) -> [String]?

        /// Creates a listing from two callbacks.
        /// - Parameters:
        ///   - exists: Whether the path exists, even as a dangling link.
        ///   - names: The names in a directory, in any order; nil if it is not a directory or cannot be read.
        package init(
            exists: @escaping (_ path: String) -> Bool, names: @escaping (_ directory: String) -> [String]?
        ) {
            self.exists = exists
            self.names = names
        }
    }

    /// Returns the paths that match a pattern, grouped by directory and sorted by name within each.
    /// Source: Go path/filepath Glob.
    /// - Throws: `syntax error in pattern`.
    package static func expand(_ pattern: String, in listing: Listing) throws(FileAccess.Failure) -> [String]
    {
        _ = try GlobPattern(pattern).matches("")
        return try expanded(pattern, in: listing)
    }

    private static func expanded(_ pattern: String, in listing: Listing) throws(FileAccess.Failure)
        -> [String]
    {
        guard hasMeta(pattern) else { return listing.exists(pattern) ? [pattern] : [] }
        let slash = pattern.utf8.lastIndex(of: UInt8(ascii: "/"))
        let last = slash.map { String(pattern[pattern.utf8.index(after: $0)...]) } ?? pattern
        var directory = slash.map { String(pattern[...$0]) } ?? "."
        if directory != "/" && directory.hasSuffix("/") { directory.removeLast() }
        guard hasMeta(directory) else { return try children(of: directory, last, in: listing) }
        // If removing the last path component left the pattern unchanged, the recursion would never end.
        guard directory != pattern else { throw badPattern }
        var found: [String] = []
        for parent in try expanded(directory, in: listing) {
            found += try children(of: parent, last, in: listing)
        }
        return found
    }

    private static func children(
        of directory: String, _ pattern: String, in listing: Listing
    ) throws(FileAccess.Failure) -> [String] {
        let matcher = GlobPattern(pattern)
        let names = (listing.names(directory) ?? []).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
        var found: [String] = []
        for name in names where try matcher.matches(name) {
            found.append(FilePath.clean(directory + "/" + name))
        }
        return found
    }

    private static func hasMeta(_ text: String) -> Bool { text.utf8.contains { "*?[\\".utf8.contains($0) } }
}

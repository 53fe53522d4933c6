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
        var place = 0
        var position = 0
        // The positions of the last `*` in the pattern and in the name. After a mismatch, that `*` consumes
        // one more character and matching resumes.
        var retry: (place: Int, position: Int)?
        while position < text.count || place < pattern.count {
            if place < pattern.count, pattern[place] == "*" {
                retry = (place, position)
                place += 1
                continue
            }
            if position < text.count, let next = step(place, text[position]) {
                place = next
                position += 1
                continue
            }
            guard let last = retry, last.position < text.count, text[last.position] != "/" else {
                return false
            }
            retry = (last.place, last.position + 1)
            place = last.place + 1
            position = last.position + 1
        }
        return true
    }

    /// Matches `scalar` against the pattern element at `place`. Returns the position after that element, or
    /// nil on a mismatch.
    private func step(_ place: Int, _ scalar: Unicode.Scalar) -> Int? {
        guard place < pattern.count else { return nil }
        switch pattern[place] {
        case "?": return scalar == "/" ? nil : place + 1
        case "[": return classStep(place, scalar)
        case "\\": return pattern[place + 1] == scalar ? place + 2 : nil
        default: return pattern[place] == scalar ? place + 1 : nil
        }
    }

    private func classStep(_ place: Int, _ scalar: Unicode.Scalar) -> Int? {
        var place = place + 1
        let isNegated = pattern[place] == "^"
        if isNegated { place += 1 }
        var isIn = false
        var isFirst = true
        while isFirst || pattern[place] != "]" {
            isFirst = false
            let low = member(&place)
            var high = low
            if pattern[place] == "-" {
                place += 1
                high = member(&place)
            }
            if low <= scalar && scalar <= high { isIn = true }
        }
        return isIn != isNegated ? place + 1 : nil
    }

    private func member(_ place: inout Int) -> Unicode.Scalar {
        if pattern[place] == "\\" { place += 1 }
        defer { place += 1 }
        return pattern[place]
    }

    /// Rejects unfinished classes and escapes, so that matching need not check for them.
    private func checkSyntax() throws(FileAccess.Failure) {
        var place = 0
        while place < pattern.count {
            switch pattern[place] {
            case "\\": place += 2
            case "[":
                guard let end = classEnd(place) else { throw Self.badPattern }
                place = end
            default: place += 1
            }
        }
        if place > pattern.count { throw Self.badPattern }
    }

    /// The position after a class; nil if the class is malformed.
    private func classEnd(_ place: Int) -> Int? {
        var place = place + 1
        if place < pattern.count, pattern[place] == "^" { place += 1 }
        var isFirst = true
        func skipMember() -> Bool {
            guard place < pattern.count, pattern[place] != "-", pattern[place] != "]" else { return false }
            place += pattern[place] == "\\" ? 2 : 1
            return place < pattern.count
        }
        while true {
            if place < pattern.count, pattern[place] == "]", !isFirst { return place + 1 }
            isFirst = false
            guard skipMember() else { return nil }
            if pattern[place] == "-" {
                place += 1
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
        let names: (_ folder: String) -> [String]?

        /// Creates a listing from two callbacks.
        /// - Parameters:
        ///   - exists: Whether the path exists, even as a dangling link.
        ///   - names: The names in a directory, in any order; nil if it is not a directory or cannot be read.
        package init(
            exists: @escaping (_ path: String) -> Bool, names: @escaping (_ folder: String) -> [String]?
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
        var folder = slash.map { String(pattern[...$0]) } ?? "."
        if folder != "/" && folder.hasSuffix("/") { folder.removeLast() }
        guard hasMeta(folder) else { return try children(of: folder, last, in: listing) }
        // If removing the last path component left the pattern unchanged, the recursion would never end.
        guard folder != pattern else { throw badPattern }
        var found: [String] = []
        for parent in try expanded(folder, in: listing) {
            found += try children(of: parent, last, in: listing)
        }
        return found
    }

    private static func children(
        of folder: String, _ pattern: String, in listing: Listing
    ) throws(FileAccess.Failure) -> [String] {
        let matcher = GlobPattern(pattern)
        let names = (listing.names(folder) ?? []).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
        var found: [String] = []
        for name in names where try matcher.matches(name) {
            found.append(FilePath.clean(folder + "/" + name))
        }
        return found
    }

    private static func hasMeta(_ text: String) -> Bool { text.utf8.contains { "*?[\\".utf8.contains($0) } }
}

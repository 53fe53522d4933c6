import AMConfig
import AMCore
import AMText

/// Reads the values of a suite, and collects all errors with their locations.
struct SuiteReader {
    /// In the order of reading.
    private(set) var problems: [SourceError] = []

    mutating func addError(_ location: SourceLocation?, _ text: String) {
        problems.append(SourceError(location, text))
    }

    /// Returns the members of a mapping by key, or nil if the node is not a mapping. Unknown keys are errors.
    mutating func keys(
        _ node: SourceNode, _ what: String, _ known: [String]
    ) -> [String: SourceNode.Member]? {
        guard case .map(let members) = node.content else {
            addError(node.location, "\(what) has to be a mapping: \(known.joined(separator: ", "))")
            return nil
        }
        var found: [String: SourceNode.Member] = [:]
        for member in members {
            if known.contains(member.key) {
                found[member.key] = member
            } else {
                let near = Self.nearest(member.key, known).map { "; is it \($0)?" }
                let all = near ?? ", which has \(known.joined(separator: ", "))"
                addError(member.location, "\(member.key) is not a key of \(what)\(all)")
            }
        }
        return found
    }

    /// Returns a scalar as the string that is written in the file, even if it is a number.
    mutating func text(_ member: SourceNode.Member?) -> String? {
        guard let member else { return nil }
        return text(member.value, member.key)
    }

    mutating func text(_ node: SourceNode, _ what: String) -> String? {
        switch node.content {
        case .scalar(let text): return text
        case .null: return ""
        case .list, .map:
            addError(node.location, "\(what) must be a string")
            return nil
        }
    }

    /// The elements of a list. Another value counts as a list of one, null as an empty list.
    func elements(_ member: SourceNode.Member?) -> [SourceNode] {
        guard let member else { return [] }
        switch member.value.content {
        case .list(let elements): return elements
        case .null: return []
        case .scalar, .map: return [member.value]
        }
    }

    /// The elements of a list. Another value is an error, null an empty list.
    mutating func list(_ member: SourceNode.Member?) -> [SourceNode] {
        guard let member else { return [] }
        switch member.value.content {
        case .list(let elements): return elements
        case .null: return []
        case .scalar, .map:
            addError(member.value.location, "\(member.key) has to be a list")
            return []
        }
    }

    mutating func labels(_ node: SourceNode, _ what: String) -> LabelSet? {
        switch node.content {
        case .null: return LabelSet()
        case .scalar, .list:
            addError(node.location, "\(what) has to be a mapping of names to values")
            return nil
        case .map(let members):
            var labels: [Label] = []
            for member in members {
                guard let value = text(member.value, "the value of \(member.key)") else { return nil }
                labels.append(Label(member.key, value))
            }
            return LabelSet(labels)
        }
    }

    mutating func labels(_ member: SourceNode.Member?) -> LabelSet? {
        guard let member else { return nil }
        return labels(member.value, member.key)
    }

    mutating func names(_ member: SourceNode.Member?) -> [TestSuite.Named] {
        guard let member else { return [] }
        var names: [TestSuite.Named] = []
        for node in elements(member) {
            if let name = text(node, member.key) {
                names.append(TestSuite.Named(text: name, location: node.location))
            }
        }
        return names
    }

    /// Runs a parser and collects its error.
    mutating func read<Value>(
        _ location: SourceLocation, _ reading: () throws(SuiteClock.InvalidTime) -> Value
    ) -> Value? {
        do throws(SuiteClock.InvalidTime) {
            return try reading()
        } catch {
            addError(location, error.text)
            return nil
        }
    }

    /// The most similar known word, or nil if none is similar.
    static func nearest(_ word: String, _ known: [String]) -> String? {
        let best = known.map { (word: $0, distance: distance(word, $0)) }.min { $0.distance < $1.distance }
        guard let best, best.distance <= max(1, word.utf8.count / 3) else { return nil }
        return best.word
    }

    /// The Levenshtein distance of two words, in bytes. Only the first 64 bytes of each count.
    private static func distance(_ a: String, _ b: String) -> Int {
        let (a, b) = (Array(a.utf8.prefix(64)), Array(b.utf8.prefix(64)))
        var row = Array(0...b.count)
        for (i, x) in a.enumerated() {
            var diagonal = row[0]
            row[0] = i + 1
            for (j, y) in b.enumerated() {
                let next = min(row[j] + 1, row[j + 1] + 1, diagonal + (x == y ? 0 : 1))
                diagonal = row[j + 1]
                row[j + 1] = next
            }
        }
        return row[b.count]
    }
}

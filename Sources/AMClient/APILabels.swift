internal import AMText

/// Labels or annotations. Names are compared by their bytes.
public struct APILabels: Sendable, Hashable, ExpressibleByDictionaryLiteral {
    public struct Pair: Sendable, Hashable {
        public let name: String
        public let value: String

        /// Compares the bytes of name and value.
        public static func == (a: Pair, b: Pair) -> Bool {
            a.name.utf8.elementsEqual(b.name.utf8) && a.value.utf8.elementsEqual(b.value.utf8)
        }
    }

    /// Sorted by the bytes of the names, which are unique.
    public private(set) var pairs: [Pair] = []

    public init() {}

    /// If a name is repeated, the last value is used.
    public init(dictionaryLiteral elements: (String, String)...) { self.init(elements) }

    /// If a name is repeated, the last value is used.
    public init(_ elements: [(String, String)]) {
        let sorted = elements.enumerated().sorted { a, b in
            if a.element.0.utf8.elementsEqual(b.element.0.utf8) { return a.offset < b.offset }
            return a.element.0.utf8.lexicographicallyPrecedes(b.element.0.utf8)
        }
        for (_, element) in sorted {
            if let last = pairs.last, last.name.utf8.elementsEqual(element.0.utf8) { pairs.removeLast() }
            pairs.append(Pair(name: element.0, value: element.1))
        }
    }

    public init(_ dictionary: [String: String]) { self.init(dictionary.map { ($0.key, $0.value) }) }

    public var isEmpty: Bool { pairs.isEmpty }

    /// The value for a name, or nil if there is none. Assigning nil removes the name.
    public subscript(_ name: String) -> String? {
        get { pairs.first { $0.name.utf8.elementsEqual(name.utf8) }?.value }
        set {
            pairs.removeAll { $0.name.utf8.elementsEqual(name.utf8) }
            guard let newValue else { return }
            let next: Int? = pairs.firstIndex { name.utf8.lexicographicallyPrecedes($0.name.utf8) }
            pairs.insert(Pair(name: name, value: newValue), at: next ?? pairs.count)
        }
    }

    /// The pairs as members of a JSON object.
    var members: [(name: String, value: String)] { pairs.map { ($0.name, $0.value) } }
}

extension APILabels: Sequence {
    /// Iterates in the order of `pairs`: `for (name, value) in labels`.
    public func makeIterator() -> IndexingIterator<[(name: String, value: String)]> { members.makeIterator() }
}

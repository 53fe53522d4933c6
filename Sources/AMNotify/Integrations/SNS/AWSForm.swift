internal import AMText

/// The parameters of a request of the AWS Query protocol.
struct AWSForm: Sendable {
    private var pairs: [(name: String, value: [UInt8])] = []

    init(action: String, version: String) {
        add("Action", action)
        add("Version", version)
    }

    mutating func add(_ name: String, _ value: String) { add(name, Array(value.utf8)) }

    /// - Parameter value: The raw bytes, which need not be valid UTF-8.
    mutating func add(_ name: String, _ value: [UInt8]) { pairs.append((name, value)) }

    /// The body. Its fields are sorted by name.
    var body: [UInt8] {
        let sorted = pairs.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
        let fields: [String] = sorted.map { "\($0.name)=\(URLEscape.encode($0.value, .queryComponent))" }
        return Array(fields.joined(separator: "&").utf8)
    }
}

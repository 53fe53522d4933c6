internal import AMBytes

/// Results of password checks, because bcrypt is slow by design. Passwords themselves are not stored.
/// It keeps 100 results; the oldest are dropped first. Source: prometheus/exporter-toolkit web/cache.go.
package struct BasicAuthCache: Sendable {
    /// Identifies a password check.
    package struct Key: Sendable, Hashable {
        private let digest: [UInt8]

        init(user: String, hash: String, password: String) {
            var text: [UInt8] = []
            for part in [user, hash, password] {
                // The length prefix makes the boundaries between the parts unambiguous.
                text.append(contentsOf: "\(part.utf8.count):".utf8)
                text.append(contentsOf: part.utf8)
            }
            digest = Digest.sha256(text)
        }
    }

    private var results: [Key: Bool] = [:]
    private var order: [Key] = []
    private static let limit = 100

    package init() {}

    /// Whether the password matches, or nil if the result is not in the cache.
    package subscript(_ key: Key) -> Bool? { results[key] }

    package var count: Int { results.count }

    package mutating func remember(_ key: Key, isMatch: Bool) {
        if results.updateValue(isMatch, forKey: key) != nil { return }
        order.append(key)
        if order.count > Self.limit { results[order.removeFirst()] = nil }
    }
}

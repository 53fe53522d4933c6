internal import AMBytes

/// Who sends manual pages. The ID of a page begins with a hash of its sender, so every node can tell whose page it is
/// and apply the rate limit, without further state.
package struct PageSender: Sendable {
    private let idPrefix: String

    /// - Parameter identity: Distinguishes the sender from all others, such as `user:NAME`.
    package init(identity: String) { idPrefix = Self.hash(identity) + "-" }

    /// The value of `ManualPage.idLabel`. A client can neither choose it, nor forge the ID of another
    /// sender's page.
    package func pageID(forRequest requestID: String) -> String { idPrefix + Self.hash(requestID) }

    package func owns(_ page: StoredPage) -> Bool { page.id.hasPrefix(idPrefix) }

    private static func hash(_ text: String) -> String { Hex.encode(Digest.sha256(text).prefix(8)) }
}

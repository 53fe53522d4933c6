/// The metadata by which AMServer nodes recognise each other. Memberlist spreads it with the name of the
/// node. Alertmanager nodes store and forward it but never read it; their own is empty. It never changes
/// while the process runs, so peers never have to handle a change of it.
package struct PeerMetadata: Sendable, Hashable {
    /// Whether the node takes part in sharing alerts.
    package var sharesAlerts: Bool
    /// Whether the node understands delta-encoded alerts, and *offers*: messages with only the hash of an
    /// alert's new annotations, which the node then requests if it needs them.
    package var knowsOffers: Bool
    /// Whether the node has implicit routes for the manual pages that its peers share with it.
    var hasImplicitRoutes: Bool
    /// Whether the node tells a new node when it has sent all alerts (`InitialFetch`).
    var servesFetches: Bool
    /// The hash of the configuration file that the node started with. A peer with the same hash knows that
    /// the node is from its own deployment, and shares alerts with it. 0 if the node shares alerts with every
    /// node.
    var configuration: UInt64 = 0

    package init(sharesAlerts: Bool, knowsOffers: Bool = true) {
        self.sharesAlerts = sharesAlerts
        self.knowsOffers = sharesAlerts && knowsOffers
        hasImplicitRoutes = sharesAlerts
        servesFetches = self.knowsOffers
    }

    private static let mark = Array("amserver/1".utf8)
    private static let sharing = Array(" alerts".utf8)
    private static let offers = Array(" offers".utf8)
    private static let pages = Array(" pages".utf8)
    private static let fetches = Array(" fetches".utf8)

    /// The encoded metadata.
    package var bytes: [UInt8] {
        var words = (sharesAlerts ? Self.sharing : []) + (knowsOffers ? Self.offers : [])
        if hasImplicitRoutes { words += Self.pages }
        if servesFetches { words += Self.fetches }
        let hash = configuration == 0 ? "" : " #\(configuration)"
        return Self.mark + words + Array(hash.utf8)
    }

    /// Decodes metadata, or returns nil if the node is not an AMServer node. Later versions may add words.
    package init?(_ metadata: [UInt8]) {
        guard metadata.starts(with: Self.mark) else { return nil }
        let rest = metadata.dropFirst(Self.mark.count)
        guard rest.isEmpty || rest.first == UInt8(ascii: " ") else { return nil }
        let words = rest.split(separator: UInt8(ascii: " "))
        sharesAlerts = words.contains { $0.elementsEqual("alerts".utf8) }
        knowsOffers = words.contains { $0.elementsEqual("offers".utf8) }
        hasImplicitRoutes = words.contains { $0.elementsEqual("pages".utf8) }
        servesFetches = words.contains { $0.elementsEqual("fetches".utf8) }
        let digits = words.first { $0.first == UInt8(ascii: "#") }?.dropFirst() ?? []
        configuration = UInt64(String(decoding: digits, as: UTF8.self)) ?? 0
    }
}

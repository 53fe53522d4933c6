/// The metadata by which AMServer nodes recognise each other. Memberlist spreads it with the name of the
/// node. Alertmanager nodes store and forward it but never read it; their own is empty. It never changes
/// while the process runs, so peers never have to handle a change of it.
package struct PeerMetadata: Sendable, Hashable {
    /// Whether the node takes part in sharing alerts.
    package var sharesAlerts: Bool
    /// The hash of the configuration file that the node started with. A peer with the same hash knows that
    /// the node is from its own deployment, and shares alerts with it.
    let configuration: UInt64

    package init(sharesAlerts: Bool, configuration: UInt64) {
        self.sharesAlerts = sharesAlerts
        self.configuration = configuration
    }

    private static let mark = Array("amserver/1".utf8)

    /// The encoded metadata.
    package var bytes: [UInt8] { Self.mark + "\(sharesAlerts ? " alerts" : "") #\(configuration)".utf8 }

    /// Decodes metadata, or returns nil if the node is not an AMServer node. Later versions may add words.
    package init?(_ metadata: [UInt8]) {
        guard metadata.starts(with: Self.mark) else { return nil }
        let rest = metadata.dropFirst(Self.mark.count)
        guard rest.isEmpty || rest.first == UInt8(ascii: " ") else { return nil }
        let words = rest.split(separator: UInt8(ascii: " "))
        sharesAlerts = words.contains { $0.elementsEqual("alerts".utf8) }
        let digits = words.first { $0.first == UInt8(ascii: "#") }?.dropFirst() ?? []
        configuration = UInt64(String(decoding: digits, as: UTF8.self)) ?? 0
    }
}

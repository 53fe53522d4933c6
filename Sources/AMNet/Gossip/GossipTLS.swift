internal import AMBytes
import AMGossip
package import AMMessages
import NIOCore
import NIOSSL

/// The settings of the file that `--cluster.tls-config` names.
package struct GossipTLS: Sendable {
    /// The current `tls_server_config` with its files read. Called for each accepted connection.
    package var server: @Sendable () -> Result<ServerTLS, HTTPServerError>
    /// `tls_client_config`. Its files are read again for each dialled connection.
    package var client: HTTPClientOptions.TLS
    /// The environment variables: SSL_CERT_FILE and SSL_CERT_DIR name the CAs to trust if the settings name
    /// none.
    package var environment: [String: String]

    package init(
        server: @escaping @Sendable () -> Result<ServerTLS, HTTPServerError>,
        client: HTTPClientOptions.TLS, environment: [String: String] = [:]
    ) {
        self.server = server
        self.client = client
        self.environment = environment
    }

    /// Checks the server and the client settings.
    /// Source: cluster/tls_transport.go NewTLSTransport.
    /// - Throws: `invalid TLS server config: …` or `invalid TLS client config: …`.
    func check() throws(GossipTransportError) {
        do throws(HTTPServerError) {
            try server().get().check()
        } catch {
            throw GossipTransportError("invalid TLS server config: \(error.text)")
        }
        do throws(TransportFailure) {
            _ = try ClientTLSSource(client, environment: environment).current()
        } catch {
            throw GossipTransportError("invalid TLS client config: \(error.text)")
        }
    }
}

/// The server and client settings, prepared for handshakes. Confined to one event loop.
final class GossipTLSContexts {
    /// The frame that begins a stream.
    static let streamFrame = GossipFrame.stream.encoded

    private let server: ServerTLSSource
    private let client: ClientTLSSource
    /// The name that a peer's certificate must have. If empty, the peer's IP address is expected.
    private let name: String

    init(_ tls: GossipTLS) {
        server = ServerTLSSource(tls.server)
        client = ClientTLSSource(tls.client, environment: tls.environment)
        name = tls.client.serverName
    }

    /// Encrypts an accepted connection.
    func encryptAccepted(_ channel: any Channel, _ shared: GossipShared) throws {
        let settings: ServerTLSContext
        do {
            settings = try server.current()
        } catch {
            shared.tally.add(\.readErrors)
            shared.notice("certificate", "invalid gossip TLS settings: \(error.text)")
            throw error
        }
        let pipeline = channel.pipeline.syncOperations
        let remote: String = RemoteName.of(channel.remoteAddress)
        let report: (ClientRejection) -> Void = { rejection in
            shared.notice(rejection.kind, "rejected a gossip connection from \(remote): \(rejection.text)")
        }
        let layer = settings.layer(report: report)
        try pipeline.addHandlers(DelayedInputEnd(), layer)
        let bound = NIOLoopBound(channel, eventLoop: channel.eventLoop)
        let check = ClientCertificateCheck(layer: layer, settings, report: report) {
            shared.tally.add(\.readErrors)
            bound.value.close(promise: nil)
        }
        try pipeline.addHandler(check)
    }

    /// Encrypts a dialled connection.
    func encryptDialled(_ channel: any Channel, to endpoint: Endpoint) throws {
        let expected = name.isEmpty ? endpoint.address.description : name
        try channel.pipeline.syncOperations.addHandler(
            client.current().layer(on: channel, expecting: expected))
    }
}

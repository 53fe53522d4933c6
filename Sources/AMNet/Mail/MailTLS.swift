import AMMessages
import NIOCore

/// The TLS settings of a connection with a mail server.
struct MailTLS: Sendable {
    private let context: ClientTLSContext
    private let streamDialer: StreamDialer
    /// The name or address that the certificate must have.
    private let name: String

    init(_ server: MailServer, _ streamDialer: StreamDialer) async throws(TransportFailure) {
        context = try await streamDialer.context(for: server.tls, within: server.timeoutMilliseconds)
        self.streamDialer = streamDialer
        name = server.tls.serverName.isEmpty ? server.host : server.tls.serverName
    }

    /// Waits until the system's CAs are read, if they are needed. Call it before `encrypt`.
    func awaitRoots() async throws(TransportFailure) { try await streamDialer.awaitRoots(of: context) }

    /// Adds the TLS handler at the front of the pipeline.
    func encrypt(_ channel: any Channel) throws {
        try channel.pipeline.syncOperations.addHandler(
            context.layer(on: channel, expecting: name), position: .first)
    }
}

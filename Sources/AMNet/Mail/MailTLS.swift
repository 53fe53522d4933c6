import AMBytes
import NIOCore

/// The TLS settings of a connection with a mail server.
struct MailTLS: Sendable {
    private let context: ClientTLSContext
    /// The name or address that the certificate must have.
    private let name: String

    init(_ server: MailServer, _ context: ClientTLSContext) {
        self.context = context
        name = server.tls.serverName.isEmpty ? server.host : server.tls.serverName
    }

    /// Adds the TLS handler at the front of the pipeline.
    func encrypt(_ channel: any Channel) throws {
        try channel.pipeline.syncOperations.addHandler(
            context.layer(on: channel, expecting: name), position: .first)
    }
}

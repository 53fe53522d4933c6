internal import AMBytes
import AMHTTPClient
package import AMMessages
import AMSystem
import AMText
import NIOCore
import NIOPosix
import NIOWebSocket

/// Opens WebSockets. It shares the thread of a `MailClient`, and works until that client is stopped.
package struct WebSocketClient: Sendable {
    /// The maximum size of a message in bytes, and the maximum number of frames that it may come in.
    package static let maxMessageBytes = 1 << 20
    private static let maxFragments = 1_024

    private let streamDialer: StreamDialer
    private let environment: [String: String]

    /// Creates a client.
    /// - Parameter environment: The environment variables, for `proxy_from_environment`.
    package init(beside mail: MailClient, environment: [String: String] = [:]) {
        streamDialer = mail.streamDialer
        self.environment = environment
    }

    /// Returns when the socket is open. Cancelling the task ends the attempt.
    /// - Parameters:
    ///   - options: Only the TLS and proxy settings are used.
    ///   - report: Called on the client's thread, perhaps before this function returns.
    /// - Throws: The cause, without the path of the URL.
    package func connect(
        to url: String, _ options: HTTPClientOptions, report: @escaping @Sendable (WebSocket.Event) -> Void
    ) async throws(TransportFailure) -> WebSocket {
        let end = SystemClock.steady() + .seconds(StreamDialer.connectSeconds)
        let handshake = try WebSocketHandshake(
            url, options, environment: environment, nonce: SecureRandom.bytes(16))
        let tls =
            handshake.usesTLS
            ? try await streamDialer.context(for: options.tls, within: SecretFiles.maxWait) : nil
        if let tls { try await streamDialer.awaitRoots(of: tls) }
        let opened = Promise<TransportFailure?>()
        let channel = try await dial(handshake.firstHop, until: end) { channel in
            try channel.pipeline.syncOperations.addHandlers([
                WebSocketOpener(handshake, tls, serverName: options.tls.serverName, opened),
                WebSocketFrameEncoder(),
                ByteToMessageHandler(WebSocketFrameDecoder(maxFrameSize: Self.maxMessageBytes)),
                NIOWebSocketFrameAggregator(
                    minNonFinalFragmentSize: 0, maxAccumulatedFrameCount: Self.maxFragments,
                    maxAccumulatedFrameSize: Self.maxMessageBytes),
                WebSocketReader(report),
            ])
        }
        let outcome = await opened.value(until: end) ?? StreamDialer.late("the handshake of the socket")
        guard let outcome else { return WebSocket(channel) }
        channel.close(promise: nil)
        throw outcome
    }

    private func dial(
        _ server: (host: String, port: String), until end: SteadyTime,
        prepare: @escaping @Sendable (any Channel) throws -> Void
    ) async throws(TransportFailure) -> any Channel {
        guard let port = UInt16(server.port) else {
            throw TransportFailure(.setup, "dial tcp: address \(server.port): invalid port")
        }
        let addresses = try await streamDialer.addresses(of: server.host, until: end)
        let loop = try streamDialer.loop()
        do {
            return try await ClientBootstrap(group: loop)
                .resolver(KnownAddresses(addresses: addresses, loop: loop))
                .connectTimeout(.nanoseconds(max(1, (end - SystemClock.steady()).nanoseconds)))
                .connect(host: server.host, port: Int(port)) { channel in
                    channel.eventLoop.makeCompletedFuture { try prepare(channel) }.map { channel }
                }
        } catch {
            throw MailFailures.connecting(
                error, host: server.host, port: server.port, preferred: addresses.first)
        }
    }
}

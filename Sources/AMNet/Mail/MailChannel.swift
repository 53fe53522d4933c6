import AMMessages
import NIOCore
import Synchronization

final class MailChannel: MailConnection {
    /// The connection and the handler that assembles its replies. When the server closes the connection, the
    /// pipeline drops the handler. The reference here keeps it, so the server's last reply can still be read.
    struct End: Sendable {
        var channel: any Channel
        var reader: NIOLoopBound<MailChannelHandler>
    }

    private let end: End
    private let tls: MailTLS
    private let encrypted: Atomic<Bool>

    init(_ end: End, _ tls: MailTLS, isEncrypted: Bool) {
        self.end = end
        self.tls = tls
        encrypted = Atomic(isEncrypted)
    }

    var isEncrypted: Bool { encrypted.load(ordering: .relaxed) }

    func reply() async throws(TransportFailure) -> MailReply {
        try await wait { handler, channel in handler.next(on: channel.eventLoop) }
    }

    func send(_ bytes: [UInt8]) async throws(TransportFailure) {
        try await wait { (reader, channel) -> EventLoopFuture<Void> in
            // If the connection has already failed, report that cause instead of a general "channel is
            // closed" error.
            if let failure = reader.failure { return channel.eventLoop.makeFailedFuture(failure) }
            return channel.writeAndFlush(channel.allocator.buffer(bytes: bytes))
        }
    }

    func startTLS() async throws(TransportFailure) {
        let tls = tls
        try await tls.awaitRoots()
        try await wait { (handler, channel) -> EventLoopFuture<Void> in
            handler.forgetPlainText()
            do {
                try tls.encrypt(channel)
            } catch {
                return channel.eventLoop.makeFailedFuture(error)
            }
            return handler.secured(on: channel.eventLoop)
        }
        encrypted.store(true, ordering: .relaxed)
    }

    /// Waits for the end of the TLS handshake that began with the connection.
    func secured() async throws(TransportFailure) {
        try await wait { handler, channel in handler.secured(on: channel.eventLoop) }
    }

    func setTimeout(milliseconds: Int) {
        end.channel.eventLoop.execute { [end] in
            end.reader.value.setDeadline(.now() + .milliseconds(Int64(milliseconds)), of: end.channel)
        }
    }

    func close() { end.channel.close(promise: nil) }

    /// Runs `act` on the connection's event loop and waits for its result. Cancelling the task closes the
    /// connection.
    private func wait<Value: Sendable>(
        _ act: @escaping @Sendable (MailChannelHandler, any Channel) -> EventLoopFuture<Value>
    ) async throws(TransportFailure) -> Value {
        let end = end
        do {
            return try await withTaskCancellationHandler {
                try await end.channel.eventLoop.flatSubmit { act(end.reader.value, end.channel) }.get()
            } onCancel: {
                end.channel.close(promise: nil)
            }
        } catch {
            if Task.isCancelled { throw TransportFailure(.cancelled, "context canceled") }
            throw MailFailures.cause(error)
        }
    }
}

import AMGossip
import NIOCore
import NIOPosix

/// Manages the *streams* of a gossip transport, both incoming (accepted) and outgoing (dialled). A stream is
/// one message over TCP, with at most one reply. Confined to its event loop.
final class GossipStreams {
    let shared: GossipShared
    let eventLoop: any EventLoop
    /// Nil if streams are not encrypted.
    let tls: GossipTLSContexts?
    let kept = KeptConnections()
    private var accepted: [UInt64: AcceptedStream] = [:]
    /// The user messages (application data) that were delivered and are not handled yet, by stream number.
    /// Each `decoder` keeps its message counted in the memory budget.
    private var unhandled: [UInt64: (decoder: StreamDecoder, timer: Scheduled<Void>)] = [:]
    private var nextNumber: UInt64 = 1
    private var dialled = 0
    private var waiting: [Dial] = []

    init(_ shared: GossipShared, _ eventLoop: any EventLoop, _ tls: GossipTLSContexts?) {
        self.shared = shared
        self.eventLoop = eventLoop
        self.tls = tls
    }

    // MARK: Accepted streams

    /// Starts to serve an accepted connection.
    /// - Throws: If the connection cannot be served. The caller must then close it.
    func accept(_ channel: any Channel) throws {
        guard shared.admits(RemoteName.of(channel.remoteAddress)) else {
            throw GossipTransportError("peers are rejected")
        }
        if accepted.count >= shared.settings.limits.accepted { try closeLongestIdle() }
        let number = takeNumber()
        let stream = AcceptedStream(number, self)
        do {
            try stream.install(on: channel)
        } catch {
            stream.close()
            throw error
        }
        accepted[number] = stream
    }

    private func takeNumber() -> UInt64 {
        defer { nextNumber += 1 }
        return nextNumber
    }

    /// Whether a connection may stay open for another message. False if too many delivered user messages are
    /// not handled yet.
    var canAdvance: Bool { unhandled.count < shared.settings.limits.accepted }

    /// Gives an accepted connection a new stream number after a user message was read, so that it can carry
    /// the next message.
    /// - Parameter decoder: The decoder of the message that was read. It is kept until that stream is closed
    ///   or the deadline passes, so that the message still counts against the memory budget.
    /// - Returns: The number of the next stream.
    func advance(from number: UInt64, holding decoder: StreamDecoder, until deadline: NIODeadline) -> UInt64 {
        let bound = NIOLoopBound(self, eventLoop: eventLoop)
        unhandled[number] = (
            decoder, eventLoop.scheduleTask(deadline: deadline) { bound.value.release(number) }
        )
        let next = takeNumber()
        accepted[next] = accepted.removeValue(forKey: number)
        return next
    }

    private func release(_ number: UInt64) {
        guard let (decoder, timer) = unhandled.removeValue(forKey: number) else { return }
        timer.cancel()
        decoder.end()
    }

    /// Forgets an accepted connection that has ended.
    func remove(_ number: UInt64) { accepted[number] = nil }

    /// Closes the connection whose peer has been silent for longest.
    private func closeLongestIdle() throws {
        shared.tally.add(\.connectionsShed)
        shared.notice("shed", "too many gossip connections; closing the one that has waited longest")
        let oldest = accepted.values.min { $0.idleSince < $1.idleSince }
        // If every connection is waiting for a reply from this node, reject the new one instead.
        guard let oldest, oldest.idleSince < .distantFuture else {
            throw GossipTransportError("too many connections")
        }
        oldest.closeForNewConnection()
    }

    /// Writes a reply and closes the connection.
    func reply(_ reply: StreamReply) {
        guard case .accepted(let number) = reply.id, let stream = accepted[number] else { return }
        stream.reply(reply)
    }

    /// Ends an accepted stream.
    func close(_ id: StreamID) {
        guard case .accepted(let number) = id else { return }
        release(number)
        accepted[number]?.close()
    }

    // MARK: Dialled streams

    /// Opens a stream, now or when another one has ended.
    func dial(_ dial: Dial) {
        if dialled < shared.settings.limits.dialled {
            begin(dial)
        } else {
            waiting.append(dial)
        }
    }

    private func begin(_ dial: Dial) {
        dialled += 1
        if let stream = KeptStream(dial, self) { return stream.begin() }
        kept.close(beyond: shared.settings.limits.dialled - dialled)
        DialledStream(dial, self).begin()
    }

    /// Records that a dialled stream has ended, and starts the next waiting one.
    func ended() {
        dialled -= 1
        if !waiting.isEmpty { begin(waiting.removeFirst()) }
    }
}

import AMBytes
import AMGossip
import NIOCore

/// A pool of idle connections to peers, so that not every *user message* (application data that is too large
/// for a packet) needs a new connection. Confined to its event loop.
///
/// A peer that accepts further messages on a connection confirms each with one byte, the *receipt*. Only then
/// is the connection reused. Alertmanager closes the connection instead.
final class KeptConnections {
    private struct Entry {
        let connection: StreamConnection
        let peer: Endpoint
        var hasReceipt: Bool
        /// Takes the outcome of the last message, or nil if nobody waits for it.
        var report: ((StreamEnd) -> Void)?
    }

    /// Least recently used first.
    private var entries: [Entry] = []

    /// Adds a connection to the pool after a message was written on it.
    func keep(_ connection: StreamConnection, after dial: Dial, hasReceipt: Bool) {
        entries.append(Entry(connection: connection, peer: dial.to, hasReceipt: hasReceipt))
        connection.serve { [self] event in handle(event, of: connection) }
        // The peer closes a connection that is idle for `dial.timeout`. Close it after half of that time, so
        // that no message is sent just as the peer closes it.
        connection.limit(.now() + .nanoseconds(dial.timeout.count / 2))
        connection.expectReceipts()
    }

    /// Adds a connection to the pool, and reports whether the peer reads the message that was written on it
    /// within `dial.timeout`.
    func keepUntilReceipt(
        _ connection: StreamConnection, after dial: Dial, report: @escaping (StreamEnd) -> Void
    ) {
        entries.append(Entry(connection: connection, peer: dial.to, hasReceipt: false, report: report))
        let halfway = NIODeadline.now() + .nanoseconds(dial.timeout.count / 2)
        connection.serve { [self] event in
            guard let index = entries.firstIndex(where: { $0.connection === connection }) else { return }
            switch event {
            case .receipt:
                entries.remove(at: index)
                keep(connection, after: dial, hasReceipt: true)
                report(.written)
            // A peer that sends no receipt closes the connection when it has read the message. But it also does
            // so at its own timeout, which begins earlier than this node's.
            case .failed(.endOfInput, _) where NIODeadline.now() < halfway: remove(at: index, .written)
            case .failed(let failure, _): remove(at: index, .failed(failure.text))
            case .secured, .message, .unreadable, .written: remove(at: index, .failed("no receipt"))
            }
        }
        connection.limit(.now() + .nanoseconds(dial.timeout.count))
        connection.expectReceipts()
    }

    /// Removes and returns a reusable connection to the peer, or nil if there is none.
    func take(to peer: Endpoint) -> StreamConnection? {
        entries.lastIndex { $0.peer == peer && $0.hasReceipt }.map { entries.remove(at: $0).connection }
    }

    /// Closes the least recently used connections until at most `count` are left. Those whose outcome is
    /// awaited are closed last.
    func close(beyond count: Int) {
        while entries.count > count {
            remove(at: entries.firstIndex { $0.report == nil } ?? 0, .failed("too many connections"))
        }
    }

    private func remove(at index: Int, _ end: StreamEnd) {
        let entry = entries.remove(at: index)
        entry.connection.close()
        entry.report?(end)
    }

    private func handle(_ event: StreamConnection.Event, of connection: StreamConnection) {
        guard let index = entries.firstIndex(where: { $0.connection === connection }) else { return }
        if case .receipt = event {
            entries[index].hasReceipt = true
        } else {
            entries.remove(at: index).connection.close()
        }
    }
}

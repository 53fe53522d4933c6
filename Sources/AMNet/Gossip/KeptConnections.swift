import AMBytes
import AMGossip
import NIOCore

/// A pool of idle connections to peers, so that not every *user message* (application data that is too large
/// for a packet) needs a new connection. Confined to its event loop.
///
/// A peer that accepts further messages on a connection confirms each with one byte, the *receipt*. Only then
/// is the connection reused. Alertmanager and older AMServer nodes close the connection instead.
final class KeptConnections {
    private struct Entry {
        let connection: StreamConnection
        let peer: Endpoint
        var hasReceipt: Bool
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

    /// Removes and returns a reusable connection to the peer, or nil if there is none.
    func take(to peer: Endpoint) -> StreamConnection? {
        entries.lastIndex { $0.peer == peer && $0.hasReceipt }.map { entries.remove(at: $0).connection }
    }

    /// Closes the least recently used connections until at most `count` are left.
    func close(beyond count: Int) {
        while entries.count > count { entries.removeFirst().connection.close() }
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

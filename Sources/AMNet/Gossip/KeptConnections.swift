import AMBytes
import AMGossip
import NIOCore

/// Connections that have carried a user message of this node, and may carry the next one. Confined to their
/// event loop.
///
/// A peer that accepts further messages on a connection sends a receipt. Alertmanager and older AMServer
/// nodes close the connection instead.
final class KeptConnections {
    private struct Entry {
        let connection: StreamConnection
        let peer: Endpoint
        var hasReceipt: Bool
    }

    /// Least recently used first.
    private var entries: [Entry] = []

    /// Keeps the connection of a message that is written.
    func keep(_ connection: StreamConnection, after dial: Dial, hasReceipt: Bool) {
        entries.append(Entry(connection: connection, peer: dial.to, hasReceipt: hasReceipt))
        connection.serve { [self] event in handle(event, of: connection) }
        // The peer closes an idle connection after the full timeout, so stop using it after half of that.
        connection.limit(.now() + .nanoseconds(dial.timeout.count / 2))
        connection.expectReceipts()
    }

    /// Removes and returns a connection on which a peer expects a message.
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

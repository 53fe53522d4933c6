/// A link with a limited bandwidth, and a queue that drops what does not fit.
package struct ThinLink: Sendable, Equatable {
    let bytesPerSecond: Double
    /// The longest wait in the queue, in seconds.
    let queue: Double

    package init(megabits: Double, queue: Double) {
        bytesPerSecond = megabits * 125_000
        self.queue = queue
    }
}

/// Packets and streams on thin links. Only the direction away from a machine is limited.
extension World {
    /// How much of a stream is on its way at a time, in bytes. This is about the initial window of TCP.
    private static let burst: Int = 16 << 10

    /// Queues bytes on the link of a machine.
    /// - Returns: The seconds until they have left it, or nil if they are dropped.
    mutating func enqueue(_ bytes: Int, on machine: Int) -> Double? {
        guard let link = network.link else { return 0 }
        let wait = max(0, connections.linkIdleAt[machine, default: 0] - second)
        guard wait <= link.queue else { return nil }
        let delay = wait + Double(bytes) / link.bytesPerSecond
        connections.linkIdleAt[machine] = second + delay
        return delay
    }

    /// Sends the next part of a stream. The one after it follows when it has left, so that streams share a link
    /// equally.
    mutating func transmit(_ bytes: ArraySlice<UInt8>, _ number: UInt64, toDialler: Bool) {
        guard let connection = connections.connections[number] else { return }
        let sender = toDialler ? connection.acceptor : connection.dialler.process
        let (part, rest) = (bytes.prefix(Self.burst), bytes.dropFirst(Self.burst))
        guard let wait = enqueue(part.count, on: sender.machine) else {
            return after(1, .network(.transmit(connection: number, toDialler: toDialler, bytes)))
        }
        // A random latency could reorder the parts.
        let arrival = wait + network.slowest
        after(arrival, .network(.piece(connection: number, toDialler: toDialler, part, isLast: rest.isEmpty)))
        if !rest.isEmpty { after(wait, .network(.transmit(connection: number, toDialler: toDialler, rest))) }
    }
}

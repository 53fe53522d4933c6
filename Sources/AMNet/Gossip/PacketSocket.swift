import AMBytes
import AMGossip
import AMSystem
import CCurl
import Glibc
import Synchronization

/// The UDP socket, with its own reader thread. It is not a NIO channel, because NIO closes a datagram socket
/// permanently after temporary errors, such as a brief network outage or a firewall that blocks a send.
final class PacketSocket: Sendable {
    private let descriptor: CInt
    private let isV6: Bool
    private let shared: GossipShared
    /// An eventfd that ends the thread.
    private let stopEvent: CInt
    private let thread = Mutex<SystemThread?>(nil)
    /// Whether the descriptor is open for sending.
    private let isOpen = Mutex(true)

    /// How many datagrams are read before the thread checks whether to end.
    private static let batch = 256
    /// The requested size of the receive buffer, in bytes. Source: memberlist net_transport.go setUDPRecvBuf.
    private static let receiveBuffer: CInt = 2 << 20

    /// Takes ownership of a bound socket.
    init(_ descriptor: CInt, isV6: Bool, _ shared: GossipShared) {
        self.descriptor = descriptor
        self.isV6 = isV6
        self.shared = shared
        stopEvent = eventfd(0, CInt(EFD_CLOEXEC))
        var size = Self.receiveBuffer
        // The system may reduce the size to its limit.
        _ = setsockopt(
            descriptor, SOL_SOCKET, SO_RCVBUF, &size, socklen_t(MemoryLayout<CInt>.size))
    }

    deinit {
        _ = Glibc.close(stopEvent)
        if isOpen.withLock({ $0 }) { _ = Glibc.close(descriptor) }
    }

    /// Sends a datagram without waiting for its delivery.
    func send(_ bytes: [UInt8], to endpoint: Endpoint) {
        guard let name = SocketName(endpoint, isV6: isV6) else {
            shared.tally.add(\.datagramsUnsent)
            return
        }
        let code: CInt = isOpen.withLock { isOpen in
            guard isOpen else { return 0 }
            return name.send(bytes, over: descriptor) ? 0 : errno
        }
        guard code != 0 else { return }
        shared.tally.add(\.datagramsUnsent)
        let text = SystemError.text(code)
        shared.notice("send \(code)", "cannot send to \(endpoint): sendto: \(text)")
    }

    /// Starts the reading thread.
    func start() {
        let made = SystemThread { [self] in read() }
        thread.withLock { $0 = made }
    }

    func stop() {
        var one: UInt64 = 1
        _ = write(stopEvent, &one, 8)
        let ending = thread.withLock { thread in
            defer { thread = nil }
            return thread
        }
        ending?.join()
        isOpen.withLock { isOpen in
            if isOpen { _ = Glibc.close(descriptor) }
            isOpen = false
        }
    }

    private func read() {
        am_thread_name("gossip-packets")
        SystemThread.blockSignals()
        let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: GossipLimits.datagram, alignment: 16)
        defer { buffer.deallocate() }
        while true {
            var wanted = [
                pollfd(fd: stopEvent, events: Int16(POLLIN), revents: 0),
                pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0),
            ]
            _ = poll(&wanted, 2, -1)
            if wanted[0].revents != 0 { return }
            if wanted[1].revents != 0 && !readBatch(buffer) { pause() }
        }
    }

    /// Reads the datagrams that have arrived. Returns false after an error, which may be temporary.
    private func readBatch(_ buffer: UnsafeMutableRawBufferPointer) -> Bool {
        for _ in 0..<Self.batch {
            var sender = SocketName()
            let count = sender.receive(from: descriptor, into: buffer)
            if count < 0 {
                let code = errno
                if code == EAGAIN || code == EWOULDBLOCK { return true }
                // ECONNREFUSED is only the ICMP error for an earlier datagram.
                if code == EINTR || code == ECONNREFUSED { continue }
                let text = SystemError.text(code)
                shared.notice("receive \(code)", "cannot receive packets: recvfrom: \(text)")
                return false
            }
            guard count > 0, let endpoint = sender.endpoint else { continue }
            shared.deliver(Array(UnsafeRawBufferPointer(rebasing: buffer[..<count])), from: endpoint)
        }
        return true
    }

    /// Waits a tenth of a second, or until the thread must end.
    private func pause() {
        var wanted = pollfd(fd: stopEvent, events: Int16(POLLIN), revents: 0)
        _ = poll(&wanted, 1, 100)
    }
}

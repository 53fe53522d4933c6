import AMBytes
import AMGossip
import AMSystem
import NIOCore
import NIOPosix
import Synchronization

/// What all parts of a gossip transport share, on any thread.
final class GossipShared: Sendable {
    /// Wraps the callback in a struct. If a closure is stored directly in a `Mutex`, Swift 6.3 wraps it in
    /// further closures (thunks) at each access. After many accesses, calling it overflows the stack.
    private struct Receiver {
        let deliver: GossipTransport.Deliver
    }

    private struct Admission {
        var rejection: String?
        var check: (@Sendable () -> Void)?
    }

    let settings: GossipTransportSettings
    let tally = GossipTally()
    /// Threads that compress and decompress, so that the threads with sockets do not have to.
    let coders = NIOThreadPool(numberOfThreads: 2)
    /// Limits the bytes that all streams buffer.
    let memory: MemoryBudget
    private let backlog: Backlog
    private let receiver = Mutex<Receiver?>(nil)
    private let lastNotices = Mutex<[String: UInt64]>([:])
    private let admission = Mutex(Admission())

    init(_ settings: GossipTransportSettings) {
        self.settings = settings
        memory = MemoryBudget(limit: settings.limits.streamBytes)
        backlog = Backlog(
            count: settings.limits.waitingPackets, bytes: settings.limits.waitingPacketBytes)
    }

    /// Passes events to `deliver` from now on.
    func open(_ deliver: @escaping GossipTransport.Deliver) {
        receiver.withLock { $0 = Receiver(deliver: deliver) }
    }

    /// Discards events from now on.
    func close() { receiver.withLock { $0 = nil } }

    func deliver(_ event: GossipEvent) { receiver.withLock { $0 }?.deliver(event) }

    /// Why all peers are rejected, or nil if they are admitted.
    var rejection: String? { admission.withLock { $0.rejection } }

    func setRejection(_ reason: String?) { admission.withLock { $0.rejection = reason } }

    func beforeAdmitting(_ check: @escaping @Sendable () -> Void) { admission.withLock { $0.check = check } }

    /// Returns whether a connection or a packet from this address may be read, and reports it if not.
    func admits(_ sender: @autoclosure () -> String) -> Bool {
        admission.withLock { $0 }.check?()
        guard let reason = rejection else { return true }
        notice("rejected", everySeconds: 60, "rejected gossip from \(sender()), because \(reason)")
        return false
    }

    /// Delivers a packet, or drops it if peers are rejected or too many earlier packets are not handled yet.
    func deliver(_ packet: [UInt8], from endpoint: Endpoint) {
        guard admits(endpoint.description) else { return }
        guard backlog.admit(packet.count) else {
            tally.add(\.packetsDropped)
            return notice(
                "flood", "dropping gossip packets because they arrive faster than they can be processed")
        }
        deliver(.datagram(from: endpoint, packet))
    }

    /// Records that the receiver has handled the `count` oldest packets.
    func took(_ count: Int) { backlog.take(count) }

    /// Reports something to the operator, at most once in `everySeconds` for each kind.
    func notice(
        _ kind: String, isWarning: Bool = true, everySeconds: UInt64 = 10, _ text: @autoclosure () -> String
    ) {
        let now = SystemClock.uptime()
        let isDue = lastNotices.withLock { lastNotices in
            if let last = lastNotices[kind], now < last + everySeconds * 1_000_000_000 { return false }
            lastNotices[kind] = now
            return true
        }
        if isDue { settings.notice(GossipTransportNotice(isWarning: isWarning, text: text())) }
    }
}

/// A limit on the total memory that several buffers use.
final class MemoryBudget: Sendable {
    private let held = Mutex(0)
    private let limit: Int

    init(limit: Int) { self.limit = limit }

    /// Reserves bytes. Returns false if that would exceed the limit.
    func take(_ count: Int) -> Bool {
        held.withLock { held in
            guard held + count <= limit else { return false }
            held += count
            return true
        }
    }

    /// Adds bytes that are in use already, beyond the limit if necessary.
    func addUnchecked(_ count: Int) { held.withLock { $0 += count } }

    /// Releases bytes.
    func giveBack(_ count: Int) { held.withLock { $0 -= count } }
}

/// Limits the packets that are delivered but not handled yet.
final class Backlog: Sendable {
    private struct State {
        /// The sizes, the oldest first, beginning at index `first`.
        var sizes: [Int] = []
        var first = 0
        var bytes = 0
    }

    private let state = Mutex(State())
    private let count: Int
    private let bytes: Int

    init(count: Int, bytes: Int) {
        self.count = count
        self.bytes = bytes
    }

    /// Adds a packet. Returns false if that would exceed a limit.
    func admit(_ size: Int) -> Bool {
        state.withLock { state in
            guard state.sizes.count - state.first < count, state.bytes + size <= bytes else { return false }
            state.sizes.append(size)
            state.bytes += size
            return true
        }
    }

    /// Removes the oldest packets.
    func take(_ taken: Int) {
        state.withLock { state in
            for _ in 0..<min(taken, state.sizes.count - state.first) {
                state.bytes -= state.sizes[state.first]
                state.first += 1
            }
            if state.first * 2 >= state.sizes.count {
                state.sizes.removeFirst(state.first)
                state.first = 0
            }
        }
    }
}

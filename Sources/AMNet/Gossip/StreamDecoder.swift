import AMGossip
import NIOCore
import NIOPosix
import Synchronization

/// Buffers and decodes one incoming gossip message from a TCP connection. Confined to the connection's event
/// loop.
///
/// A compressed message is decoded on a *coder* thread (`GossipShared.coders`), because decompressing a
/// node's full state takes time. An uncompressed one is decoded directly, because switching threads would
/// cost more.
final class StreamDecoder {
    /// The result of decoding the bytes so far.
    enum Outcome {
        /// More bytes are needed.
        case more
        case message(StreamMessage)
        case unreadable(WireError)
    }

    /// The reader, used by the event loop or by one coder thread at a time.
    private final class LockedReader: Sendable {
        private let reader: Mutex<StreamReader>
        init(_ reader: StreamReader) { self.reader = Mutex(reader) }

        var isAtCompressedMessage: Bool { reader.withLock { $0.isAtCompressedMessage } }

        func add(_ bytes: [UInt8], decompresses: Bool) -> Result<StreamMessage?, WireError> {
            reader.withLock { reader in
                do throws(WireError) {
                    return .success(try reader.add(bytes, decompresses: decompresses))
                } catch {
                    return .failure(error)
                }
            }
        }
    }

    private let shared: GossipShared
    private let eventLoop: any EventLoop
    private let lockedReader: LockedReader
    private var pending: [UInt8] = []
    /// The bytes counted in the shared `MemoryBudget`.
    private var held = 0
    private var isBusy = false
    private var isOver = false
    /// Whether any byte was received.
    private(set) var hasBegun = false

    /// A message with a peer's full state lists the nodes of the cluster. This is the approximate memory of
    /// one such entry, in bytes.
    private static let nodeSize = 256

    init(_ shared: GossipShared, _ eventLoop: any EventLoop, _ reader: StreamReader) {
        self.shared = shared
        self.eventLoop = eventLoop
        lockedReader = LockedReader(reader)
    }

    deinit { shared.memory.giveBack(held) }

    /// Stops decoding. The memory is released at once, or when the coder has finished.
    func end() {
        isOver = true
        pending = []
        guard !isBusy else { return }
        shared.memory.giveBack(held)
        held = 0
    }

    /// Whether bytes wait for `work` or are being decoded.
    var isWorking: Bool { isBusy || !pending.isEmpty }

    /// Adds received bytes. Returns false if the memory budget is exhausted.
    func add(_ buffer: ByteBuffer) -> Bool {
        guard !isOver, buffer.readableBytes > 0 else { return true }
        hasBegun = true
        guard shared.memory.take(buffer.readableBytes) else {
            isOver = true
            return false
        }
        held += buffer.readableBytes
        pending.append(contentsOf: buffer.readableBytesView)
        return true
    }

    /// Decodes the waiting bytes, and calls `then` once on the event loop. For an uncompressed message, that
    /// happens before this method returns. Does nothing if no bytes wait or decoding is already in progress.
    func work(then: @escaping (Outcome) -> Void) {
        guard !isBusy, !isOver, !pending.isEmpty else { return }
        let plain = lockedReader.add(exchange(&pending, with: []), decompresses: false)
        guard case .success(nil) = plain, lockedReader.isAtCompressedMessage else {
            return decoded(plain, then)
        }
        isBusy = true
        let lockedReader = lockedReader
        let bound = NIOLoopBound((decoder: self, then: then), eventLoop: eventLoop)
        shared.coders.submit { _ in
            let result = lockedReader.add([], decompresses: true)
            bound.eventLoop.execute { bound.value.decoder.decoded(result, bound.value.then) }
        }
    }

    private func decoded(_ result: Result<StreamMessage?, WireError>, _ then: (Outcome) -> Void) {
        isBusy = false
        if isOver { return end() }
        switch result {
        case .success(nil): return then(.more)
        case .success(let message?):
            isOver = true
            // The raw bytes are freed now. Count the decoded message in the budget instead, until it is
            // handled.
            let size = Self.size(of: message)
            shared.memory.addUnchecked(size - held)
            held = size
            then(.message(message))
        case .failure(let error):
            isOver = true
            then(.unreadable(error))
        }
    }

    private static func size(of message: StreamMessage) -> Int {
        switch message {
        case .user(let bytes): bytes.count
        case .pushPull(let exchange): exchange.userState.count + exchange.nodes.count * nodeSize
        case .error(let text): text.utf8.count
        case .ping, .ack: nodeSize
        }
    }
}

import Glibc
import Synchronization

/// An HTTP/2 server that answers its first requests with `200` and then stops responding. It writes its
/// frames into `openssl s_server`.
final class HTTP2LoopbackServer: Sendable {
    let port: UInt16
    private let server: OpenSSLServer
    /// The stream of each request.
    private let streams = Mutex<[[UInt8]]>([])

    /// `responseCount` is the number of requests that get a response.
    init?(_ identity: OpenSSLServer.Identity, responseCount: Int) {
        guard let server = OpenSSLServer(identity, mode: "-alpn", ["h2"], isTalking: true) else { return nil }
        self.server = server
        port = server.port
        LoopbackServer.thread { [self] in serve(responseCount) }
    }

    /// The number of requests received.
    var requests: Int { streams.withLock { $0.count } }

    /// Responds to the newest request with `:status: 200` and the flag that ends the stream.
    func respond() { send([0, 0, 1, 1, 5] + streams.withLock { $0[$0.count - 1] } + [0x88]) }

    func stop() { server.stop() }

    private func serve(_ responseCount: Int) {
        var bytes = Bytes(server.output)
        // Skips what openssl prints about the handshake.
        guard bytes.skip(behind: Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)) else { return }
        send([0, 0, 0, 4, 0, 0, 0, 0, 0])
        while let head = bytes.take(9) {
            let length = Int(head[0]) << 16 | Int(head[1]) << 8 | Int(head[2])
            guard bytes.take(length) != nil else { return }
            switch head[3] {
            case 4 where head[4] & 1 == 0: send([0, 0, 0, 4, 1, 0, 0, 0, 0])
            case 1:
                streams.withLock { $0.append(Array(head[5...])) }
                if requests <= responseCount { respond() }
            default: break
            }
        }
    }

    private func send(_ bytes: [UInt8]) { _ = write(server.input, bytes, bytes.count) }

    /// Reads from a pipe.
    struct Bytes {
        private let descriptor: Int32
        private var pending: [UInt8] = []

        init(_ descriptor: Int32) { self.descriptor = descriptor }

        private mutating func fill() -> Bool {
            var chunk = [UInt8](repeating: 0, count: 4_096)
            let count = read(descriptor, &chunk, chunk.count)
            if count > 0 { pending += chunk[..<count] }
            return count > 0
        }

        mutating func take(_ count: Int) -> [UInt8]? {
            while pending.count < count {
                guard fill() else { return nil }
            }
            defer { pending.removeFirst(count) }
            return Array(pending[..<count])
        }

        mutating func skip(behind mark: [UInt8]) -> Bool {
            while true {
                if let range = pending.firstRange(of: mark) {
                    pending.removeFirst(range.upperBound)
                    return true
                }
                guard fill() else { return false }
            }
        }
    }
}

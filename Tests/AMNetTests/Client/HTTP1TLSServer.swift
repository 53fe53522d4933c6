import Glibc
import Synchronization

/// A TLS server for one connection at a time, which responds over HTTP/1.1 when the test says so.
final class HTTP1TLSServer: Sendable {
    let port: UInt16
    private let server: OpenSSLServer
    private let seen = Mutex<[String]>([])

    /// With `acceptsHTTP2`, it negotiates HTTP/2 if that is offered, but only to record the version.
    init?(_ identity: OpenSSLServer.Identity, acceptsHTTP2: Bool = false) {
        let protocols: String = acceptsHTTP2 ? "h2,http/1.1" : "http/1.1"
        guard let server = OpenSSLServer(identity, mode: "-alpn", [protocols], isTalking: true) else {
            return nil
        }
        self.server = server
        port = server.port
        LoopbackServer.thread { [self] in
            var bytes = HTTP2LoopbackServer.Bytes(server.output)
            while bytes.skip(behind: Array(" HTTP/".utf8)), let version = bytes.take(3) {
                seen.withLock { $0.append(String(decoding: version, as: UTF8.self)) }
            }
        }
    }

    /// `1.1` for each request, or `2.0` for the preface of HTTP/2.
    var versions: [String] { seen.withLock { $0 } }

    func respond(_ status: Int) {
        let bytes: [UInt8] = Array("HTTP/1.1 \(status) Status\r\nContent-Length: 0\r\n\r\n".utf8)
        _ = write(server.input, bytes, bytes.count)
    }

    func stop() { server.stop() }
}

import AMBytes
import AMHTTPClient
import AMMessages
import AMTesting
import Testing

@Suite(.exclusive) struct WebSocketHandshakeTests {
    /// The example of RFC 6455 §1.3.
    private static let accepted =
        "HTTP/1.1 101 Switching Protocols\r\nsec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n"

    /// Gives each response byte by byte. Returns the first hop, then the steps or the failure.
    private static func play(_ url: String, proxy: String = "", _ responses: [String]) -> [String] {
        var options = HTTPClientOptions()
        options.proxy = .url(proxy, noProxy: "near")
        options.proxyConnectHeaders = [HTTPHeaderSetting(name: "X-Team", values: [.inline("ops")])]
        var seen: [String] = []
        do throws(TransportFailure) {
            var handshake = try WebSocketHandshake(
                url, options, environment: [:], nonce: Array("the sample nonce".utf8))
            seen = ["\(handshake.firstHop.host):\(handshake.firstHop.port)"] + handshake.begin().map(summary)
            for byte in responses.joined().utf8 { seen += try handshake.take([byte]).map(summary) }
        } catch {
            seen.append(error.text)
        }
        return seen
    }

    private static func summary(_ step: WebSocketHandshake.Step) -> String {
        switch step {
        case .encrypt(let host, _): "TLS \(host)"
        case .send(let bytes) where bytes[0] < 6: Hex.encode(bytes)
        case .send(let bytes):
            String(decoding: bytes, as: UTF8.self).split(separator: "\r\n")
                .filter { line in ["GET", "CONNECT", "Proxy", "X-"].contains { line.hasPrefix($0) } }
                .joined(separator: ", ")
        case .open: "open"
        }
    }

    @Test(
        arguments: [
            ("ws://near:81", "http://proxy", [], ["near:81"]),
            ("wss://far/a?b", "", [], ["far:443", "TLS far"]),
            (
                "wss://far/a?b", "https://u:p@proxy", ["HTTP/1.0 200 OK\r\n\r\n"],
                [
                    "proxy:443", "TLS proxy",
                    "CONNECT far:443 HTTP/1.1, Proxy-Authorization: Basic dTpw, X-Team: ops",
                    "TLS far",
                ]
            ),
            (
                "ws://far", "socks5://u:p@proxy", ["\u{5}\u{2}", "\u{1}\0", "\u{5}\0\0\u{3}\u{1}x\0\0"],
                ["proxy:1080", "05020002", "0101750170", "05010003036661720050"]
            ),
        ] as [(String, String, [String], [String])])
    func `the way leads through the proxy`(url: String, proxy: String, responses: [String], steps: [String]) {
        let upgrade = "GET \(url.hasSuffix("?b") ? "/a?b" : "/") HTTP/1.1"
        #expect(Self.play(url, proxy: proxy, responses + [Self.accepted]) == steps + [upgrade, "open"])
    }

    @Test(arguments: [
        ("", "HTTP/1.1 403 Forbidden\r\n\r\n", "the WebSocket upgrade failed with status 403"),
        ("", "HTTP/1.1 101 x\r\n\r\n", "invalid Sec-WebSocket-Accept header in the upgrade response"),
        ("", "SSH-2.0\r\n\r\n", "malformed HTTP response"),
        ("http://proxy", "HTTP/1.1 407 x\r\n\r\n", "the proxy responded to CONNECT with status 407"),
        ("socks5://proxy", "\u{5}\u{2}", "the proxy rejected the credentials"),
        ("socks5://proxy", "\u{5}\0\u{5}\u{4}", "the proxy cannot connect (code 4)"),
        ("socks5://proxy", "HTTP", "the proxy does not speak SOCKS 5"),
        ("ftp://proxy", "", "unsupported proxy scheme \"ftp\""),
    ])
    func `a failure names its cause`(proxy: String, response: String, text: String) {
        #expect(Self.play("wss://far/secret", proxy: proxy, [response]).last == text)
    }

    @Test(arguments: ["https://far", "wss://", "wss://far:99999", "wss://far/\r\nX: y"])
    func `an address that is not valid is not quoted`(url: String) {
        #expect(Self.play(url, []) == ["invalid WebSocket URL"])
    }

    @Test func `frames may follow the head at once, and an endless head is refused`() throws {
        var handshake = try WebSocketHandshake(
            "ws://far", HTTPClientOptions(), environment: [:], nonce: Array("the sample nonce".utf8))
        _ = handshake.begin()
        var other = handshake
        #expect(try handshake.take(Array(Self.accepted.utf8) + [0x81]) == [.open([0x81])])
        #expect(throws: TransportFailure.self) {
            try other.take(repeatElement(0x41, count: WebSocketHandshake.maxHeadBytes))
        }
    }
}

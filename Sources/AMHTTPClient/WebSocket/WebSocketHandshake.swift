internal import AMBytes
package import AMMessages
import AMText

/// All that happens on a new connection until it carries WebSocket frames: the tunnel through a proxy, TLS
/// and the upgrade. It does no I/O.
/// Source: RFC 6455 §4.1, RFC 9110 §9.3.6, RFC 1928, RFC 1929.
package struct WebSocketHandshake: Sendable {
    package enum Step: Sendable, Equatable {
        /// Encrypt what follows. The certificate must be for this host.
        case encrypt(host: String, isProxy: Bool)
        case send([UInt8])
        /// The handshake is complete. The bytes were received after it, and are the start of the first frame.
        case open([UInt8])
    }

    private enum Awaited { case socksMethod, socksLogin, socksTunnel, tunnel, upgrade }

    /// The maximum size of the head of a response, in bytes.
    package static let maxHeadBytes = 65_536
    private static let acceptSuffix = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"

    private let target: TargetURL
    private let proxy: TargetURL?
    private let key: String
    private let connectRequest: [UInt8]
    private var awaited = Awaited.upgrade
    private var received: [UInt8] = []

    /// Prepares a handshake.
    /// - Parameters:
    ///   - url: With `ws` or `wss`. It may be secret, so no failure quotes it.
    ///   - environment: The environment variables, for `proxy_from_environment`.
    ///   - nonce: 16 random bytes.
    package init(
        _ url: String, _ options: HTTPClientOptions, environment: [String: String], nonce: [UInt8]
    ) throws(TransportFailure) {
        guard var target = try? TargetURL(parsing: url), ["ws", "wss"].contains(target.scheme),
            !target.host.isEmpty, target.port.isEmpty || UInt16(target.port) != nil
        else { throw TransportFailure(.setup, "invalid WebSocket URL") }
        if let obstacle = target.hostObstacle { throw TransportFailure(.setup, obstacle) }
        target.scheme = target.scheme == "wss" ? "https" : "http"
        self.target = target
        key = Base64.standard.encode(nonce)
        switch ProxyChoice(options.proxy, environment: environment).route(to: target) {
        case .direct: proxy = nil
        case .proxy(let way): proxy = way
        case .refused(let text): throw TransportFailure(.setup, text)
        }
        if let proxy, !["http", "https", "socks5", "socks5h"].contains(proxy.scheme) {
            throw TransportFailure(.setup, "unsupported proxy scheme \"\(proxy.scheme)\"")
        }
        connectRequest = try Self.connect(to: target, as: proxy?.user, options.proxyConnectHeaders)
    }

    /// Where to connect: the proxy, or the server itself.
    package var firstHop: (host: String, port: String) {
        guard let proxy else { return (target.host, target.effectivePort) }
        return (proxy.host, proxy.port.isEmpty && usesSOCKS ? "1080" : proxy.effectivePort)
    }

    package var usesTLS: Bool { target.scheme == "https" || proxy?.scheme == "https" }

    private var usesSOCKS: Bool { proxy?.scheme.hasPrefix("socks5") == true }

    /// Returns the first steps. Call it when the connection is established.
    package mutating func begin() -> [Step] {
        guard let proxy else { return upgrade() }
        awaited = usesSOCKS ? .socksMethod : .tunnel
        if usesSOCKS { return [.send(SOCKS.greeting(hasLogin: proxy.user != nil))] }
        return (proxy.scheme == "https" ? [.encrypt(host: proxy.host, isProxy: true)] : [])
            + [.send(connectRequest)]
    }

    /// Consumes received bytes and returns the next steps. Do not call it after `Step.open`.
    package mutating func take(_ bytes: some Sequence<UInt8>) throws(TransportFailure) -> [Step] {
        let searched = received.count
        received += bytes
        switch awaited {
        case .socksMethod, .socksLogin, .socksTunnel: return try continueSOCKS()
        case .tunnel:
            guard let head = try head(after: searched) else { return [] }
            guard head.status / 100 == 2 else {
                throw TransportFailure(
                    .connection, "the proxy responded to CONNECT with status \(head.status)")
            }
            return try tunnelIsOpen()
        case .upgrade:
            guard let head = try head(after: searched) else { return [] }
            guard head.status == 101 else {
                throw TransportFailure(.connection, "the WebSocket upgrade failed with status \(head.status)")
            }
            let accept = Base64.standard.encode(Digest.sha1(Array((key + Self.acceptSuffix).utf8)))
            guard head.value(of: "sec-websocket-accept") == accept else {
                throw TransportFailure(
                    .connection, "invalid Sec-WebSocket-Accept header in the upgrade response")
            }
            return [.open(received)]
        }
    }

    private mutating func continueSOCKS() throws(TransportFailure) -> [Step] {
        guard let code = try SOCKS.takeReply(from: &received, hasAddress: awaited == .socksTunnel) else {
            return []
        }
        switch (awaited, code) {
        case (.socksTunnel, 0): return try tunnelIsOpen()
        case (_, 0):
            awaited = .socksTunnel
            return [.send(try SOCKS.connect(to: target))]
        case (.socksMethod, SOCKS.withLogin):
            guard let user = proxy?.user else { break }
            awaited = .socksLogin
            return [.send(try SOCKS.login(user))]
        case (.socksTunnel, _): throw TransportFailure(.connection, "the proxy cannot connect (code \(code))")
        default: break
        }
        throw TransportFailure(.connection, "the proxy rejected the credentials")
    }

    private mutating func tunnelIsOpen() throws(TransportFailure) -> [Step] {
        // The server has not been sent anything yet, so no bytes should follow the proxy's response. Reject
        // any that do. Otherwise they could be mistaken for data that the server sent over TLS.
        guard received.isEmpty else {
            throw TransportFailure(.connection, "unexpected data from the proxy")
        }
        return upgrade()
    }

    private mutating func upgrade() -> [Step] {
        awaited = .upgrade
        let path = (target.path.isEmpty ? "/" : target.path) + (target.query.map { "?\($0)" } ?? "")
        let request = Self.request([
            "GET \(path) HTTP/1.1", "Host: \(target.hostHeader)", "Upgrade: websocket", "Connection: Upgrade",
            "Sec-WebSocket-Key: \(key)", "Sec-WebSocket-Version: 13",
        ])
        return (target.scheme == "https" ? [.encrypt(host: target.host, isProxy: false)] : [])
            + [.send(request)]
    }

    private static func connect(
        to target: TargetURL, as user: GoURL.User?, _ headers: [HTTPHeaderSetting]
    ) throws(TransportFailure) -> [UInt8] {
        let authority = "\(target.bracketedHost):\(target.effectivePort)"
        var lines = ["CONNECT \(authority) HTTP/1.1", "Host: \(authority)"]
        if let user {
            lines.append("Proxy-Authorization: " + RequestLines.basic(user.name, user.password ?? ""))
        }
        do throws(RequestLines.Invalid) {
            for header in headers {
                for case .inline(let value) in header.values {
                    lines.append(try RequestLines.line(header.name, value))
                }
            }
        } catch {
            throw TransportFailure(.setup, error.text)
        }
        return request(lines)
    }

    private static func request(_ lines: [String]) -> [UInt8] {
        let agent = "User-Agent: " + RequestLines.defaultUserAgent
        let hasAgent = lines.contains { $0.lowercased().hasPrefix("user-agent:") }
        return Array(((lines + (hasAgent ? [] : [agent])).joined(separator: "\r\n") + "\r\n\r\n").utf8)
    }

    /// Consumes the head of a response, or returns nil if it is incomplete.
    /// - Parameter searched: The number of bytes that were already searched for the end of the head.
    private mutating func head(after searched: Int) throws(TransportFailure) -> Head? {
        let range = received.prefix(Self.maxHeadBytes).dropFirst(max(0, searched - 3))
        guard let end = range.firstRange(of: [0x0D, 0x0A, 0x0D, 0x0A]) else {
            if received.count < Self.maxHeadBytes { return nil }
            throw TransportFailure(.connection, "the head of the response exceeds \(Self.maxHeadBytes) bytes")
        }
        defer { received.removeFirst(end.upperBound) }
        let lines = received[..<end.lowerBound].split { $0 == 0x0D || $0 == 0x0A }
            .map { String(decoding: $0, as: UTF8.self) }
        let fields = lines.first?.split(separator: " ") ?? []
        guard fields.count > 1, fields[0].hasPrefix("HTTP/1."), let status = Int(fields[1]) else {
            throw TransportFailure(.connection, "malformed HTTP response")
        }
        return Head(status: status, fields: lines.dropFirst())
    }

    private struct Head {
        var status: Int
        var fields: ArraySlice<String>

        /// Returns the value of a field. `name` must be in lower case.
        func value(of name: String) -> String? {
            fields.first { $0.lowercased().hasPrefix(name + ":") }?.dropFirst(name.count + 1)
                .filter { !$0.isWhitespace }
        }
    }
}

import AMBytes
import AMMessages
import AMSystem
import AMText
import NIOCore
import NIOSSL
import NIOTLS

/// One connection to a `WireService`. As a proxy, it forwards nothing, and responds in place of the target.
///
/// The transcript has the client's lines, with encoded logins, forms and assertions decoded, and lines about TLS.
final class WireSession: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    enum Kind: Sendable { case http, smtp, smtps }

    var transcript: WireService.Transcript = []
    private let kind: Kind
    private let received: ConditionLock<WireService.Received>
    private var unread: String = ""
    /// The status of the last SMTP reply.
    private var status: Substring = ""

    init(_ kind: Kind, _ received: ConditionLock<WireService.Received>) {
        (self.kind, self.received) = (kind, received)
    }

    func channelActive(context: ChannelHandlerContext) { if kind == .smtp { send("220 ready", context) } }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard case .handshakeCompleted? = event as? TLSUserEvent else { return }
        let pipeline = context.pipeline.syncOperations
        if let version = try? pipeline.nioSSL_tlsVersion() { transcript.append("TLS version: \(version)") }
        // The handshake fails with any certificate but `client.pem`.
        if (try? pipeline.nioSSL_peerCertificate()) != nil { transcript.append("TLS client certificate") }
        if kind == .smtps { send("220 ready", context) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        unread += String(buffer: unwrapInboundIn(data))
        guard let reply = kind == .http ? takeRequest() : takeCommand() else { return }
        status = reply.prefix(3)
        send(reply, context)
    }

    private func send(_ text: String, _ context: ChannelHandlerContext) {
        context.writeAndFlush(wrapOutboundOut(ByteBuffer(string: text + "\r\n")), promise: nil)
    }

    private static func decoded(_ text: some StringProtocol, _ encoding: Base64 = .standard) -> String {
        (try? encoding.decode(String(text))).map { String(decoding: $0, as: UTF8.self) } ?? String(text)
    }

    // MARK: HTTP

    /// Returns the response without its last line ending, or nil if the request is incomplete.
    private func takeRequest() -> String? {
        guard let gap = unread.firstRange(of: "\r\n\r\n") else { return nil }
        let head: [String] = unread[..<gap.lowerBound].split(separator: "\r\n").map { String($0) }
        let body: String = String(unread[gap.upperBound...])
        let length: Int? = head.first { $0.hasPrefix("Content-Length: ") }.flatMap {
            Int($0.filter(\.isNumber))
        }
        guard body.utf8.count >= length ?? 0 else { return nil }
        unread = ""
        let basic: String = "Authorization: Basic "
        let lines: [String] = head.map {
            $0.hasPrefix(basic) ? basic + Self.decoded($0.dropFirst(basic.count)) : $0
        }
        if head[0].hasPrefix("CONNECT ") {
            transcript += lines.map { "proxy: " + $0 }
            return "HTTP/1.1 200 OK\r\n"
        }
        transcript += lines
        if head[0].contains("/moved ") { return Self.response("307 Moved\r\nLocation: /hook") }
        guard head[0].contains("/token ") else {
            received.change { $0.notifications.append(transcript + [body]) }
            return Self.response("200 OK")
        }
        received.change { $0.tokenRequests.append(transcript + Self.form(body)) }
        return Self.response("200 OK", #"{"access_token":"issued"}"#)
    }

    /// Each request needs a new connection, so that its transcript is complete.
    private static func response(_ status: String, _ json: String = "{}") -> String {
        "HTTP/1.1 \(status)\r\nConnection: close\r\nContent-Type: application/json\r\n"
            + "Content-Length: \(json.utf8.count + 2)\r\n\r\n\(json)"
    }

    /// A line for each parameter, and for each member of an assertion.
    private static func form(_ body: String) -> [String] {
        URLQuery.parse(body).parameters.flatMap { name, value -> [String] in
            guard name == "assertion" else { return ["\(name)=\(value)"] }
            return value.split(separator: ".").prefix(2).flatMap { part in
                decoded(part, .unpaddedURL).dropFirst().dropLast().split(separator: ",").map { String($0) }
            }
        }
    }

    // MARK: SMTP

    /// Returns the reply, or nil if the command or message is incomplete.
    private func takeCommand() -> String? {
        guard unread.hasSuffix(status == "354" ? "\r\n.\r\n" : "\r\n") else { return nil }
        let line: String = String(unread.dropLast())
        unread = ""
        if status == "354" {
            received.change { $0.notifications.append(transcript + [line]) }
            return "250 queued"
        }
        if line == "AUTH CRAM-MD5" { return "334 " + Base64.standard.encode(Array("challenge".utf8)) }
        if status == "334" || line.hasPrefix("AUTH ") {
            transcript.append("login: " + Self.decoded(line.split(separator: " ").last ?? ""))
            return "235 accepted"
        }
        transcript.append(line)
        switch line.prefix(4) {
        case "EHLO": return "250-mail\r\n250-STARTTLS\r\n250 AUTH CRAM-MD5 PLAIN XOAUTH2"
        case "STAR": return "220 ready"
        case "DATA": return "354 continue"
        case "QUIT": return "221 closing"
        default: return "250 accepted"
        }
    }
}

/// Begins TLS when the client does: at once, after `CONNECT` or after `STARTTLS`. Records what the client offers.
final class TLSOnDemand: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let tls: NIOSSLContext
    private let session: WireSession
    private var hello: ByteBuffer = ByteBuffer()
    private var hasBegun: Bool = false

    init(_ tls: NIOSSLContext, _ session: WireSession) { (self.tls, self.session) = (tls, session) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes: ByteBuffer = unwrapInboundIn(data)
        let isHandshake: Bool = hello.readableBytes > 0 || bytes.readableBytesView.first == 0x16
        guard isHandshake, !hasBegun else { return context.fireChannelRead(data) }
        hello.writeImmutableBuffer(bytes)
        guard let record = hello.getLengthPrefixedSlice(at: 3, as: UInt16.self) else { return }
        hasBegun = true
        session.transcript += Self.offers(in: record)
        do {
            try context.pipeline.syncOperations.addHandler(
                NIOSSLServerHandler(context: tls), position: .after(self))
            context.fireChannelRead(wrapInboundOut(hello))
        } catch {
            context.fireErrorCaught(error)
        }
    }

    /// Source: RFC 8446 §4.1.2, §4.2.
    private static func offers(in record: ByteBuffer) -> [String] {
        var rest: ByteBuffer = record
        // Skip the header, version, random bytes, session ID, cipher suites and compression methods.
        _ = rest.readSlice(length: 38)
        _ = rest.readLengthPrefixedSlice(as: UInt8.self)
        _ = rest.readLengthPrefixedSlice(as: UInt16.self)
        _ = rest.readLengthPrefixedSlice(as: UInt8.self)
        var extensions: ByteBuffer = rest.readLengthPrefixedSlice(as: UInt16.self) ?? ByteBuffer()
        var values: [UInt16: [UInt8]] = [:]
        while let type = extensions.readInteger(as: UInt16.self),
            let value = extensions.readLengthPrefixedSlice(as: UInt16.self)
        {
            values[type] = Array(value.readableBytesView)
        }
        let (name, protocols, versions) = (values[0] ?? [], values[16] ?? [], values[43] ?? [])
        return [
            "TLS server name: " + String(decoding: name.dropFirst(5), as: UTF8.self),
            "TLS offers HTTP/2: \(protocols.contains(Array("h2".utf8)))",
            "TLS offers only 1.3: \(versions == [2, 3, 4])",
        ]
    }
}

import NIOCore

/// Makes the server's HTTP/2 settings apply to the client's first request.
///
/// swift-nio-http2 applies the configured header size limit only after the client has acknowledged the
/// settings. Until then, it closes the connection if the headers exceed 16 KiB. But clients send their first
/// request before they acknowledge, and their cookies can be larger than that.
///
/// So this handler inserts an acknowledgement right after the client's preface, and drops the real one. Keep
/// every setting at least as generous as swift-nio-http2's default. A stricter one would be enforced before
/// the client knows about it.
/// Source: RFC 9113 §3.4, §4.1, §6.5.
final class EarlySettingsAck: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    /// The whole frame: no payload, type SETTINGS, flag ACK, stream 0.
    private static let ack: [UInt8] = [0, 0, 0, 4, 1, 0, 0, 0, 0]

    /// The bytes left until the next frame header. Initially the length of the preface `PRI * HTTP/2.0…`.
    private var skipped = 24
    private var header: [UInt8] = []
    private var frames = 0
    private var isDone = false

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isDone else { return context.fireChannelRead(data) }
        var bytes = unwrapInboundIn(data)
        var out = ByteBuffer()
        while !isDone, bytes.readableBytes > 0 {
            if skipped > 0, let part = bytes.readSlice(length: min(skipped, bytes.readableBytes)) {
                skipped -= part.readableBytes
                out.writeImmutableBuffer(part)
            } else if let byte = bytes.readInteger(as: UInt8.self) {
                header.append(byte)
                if header.count == Self.ack.count { passHeader(to: &out) }
            }
        }
        out.writeBuffer(&bytes)
        context.fireChannelRead(wrapInboundOut(out))
    }

    private func passHeader(to out: inout ByteBuffer) {
        defer { header.removeAll(keepingCapacity: true) }
        frames += 1
        // Insert the acknowledgement after the first frame, which must be the client's own SETTINGS.
        if frames == 2 { out.writeBytes(Self.ack) }
        isDone = frames > 1 && header[..<4] == Self.ack[..<4] && header[4] & 1 == 1
        if isDone { return }
        out.writeBytes(header)
        skipped = Int(header[0]) << 16 | Int(header[1]) << 8 | Int(header[2])
    }
}

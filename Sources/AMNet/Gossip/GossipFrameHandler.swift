import AMBytes
import AMGossip
import NIOCore

/// Reads the frames at the beginning of a connection of the TLS transport. It delivers packets, and passes on
/// everything after the frame that begins a stream.
/// Source: cluster/tls_connection.go read; cluster/tls_transport.go handle.
final class GossipFrameHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let shared: GossipShared
    private let onFrame: (_ isStream: Bool) -> Void
    /// Nil once a stream has begun or the connection is closed.
    private var reader: GossipFrameReader? = GossipFrameReader()
    private var isBroken = false

    /// `onFrame` is called for each packet and at the beginning of a stream.
    init(_ shared: GossipShared, onFrame: @escaping (_ isStream: Bool) -> Void) {
        self.shared = shared
        self.onFrame = onFrame
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if isBroken { return }
        guard var reader else { return context.fireChannelRead(data) }
        self.reader = nil
        reader.add(unwrapInboundIn(data).readableBytesView)
        do throws(GossipFrameError) {
            while let frame = try reader.next() {
                switch frame {
                case .packet(let from, let packet): deliver(packet, from, context)
                case .stream:
                    shared.tally.add(\.streamsReceived)
                    onFrame(true)
                    let rest = reader.rest
                    if !rest.isEmpty { context.fireChannelRead(wrapInboundOut(ByteBuffer(bytes: rest))) }
                    return
                }
            }
            self.reader = reader
        } catch {
            isBroken = true
            shared.tally.add(\.readErrors)
            shared.notice("frame", "a connection of the gossip brought no frame: \(error)")
            context.close(promise: nil)
        }
    }

    private func deliver(_ packet: [UInt8], _ from: String, _ context: ChannelHandlerContext) {
        onFrame(false)
        shared.tally.add(\.packetBytesReceived, packet.count)
        guard let sender = Self.sender(from, context.remoteAddress) else { return }
        shared.deliver(packet, from: sender)
    }

    /// The address that the sender listens on. A sender that listens on all addresses states only its port.
    static func sender(_ text: String, _ remote: NIOCore.SocketAddress?) -> Endpoint? {
        let peer = remote.flatMap(Endpoint.init)
        guard let stated = Endpoint(literal: text) else { return peer }
        guard stated.address.isUnspecified, let peer else { return stated }
        return Endpoint(peer.address, stated.port)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        if reader != nil { context.read() } else { context.fireChannelReadComplete() }
    }

    func channelInactive(context: ChannelHandlerContext) {
        if reader != nil { shared.tally.add(\.readErrors) }
        reader = nil
        context.fireChannelInactive()
    }
}

import AMBytes

/// Reads the only message in one direction of a stream, from pieces of any size. A stream has no frames: the
/// message itself defines where it ends, and later bytes are ignored.
/// Source: memberlist net.go readStream, readRemoteState, readUserMsg.
package struct StreamReader: Sendable {
    /// What the reader expects next.
    private enum Stage {
        case label
        case type
        case packed
        case body(MessageType)
        case user(count: Int)
        case nodes
        case userState
        case done
    }

    /// The header of a push/pull, and the nodes read so far.
    private struct Header {
        var isJoin = false
        var nodeCount = 0
        var stateCount = 0
        var nodes: [ListedNode] = []
    }

    private var stage: Stage
    private let label: [UInt8]
    private var bytes: [UInt8] = []
    private var at = 0
    /// Whether no more bytes can follow, because they come from a compressed message.
    private var isInputComplete = false
    private var header = Header()

    /// A reader for the side that accepts a connection, where the label comes first.
    package static func accepting(label: [UInt8]) -> StreamReader { StreamReader(.label, label) }

    /// A reader for the response on a stream that this side opened.
    package static func dialling() -> StreamReader { StreamReader(.type, []) }

    private init(_ stage: Stage, _ label: [UInt8]) {
        self.stage = stage
        self.label = label
    }

    /// Whether a message has been read only in part.
    package var isWithinMessage: Bool {
        if case .done = stage { return false }
        return !bytes.isEmpty
    }

    /// Whether the next step is to decompress the message.
    package var isAtCompressedMessage: Bool { if case .packed = stage { true } else { false } }

    /// Adds the next bytes. A message may have up to `GossipLimits.stream` bytes.
    /// - Parameter decompresses: If false, reading pauses at a compressed message, until a call with true.
    /// - Returns: The message, once it is complete.
    /// - Throws: `WireError`; the reader cannot be used after that.
    package mutating func add(_ piece: some Collection<UInt8>, decompresses: Bool = true) throws(WireError)
        -> StreamMessage?
    {
        if case .done = stage { return nil }
        guard piece.count <= GossipLimits.stream - bytes.count else { throw .tooLong }
        bytes.append(contentsOf: piece)
        while at < bytes.count || isStageWithoutBytes {
            if isAtCompressedMessage, !decompresses { return nil }
            switch try step() {
            case .again: continue
            case .more:
                if isInputComplete { throw .truncated }
                return nil
            case .message(let message):
                stage = .done
                bytes = []
                return message
            }
        }
        if isInputComplete { throw .truncated }
        return nil
    }

    private enum Step {
        case again, more
        case message(StreamMessage)
    }

    /// Whether the stage can end without another byte.
    private var isStageWithoutBytes: Bool {
        switch stage {
        case .user(count: 0): true
        case .nodes: header.nodes.count == header.nodeCount
        case .userState: header.stateCount == 0
        default: false
        }
    }

    private mutating func step() throws(WireError) -> Step {
        switch stage {
        case .label: return try readLabel()
        case .type: return try readType()
        case .packed: return try readPacked()
        case .body(let type): return try readBody(type)
        case .user(let count):
            guard bytes.count - at >= count else { return .more }
            return .message(.user(Array(bytes[at..<at + count])))
        case .nodes: return try readNodes()
        case .userState:
            let count = header.stateCount
            guard bytes.count - at >= count else { return .more }
            let state = Array(bytes[at..<at + count])
            return .message(
                .pushPull(PushPull(isJoin: header.isJoin, nodes: header.nodes, userState: state)))
        case .done: return .more
        }
    }

    private mutating func readLabel() throws(WireError) -> Step {
        if bytes[at] == MessageType.label.rawValue {
            guard bytes.count - at >= 2 else { return .more }
            let count = Int(bytes[at + 1])
            guard count > 0 else { throw .badLabel }
            guard bytes.count - at >= 2 + count else { return .more }
            guard bytes[at + 2..<at + 2 + count].elementsEqual(label) else { throw .otherLabel }
            at += 2 + count
        } else if !label.isEmpty {
            throw .otherLabel
        }
        stage = .type
        return .again
    }

    private mutating func readType() throws(WireError) -> Step {
        let first = bytes[at]
        at += 1
        switch MessageType(rawValue: first) {
        case .compress where !isInputComplete: stage = .packed
        case .encrypt: throw .encrypted
        case .some(let type)
        where [.ping, .ack, .user, .pushPull, .error].contains(type): stage = .body(type)
        default: throw .unknownType(first)
        }
        return .again
    }

    private mutating func readPacked() throws(WireError) -> Step {
        var reader = MessagePackReader(bytes[at...])
        do throws(WireError) {
            let plain = try Packet.unpack(&reader, limit: GossipLimits.stream)
            guard !plain.isEmpty else { throw .empty }
            bytes = plain
        } catch {
            return try moreOrThrow(error)
        }
        at = 0
        isInputComplete = true
        stage = .type
        return .again
    }

    /// Returns `.more` if the error only means that the bytes so far end within a MessagePack map, which is
    /// then parsed again with the next piece. Throws any other error.
    private func moreOrThrow(_ error: WireError) throws(WireError) -> Step {
        if case .malformed(let inner) = error, inner.reason == .truncated, !isInputComplete { return .more }
        throw error
    }

    private mutating func readBody(_ type: MessageType) throws(WireError) -> Step {
        var reader = MessagePackReader(bytes[at...])
        do throws(MessagePackError) {
            switch type {
            case .ping: return .message(.ping(try Ping(&reader)))
            case .ack: return .message(.ack(try Ack(&reader)))
            case .error: return .message(.error(try Self.errorText(&reader)))
            case .user: stage = .user(count: try Self.userCount(&reader))
            default:
                header = try Self.header(&reader)
                stage = .nodes
            }
        } catch {
            return try moreOrThrow(.malformed(error))
        }
        at = reader.offset
        return .again
    }

    private mutating func readNodes() throws(WireError) -> Step {
        var reader = MessagePackReader(bytes[at...])
        do throws(MessagePackError) {
            while header.nodes.count < header.nodeCount {
                header.nodes.append(try ListedNode(&reader))
                at = reader.offset
            }
        } catch {
            return try moreOrThrow(.malformed(error))
        }
        stage = .userState
        return .again
    }

    private static func errorText(_ reader: inout MessagePackReader) throws(MessagePackError) -> String {
        var text = ""
        try reader.fields { (field, reader) throws(MessagePackError) in
            guard field == .error else { return false }
            text = String(decoding: try reader.raw(limit: GossipLimits.datagram) ?? [], as: UTF8.self)
            return true
        }
        return text
    }

    private static func userCount(_ reader: inout MessagePackReader) throws(MessagePackError) -> Int {
        var count = 0
        try reader.fields { (field, reader) throws(MessagePackError) in
            guard field == .userMsgLen else { return false }
            count = try reader.length(GossipLimits.userMessage)
            return true
        }
        return count
    }

    private static func header(_ reader: inout MessagePackReader) throws(MessagePackError) -> Header {
        var head = Header()
        try reader.fields { (field, reader) throws(MessagePackError) in
            switch field {
            case .join: head.isJoin = try reader.bool()
            case .nodes: head.nodeCount = try reader.length(GossipLimits.listedNodes)
            case .userStateLen: head.stateCount = try reader.length(GossipLimits.userState)
            default: return false
            }
            return true
        }
        return head
    }
}

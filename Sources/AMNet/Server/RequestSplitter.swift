import NIOCore

/// Cuts the bytes of a connection into pieces for the HTTP parser. Header sections are first normalised by a
/// `HeadRewriter`, but bodies must stay unchanged. So no piece may reach beyond the end of its request.
///
/// Only the parser decides where a request ends: it gets one piece after the other, and its results are
/// reported through `headWasParsed` and `requestHasEnded`.
struct RequestSplitter {
    private enum State {
        case head
        /// The parser has the header section.
        case afterHead
        /// In a body of which this many bytes are left.
        case body(Int)
        case chunks
        /// After invalid input. Nothing more is passed to the parser.
        case lost
    }

    private let headLimit: Int
    private var state = State.head
    private var rewriter = HeadRewriter()

    init(headLimit: Int) { self.headLimit = headLimit }

    /// Whether the current request must be the last one of its connection.
    var isLastRequest: Bool { rewriter.isAmbiguous }

    /// Consumes and returns the next piece for the parser, or nil if more bytes are needed.
    mutating func next(from bytes: inout ByteBuffer) throws(ServerErrorResponse) -> ByteBuffer? {
        guard bytes.readableBytes > 0 else { return nil }
        switch exchange(&state, with: .lost) {
        case .head:
            let head = try rewriter.read(from: &bytes, limit: headLimit)
            state = head == nil ? .head : .afterHead
            return head
        case .afterHead, .body(0):
            throw .badRequest("malformed request")
        case .body(let left):
            let count = min(left, bytes.readableBytes)
            state = .body(left - count)
            return bytes.readSlice(length: count)
        case .chunks:
            state = .chunks
            return bytes.readSlice(length: Self.possibleEnd(ofChunks: bytes.readableBytesView))
        case .lost:
            return nil
        }
    }

    /// Returns the number of bytes up to the next point at which a chunked body could end. Such a body ends
    /// with an empty line, so this looks for an LF that could end one. Without such an LF, all bytes count.
    private static func possibleEnd(ofChunks bytes: ByteBufferView) -> Int {
        var from = bytes.startIndex
        while let end = bytes[from...].firstIndex(of: 0x0A) {
            let count = end + 1 - bytes.startIndex
            if count <= 2 || bytes[end - 1] == 0x0D && bytes[end - 2] == 0x0A { return count }
            from = end + 1
        }
        return bytes.count
    }

    mutating func headWasParsed(_ head: RequestHead) {
        state = head.bodyLength.map(State.body) ?? .chunks
    }

    mutating func requestHasEnded() {
        state = .head
        rewriter = HeadRewriter()
    }
}

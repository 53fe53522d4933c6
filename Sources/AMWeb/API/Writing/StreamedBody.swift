internal import AMMessages
internal import Synchronization

/// Produces a response body incrementally.
protocol ResponseWriter: Sendable {
    /// Appends the next part of the response, at least one element.
    /// - Returns: Whether more parts follow.
    mutating func append(to out: inout [UInt8]) -> Bool
}

/// Responses that are produced while they are sent, so that a large one is never in memory as a whole.
enum StreamedBody {
    /// The minimum size of every chunk but the last, in bytes.
    static let size = 262_144
    /// The buffer size of a chunk. It is larger than `size`, because the last element that is appended goes
    /// beyond that.
    fileprivate static let capacity = size + 65_536

    /// Makes a JSON response. A small one is not streamed, so that its length is known.
    static func response(_ maker: some ResponseWriter) -> HTTPResponse {
        var maker = maker
        var first: [UInt8] = []
        first.reserveCapacity(4096)
        guard fill(&first, &maker) else { return Responses.json(200, first) }
        var response = Responses.json(200, [])
        let stream = ChunkStream(first, maker)
        response.body = .stream { stream.next() }
        return response
    }

    /// Appends parts until the chunk is large enough. Returns whether more parts follow.
    fileprivate static func fill(_ piece: inout [UInt8], _ maker: inout some ResponseWriter) -> Bool {
        while piece.count < size {
            // Once the response is clearly not small, grow the buffer in one step.
            if piece.count > 16_384 { piece.reserveCapacity(capacity) }
            if !maker.append(to: &piece) { return false }
        }
        return true
    }
}

/// The unsent chunks of a response. A class, because its state changes between calls from the connection.
private final class ChunkStream<Maker: ResponseWriter>: Sendable {
    private struct State: Sendable {
        var ready: [UInt8]?
        var maker: Maker
        var isOver = false
    }
    private let state: Mutex<State>

    init(_ first: [UInt8], _ maker: Maker) { state = Mutex(State(ready: first, maker: maker)) }

    func next() -> [UInt8]? {
        state.withLock { state in
            if let ready = state.ready {
                state.ready = nil
                return ready
            }
            if state.isOver { return nil }
            var piece: [UInt8] = []
            piece.reserveCapacity(StreamedBody.capacity)
            state.isOver = !StreamedBody.fill(&piece, &state.maker)
            return piece
        }
    }
}

internal import AMBytes
internal import AMMessages
internal import Synchronization

/// Compresses responses with gzip for clients that accept it.
enum Compression {
    /// Bodies of up to this many bytes stay uncompressed.
    static let threshold = 8192
    /// How many bytes of a stream are compressed at a time. The amount is small, so that compressing does not
    /// occupy a thread for longer than producing one chunk of the stream does.
    static let slice = 32_768

    /// Whether the client accepts gzip.
    static func isWanted(_ request: HTTPRequest) -> Bool {
        for value in request.headers.values("Accept-Encoding") {
            for part in value.split(separator: ",") {
                let pieces = part.split(separator: ";").map { $0.trimmingBlanks() }
                guard let coding = pieces.first, coding.equalsIgnoringASCIICase("gzip") else { continue }
                let refused = pieces.dropFirst().contains { piece in
                    piece.lowercased().hasPrefix("q=0") && piece.dropFirst(3).allSatisfy { "0.".contains($0) }
                }
                return !refused
            }
        }
        return false
    }

    /// The response, compressed if it is large and not compressed yet.
    static func compress(_ response: HTTPResponse, above threshold: Int = threshold) -> HTTPResponse {
        guard response.headers["Content-Encoding"] == nil else { return response }
        var packed = response
        switch response.body {
        case .bytes(let bytes):
            guard bytes.count > threshold else { return response }
            packed.body = .bytes(Gzip.compress(bytes))
        case .stream(let next):
            let stream = CompressedStream(next)
            packed.body = .stream { stream.next() }
        case .live: return response
        }
        return marked(packed)
    }

    /// Adds the headers for a gzipped body to a response.
    static func marked(_ response: HTTPResponse) -> HTTPResponse {
        var packed = response
        packed.headers.add("Content-Encoding", "gzip")
        let vary = packed.headers["Vary"].map { $0 + ", Accept-Encoding" } ?? "Accept-Encoding"
        packed.headers["Vary"] = vary
        return packed
    }
}

/// A stream that is compressed chunk by chunk. Some output chunks are empty.
private final class CompressedStream: Sendable {
    private struct State: ~Copyable {
        var gzip = GzipStream()
        /// What is left of the source's last chunk.
        var rest: ArraySlice<UInt8> = []
        var isOver = false
    }
    private let source: @Sendable () -> [UInt8]?
    private let state = Mutex(State())

    init(_ source: @escaping @Sendable () -> [UInt8]?) { self.source = source }

    func next() -> [UInt8]? {
        state.withLock { state in
            if state.isOver { return nil }
            guard let piece = state.rest.isEmpty ? source()?[...] : state.rest else {
                state.isOver = true
                return state.gzip.finish()
            }
            state.rest = piece.dropFirst(Compression.slice)
            return state.gzip.add(Array(piece.prefix(Compression.slice)))
        }
    }
}

extension StringProtocol {
    /// Removes leading and trailing spaces and tabs.
    func trimmingBlanks() -> String {
        var rest = self[...]
        while let first = rest.first, first == " " || first == "\t" { rest.removeFirst() }
        while let last = rest.last, last == " " || last == "\t" { rest.removeLast() }
        return String(rest)
    }
}

import Synchronization

/// Produces the pieces of one streamed response on a thread pool. It works one piece ahead: while the event
/// loop sends a piece, a thread produces the next one. Then it waits until the connection asks for that
/// piece, so a slow client does not cause pieces to pile up.
final class PieceProducer: Sendable {
    /// Nil marks the end of the response.
    typealias Piece = [UInt8]?
    typealias Job = @Sendable () -> Void

    private enum State {
        case idle
        case making(isWanted: Bool)
        case ready(Piece)
    }

    /// The number of pieces after which a job yields its thread to other responses.
    static let piecesPerJob = 8

    private let state = Mutex(State.idle)
    private let next: @Sendable () -> Piece
    private let submit: @Sendable (@escaping Job) -> Void
    private let deliver: @Sendable (Piece) -> Void

    /// Creates a producer.
    /// - Parameter submit: Runs a job on another thread.
    init(
        next: @escaping @Sendable () -> Piece, submit: @escaping @Sendable (@escaping Job) -> Void,
        deliver: @escaping @Sendable (Piece) -> Void
    ) {
        (self.next, self.submit, self.deliver) = (next, submit, deliver)
    }

    /// Asks for the next piece. Call it only after the previous piece was delivered, and never after the
    /// final nil.
    func request() {
        let before = state.withLock { state in
            let isReady = if case .ready = state { true } else { false }
            return exchange(&state, with: .making(isWanted: !isReady))
        }
        switch before {
        case .making: break
        case .idle: submit(work)
        case .ready(let piece):
            if piece != nil { submit(work) }
            deliver(piece)
        }
    }

    @Sendable private func work() {
        for _ in 0..<Self.piecesPerJob {
            let piece = next()
            let isWanted = state.withLock { state in
                let isWanted = if case .making(true) = state { true } else { false }
                state = isWanted ? .making(isWanted: false) : .ready(piece)
                return isWanted
            }
            guard isWanted else { return }
            deliver(piece)
            if piece == nil { return }
        }
        submit(work)
    }
}

package import AMMessages
import Synchronization

/// Responds to one request, once, from any thread and at any time. If the last copy is released without a
/// response, the client gets a 500, so that no connection hangs.
package struct HTTPResponder: Sendable {
    private let pending: PendingResponse
    /// Aborts an incomplete response so that the client notices: closes the connection, or resets the HTTP/2
    /// stream.
    package let abort: @Sendable () -> Void

    /// `deliver` receives the response. Tests can use this without a server.
    package init(
        _ deliver: @escaping @Sendable (HTTPResponse) -> Void, abort: @escaping @Sendable () -> Void = {}
    ) {
        pending = PendingResponse(deliver)
        self.abort = abort
    }

    /// Sends the response. Only the first call counts. The client may have disconnected.
    package func respond(_ response: HTTPResponse) { pending.send(response) }
}

/// The response that a responder and its copies share.
private final class PendingResponse: Sendable {
    private let deliver: @Sendable (HTTPResponse) -> Void
    private let isSent = Atomic<Bool>(false)

    init(_ deliver: @escaping @Sendable (HTTPResponse) -> Void) { self.deliver = deliver }

    func send(_ response: HTTPResponse) {
        guard !isSent.exchange(true, ordering: .acquiringAndReleasing) else { return }
        deliver(response)
    }

    deinit {
        guard !isSent.load(ordering: .acquiring) else { return }
        deliver(ServerErrorResponse(status: 500).response)
    }
}

import AMCore
import AMMessages
import AMSystem
import AMText
import AMWeb
import Synchronization

/// Tracks a request until the last byte of its response is generated. A streamed response is counted in the
/// metrics after its last chunk, or when the client disconnects.
final class ActiveRequest: Sendable {
    private struct State {
        var wasRejected = false
        var permit: Permit?
        /// The status of a streamed response, and its bytes so far.
        var streamed: (status: Int, bytes: Int)?
    }

    let route: WebRoute
    private let trace: RequestTrace?
    private let method: String
    private let begun = SystemClock.now().steady
    private let handler: RequestHandler
    private let state = Mutex(State())

    init(route: WebRoute, request: HTTPRequest, handler: RequestHandler, spans: SpanExporter) {
        let trace = RequestTrace(request, route, spans)
        var route = route
        if let trace { route.action = trace.traced(route.action) }
        self.trace = trace
        self.route = route
        method = request.method
        self.handler = handler
    }

    deinit {
        if let streamed = state.withLock({ $0.streamed }) { count(streamed.status, bytes: streamed.bytes) }
    }

    /// Records that the concurrency limit rejected the request.
    func reject() { state.withLock { $0.wasRejected = true } }

    /// Holds a permit until the request ends or `takePermit` is called.
    func hold(_ permit: Permit) { state.withLock { $0.permit = permit } }

    func takePermit() -> Permit? { state.withLock { $0.permit.take() } }

    /// Counts the response and returns it. After the timeout, uses the timeout response instead.
    func finished(_ original: HTTPResponse, within timeout: RequestTimeout?) -> HTTPResponse {
        let isLate = timeout.map { SystemClock.now().steady > $0.deadline(from: begun) } ?? false
        var response = isLate ? timeout?.response ?? original : original
        switch response.body {
        case .bytes(let bytes): count(response.status, bytes: bytes.count)
        case .live: count(response.status, bytes: 0)
        case .stream(let next):
            let status = response.status
            state.withLock { $0.streamed = (status, 0) }
            response.body = .stream { [self] in
                SystemThread.lowerPriority()
                let piece = next()
                state.withLock { $0.streamed?.bytes += piece?.count ?? 0 }
                return piece
            }
        }
        return response
    }

    private func count(_ status: Int, bytes: Int) {
        trace?.finish(status: status, bytes: bytes)
        let seconds = (SystemClock.now().steady - begun).inSeconds
        handler.record(
            route,
            HTTPMetrics.CompletedRequest(
                method: method, status: status, seconds: seconds, bytes: bytes,
                wasRejected: state.withLock { $0.wasRejected }))
    }
}

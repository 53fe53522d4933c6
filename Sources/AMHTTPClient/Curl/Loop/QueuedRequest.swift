import AMMessages
import AMText

/// One request on its way through queue, transfers and redirects. Used only on the client's thread.
final class QueuedRequest {
    let id: SendID
    var request: OutgoingRequest
    let completion: @Sendable (Result<IncomingResponse, TransportFailure>) -> Void
    private let firstParsedURL: ParsedURL
    /// The current *hop*: the original request at first, and after a redirect the request to the new
    /// location.
    var hop: Hop { didSet { parsedURL = ParsedURL(hop.url) } }
    /// The URL of `hop` with the strings derived from it.
    private(set) var parsedURL: ParsedURL
    /// The deadline of the whole request, in nanoseconds of the steady clock, or 0 if there is none.
    let end: UInt64
    /// The current deadline: `end`, or an earlier one while the request waits for a file, a DNS lookup, a
    /// TCP connect or a handshake.
    var deadline: UInt64
    /// Its index in the deadline heap; -1 if it is not there.
    var heapIndex = -1
    /// The current hop's entry in the `FairQueue`, while it is queued or in flight.
    var ticket: FairQueue<QueuedRequest>.Ticket?
    /// Set once the current hop has reached the `ConnectionGate`. It keeps its position there during its DNS
    /// lookup and while it tries further addresses.
    var gateTicket: ConnectionGate.Ticket?
    /// Whether the gate has held the current hop for longer than `ClientLimits.lateAfter`.
    var isLate: Bool = false
    /// Set while the request waits for a TLS connection.
    var handshake: HandshakeQueue<QueuedRequest>.Ticket?
    /// Set once the `HandshakeThrottle` has held the current hop. It is not held again, for example after
    /// its DNS lookup.
    var throttled: ConnectionDestination?
    /// The latest TLS handshake while connecting. With an HTTPS proxy there may be two: one with the proxy,
    /// then one with the server.
    var lastHandshake: TLSHandshake?
    /// The contents of the secret and certificate files that have been read for this request so far.
    var files = FileContents()
    /// The file read or DNS lookup that the request is waiting for.
    var awaited: TransferLoop.BackgroundFetch?
    /// The addresses to dial for the current hop, or nil before the lookup.
    var plan: DialPlan?
    /// Whether the current hop is being sent again because a reused connection broke or was busy. It then
    /// needs a new connection.
    var isRetry: Bool = false
    /// The transfer that sends it, or nil while it waits.
    var transfer: Transfer?

    /// A URL with the strings derived from it, which are the same for every request to it.
    final class ParsedURL {
        let url: TargetURL
        let origin: String
        /// Built only for a transfer. Pushover's URL holds the whole message, and thousands may wait in a storm.
        private(set) lazy var requested: String = url.requested

        init(_ url: TargetURL) {
            self.url = url
            origin = url.origin
        }
    }

    init(_ command: TransferCommand.Sending, at parsedURL: ParsedURL) {
        id = command.id
        request = command.request
        completion = command.completion
        self.parsedURL = parsedURL
        firstParsedURL = parsedURL
        hop = Hop(
            method: request.method.isEmpty ? "GET" : request.method, url: parsedURL.url,
            headers: request.headers)
        let limit = request.timeoutMilliseconds
        end = limit > 0 ? command.accepted &+ UInt64(limit) &* 1_000_000 : 0
        deadline = end
    }

    /// Forgets the addresses. A connection attempt that is between two of them counts as failed.
    func dropPlan() { plan.take()?.dial?.failed(.unknown) }

    func destination(with profile: ClientProfile) -> ConnectionDestination {
        ConnectionDestination(origin: parsedURL.origin, connectionKey: profile.connectionKey)
    }

    /// The URL that the caller requested.
    var first: TargetURL { firstParsedURL.url }

    /// The method as Go writes it in error messages: `Post`. Source: Go net/http urlErrorOp.
    var operation: String { Self.operation(of: request) }

    private static func operation(of request: OutgoingRequest) -> String {
        let method = request.method.isEmpty ? "GET" : request.method
        return method.prefix(1) + method.dropFirst().lowercased()
    }

    /// The failure of a request that was not queued.
    static func failure(
        of request: OutgoingRequest, _ kind: TransportFailure.Kind, _ cause: String
    ) -> TransportFailure {
        let shown = (try? TargetURL(parsing: request.url))?.shown ?? AddressMask.withoutUser(request.url)
        return TransportFailure(kind, operation: operation(of: request), url: shown, cause: cause)
    }

    var deadlineFailure: TransportFailure { failure(.timeout, "context deadline exceeded") }

    /// The failure of this request at its current URL.
    func failure(_ kind: TransportFailure.Kind, _ cause: String) -> TransportFailure {
        TransportFailure(kind, operation: operation, url: hop.shownURL, cause: cause)
    }
}

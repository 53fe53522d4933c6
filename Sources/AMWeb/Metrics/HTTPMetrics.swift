import AMCore
package import AMMessages
package import AMText

/// Counters of HTTP requests. Not synchronised: the request handler protects them with a lock.
package struct HTTPMetrics: Sendable {
    struct DurationKey: Hashable {
        var handler: String
        var method: String
        var code: Int
    }
    struct SizeKey: Hashable {
        var handler: String
        var method: String
    }
    private(set) var durations: [DurationKey: Histogram] = [:]
    private(set) var sizes: [SizeKey: Histogram] = [:]
    private(set) var scrapes: [Int: UInt64] = [200: 0, 500: 0, 503: 0]
    /// The number of scrapes in flight. The caller updates it.
    package var scrapesInFlight = 0
    package var rejectedPosts = RejectedPosts()
    package var rejectedBodies = RejectedBodies()

    private static let sizeBounds: [Double] = [100, 1000, 10_000, 100_000, 1e6, 1e7, 1e8]
    private static let methods: Set<String> = [
        "get", "put", "head", "post", "delete", "connect", "options", "notify", "trace", "patch",
    ]

    package init() {}

    /// One request with its response.
    package struct CompletedRequest: Sendable {
        /// The method as sent.
        package var method: String
        package var status: Int
        package var seconds: Double
        /// The size of the response's body as sent, in bytes.
        package var bytes: Int
        /// Whether the limit of concurrent requests rejected it.
        package var wasRejected: Bool
        package init(method: String, status: Int, seconds: Double, bytes: Int, wasRejected: Bool = false) {
            self.method = method
            self.status = status
            self.seconds = seconds
            self.bytes = bytes
            self.wasRejected = wasRejected
        }
    }

    package mutating func record(_ route: WebRoute, _ request: CompletedRequest) {
        guard let handler = route.handler, route.isAPI || !request.wasRejected else { return }
        let lower = request.method.lowercased()
        let method = Self.methods.contains(lower) ? lower : "unknown"
        let key = DurationKey(handler: handler, method: method, code: request.status)
        durations[key, default: Histogram(bounds: Histogram.defaultBounds, isNative: true)]
            .observe(request.seconds)
        if route.countsSize {
            sizes[SizeKey(handler: handler, method: method), default: Histogram(bounds: Self.sizeBounds)]
                .observe(Double(request.bytes))
        }
        if handler == "/metrics" { scrapes[request.status, default: 0] += 1 }
    }
}

/// Limits the number of concurrent GET requests, over all paths.
/// Source: api/api.go limitHandler.
package struct ConcurrencyLimit: Sendable {
    private let limit: Int
    package private(set) var inFlight = 0
    /// GET requests that were rejected.
    package private(set) var refused: UInt64 = 0

    /// The limit is at least 1.
    package init(limit: Int) { self.limit = max(1, limit) }

    /// Tries to admit a request.
    /// - Returns: The response that rejects it, or nil if it is admitted. Call `leave` when an admitted
    ///   request ends.
    package mutating func enter(method: String) -> HTTPResponse? {
        guard method == "GET" else { return nil }
        if inFlight >= limit {
            refused += 1
            return Responses.error(
                503, "Limit of concurrent GET requests reached (\(limit)), try again later.\n")
        }
        inFlight += 1
        return nil
    }

    /// Ends a request that was admitted.
    package mutating func leave(method: String) {
        guard method == "GET" else { return }
        precondition(inFlight > 0, "more requests left than came")
        inFlight -= 1
    }
}

/// The timeout for a response.
/// Source: Go net/http TimeoutHandler, as Alertmanager uses it.
package struct RequestTimeout: Sendable {
    private let limit: GoDuration

    /// Nil if there is no limit.
    package init?(_ limit: GoDuration) {
        guard limit > .zero else { return nil }
        self.limit = limit
    }

    /// The deadline for a request that arrived at `start`.
    package func deadline(from start: SteadyTime) -> SteadyTime { start + limit }

    /// The response after the timeout.
    package var response: HTTPResponse {
        Responses.plain(503, "Exceeded configured timeout of \(limit).\n")
    }
}

/// Responses of the server itself, for requests that never reach a handler.
package enum ServerResponses {
    /// The engine's inbox is full.
    package static var overloaded: HTTPResponse {
        Responses.error(503, "Too many requests are waiting, try again later.")
    }

    /// The web configuration file is no longer valid.
    package static var misconfigured: HTTPResponse { Responses.error(500, "Internal Server Error") }
}

import AMBytes
import AMMessages
import AMSystem
import AMTesting
import AMText
import Synchronization
import Testing

@testable import AMHTTPClient

/// Fetches of OAuth 2.0 tokens that outlive the request that began them.
@Suite(.exclusive) struct SlowTokenTests {
    /// A token endpoint whose first request ends only when the test says so, or is cancelled. The others succeed
    /// at once. Each token is the number of its request.
    private final class Endpoint: Sendable {
        let cache: TokenCache
        /// Whether the first request succeeds. Otherwise it times out.
        let firstSucceeds = Promise<Bool>()
        private let timeouts = Mutex<[Int]>([])
        private let wasCancelled = Atomic(false)

        init(_ cache: TokenCache = TokenCache(backgroundLimit: .seconds(3_600))) { self.cache = cache }

        /// The timeouts of the requests so far, in milliseconds.
        var requests: [Int] { timeouts.withLock { $0 } }
        var isFirstCancelled: Bool { wasCancelled.load(ordering: .relaxed) }

        /// Returns the token, or the text of the failure.
        func token(within milliseconds: Int = 600_000, hasProxy: Bool = false) async -> String {
            var options = OAuth2Options(
                clientID: "c", grant: .clientCredentials(secret: .inline("s")),
                tokenURL: "\(hasProxy ? "https" : "http")://u:p@idp/token?k=v")
            if hasProxy {
                options.fallbackProxy = OAuth2Options.FallbackProxy(.url("http://proxy", noProxy: ""))
            }
            do throws(TransportFailure) {
                return try await cache.authorization(
                    options, userAgent: "a", timeoutMilliseconds: milliseconds
                ) {
                    (request) throws(TransportFailure) in try await self.respond(to: request)
                }
            } catch {
                return error.text
            }
        }

        private func respond(to request: OutgoingRequest) async throws(TransportFailure) -> IncomingResponse {
            let number = timeouts.withLock { timeouts in
                timeouts.append(request.timeoutMilliseconds)
                return timeouts.count
            }
            if number == 1, await firstSucceeds.value(until: SystemClock.steady() + .seconds(3_600)) != true {
                wasCancelled.store(Task.isCancelled, ordering: .relaxed)
                throw TransportFailure(Task.isCancelled ? .cancelled : .timeout, "ended")
            }
            return IncomingResponse(status: 200, body: Array(#"{"access_token":"\#(number)"}"#.utf8))
        }

        /// Begins the first fetch, and cancels the request that has begun it.
        func abandonFirst() async throws {
            let first = Task { await token() }
            try await pollWhile { requests.isEmpty }
            first.cancel()
            #expect(await first.value == #"Post "http://idp/token": context canceled"#)
        }
    }

    @Test(arguments: [true, false])
    func `a later request gets the token of a fetch whose request has ended`(byTimeout: Bool) async throws {
        let endpoint = Endpoint()
        if byTimeout {
            #expect(await endpoint.token(within: 1) == #"Post "http://idp/token": context deadline exceeded"#)
        } else {
            try await endpoint.abandonFirst()
        }
        async let later = endpoint.token()
        endpoint.firstSucceeds.fulfil(true)
        #expect(await later == "Bearer 1")
        #expect(endpoint.requests.count == 1)
    }

    @Test func `a later request starts its own fetch if that one fails`() async throws {
        let endpoint = Endpoint()
        try await endpoint.abandonFirst()
        async let later = endpoint.token()
        endpoint.firstSucceeds.fulfil(false)
        #expect(await later == "Bearer 2")
    }

    @Test func `a fetch without its request is cancelled at the limit`() async throws {
        let endpoint = Endpoint(TokenCache(backgroundLimit: .zero))
        try await endpoint.abandonFirst()
        #expect(await endpoint.token() == "Bearer 2")
        #expect(endpoint.isFirstCancelled)
    }

    @Test func `a fetch gets the longer of the limit and its request's time`() async throws {
        for (limit, milliseconds) in [(GoDuration.seconds(600), 1), (.zero, 600_000)] {
            let endpoint = Endpoint(TokenCache(backgroundLimit: limit))
            endpoint.firstSucceeds.fulfil(true)
            _ = await endpoint.token(within: milliseconds)
            try await pollWhile { endpoint.requests.isEmpty }
            #expect((400_000...600_000).contains(endpoint.requests[0]))
        }
    }

    @Test func `a fetch that has used up its time still tries the proxy`() async throws {
        let endpoint = Endpoint(TokenCache(backgroundLimit: .zero))
        let first = Task { await endpoint.token(hasProxy: true) }
        try await pollWhile { endpoint.requests.isEmpty }
        first.cancel()
        _ = await first.value
        async let later = endpoint.token(hasProxy: true)
        endpoint.firstSucceeds.fulfil(false)
        #expect(await later == "Bearer 2")
        #expect(endpoint.requests.count == 2 && endpoint.requests[1] <= 10_000)
    }

    @Test func `after a reload, no request waits for an earlier fetch`() async throws {
        let endpoint = Endpoint()
        let first = Task { await endpoint.token() }
        try await pollWhile { endpoint.requests.isEmpty }
        endpoint.cache.forget()
        #expect(await endpoint.token() == "Bearer 2")
        endpoint.firstSucceeds.fulfil(true)
        #expect(await first.value == "Bearer 1")
        #expect(await endpoint.token() == "Bearer 2")
    }
}

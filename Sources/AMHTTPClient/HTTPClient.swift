internal import AMBytes
package import AMMessages
package import AMSystem
import AMText
import CCurl
import Glibc
import Synchronization

/// Sends HTTP requests. One thread of its own handles all of them.
///
/// The number of requests in flight is limited. The integrations that send them take turns (`FairQueue`), so
/// that a service that hangs does not delay the others.
/// Connections are reused for requests with the same options, over HTTP/2 where the server offers it.
package final class HTTPClient: Sendable {
    package typealias Outcome = Result<IncomingResponse, TransportFailure>
    /// The clock of the deadlines and queues.
    typealias Clock = @Sendable () -> SteadyTime

    /// Why libcurl cannot be loaded, or nil if it is loaded. If set, every request fails with this message.
    package static let libraryFailure = am_curl_load_failure().map { String(cString: $0) }

    /// Reads the files that requests need. Other components may share it.
    package let files: SecretFiles
    /// Looks up the hosts of requests. Other components may share it.
    package let names: NameResolver
    private let queue: TransferQueue
    private let thread: SystemThread
    private let isStopped = Atomic(false)
    private let tokens: TokenCache
    private let dials = DialTally()
    private let clock: Clock
    private var uptime: UInt64 { UInt64(clock().nanoseconds) }

    /// Creates a client. `environment` has the environment variables for `proxy_from_environment`
    /// (HTTP_PROXY, HTTPS_PROXY, NO_PROXY, REQUEST_METHOD) and for the trusted CAs (SSL_CERT_FILE,
    /// SSL_CERT_DIR).
    package convenience init(
        limits: ClientLimits = ClientLimits(), environment: [String: String] = [:],
        names: NameResolver = NameResolver()
    ) {
        self.init(limits: limits, environment: environment, names: names, clock: { SystemClock.steady() })
    }

    convenience init(
        limits: ClientLimits, environment: [String: String], names: NameResolver, clock: @escaping Clock
    ) {
        do throws(ResourceFailure) {
            try self.init(limits: limits, environment: environment, names: names, clock: clock, started: nil)
        } catch {
            error.exit()
        }
    }

    /// Creates a client for a library, and waits until its thread runs. Where the initializer would exit the
    /// process, this throws.
    package static func start(environment: [String: String]) throws(ResourceFailure) -> HTTPClient {
        // Loading is tried only once, so a host that is briefly out of file descriptors must fail before it.
        let code: Int32 = am_curl_map()
        if code != 0 { throw ResourceFailure("cannot load libcurl", code) }
        _ = libraryFailure
        let started: Promise<ResourceFailure?> = Promise()
        let client: HTTPClient = try HTTPClient(
            limits: ClientLimits(), environment: environment, names: NameResolver(),
            clock: { SystemClock.steady() }, started: started)
        if let failure = waitForResult({ started.observe($0) }) { throw failure }
        return client
    }

    /// - Parameter started: Gets the outcome of the thread's startup. Without it, a failure exits the process.
    private init(
        limits: ClientLimits, environment: [String: String], names: NameResolver, clock: @escaping Clock,
        started: Promise<ResourceFailure?>?
    ) throws(ResourceFailure) {
        self.names = names
        self.clock = clock
        queue = try TransferQueue()
        files = SecretFiles()
        tokens = TokenCache(files: files)
        let run: @Sendable () -> Void = { [queue, dials, files] in
            am_thread_name("http-client")
            // A connection that breaks during a TLS write raises SIGPIPE.
            SystemThread.blockSignals()
            var loop: TransferLoop?
            do throws(ResourceFailure) {
                if HTTPClient.libraryFailure == nil {
                    curl_global_init(Int(CURL_GLOBAL_ALL))
                    loop = try TransferLoop(
                        inbox: queue, limits: limits, environment: environment, dials: dials, files: files,
                        names: names, clock: clock)
                }
            } catch {
                guard let started else { error.exit() }
                return started.fulfil(error)
            }
            started?.fulfil(nil)
            loop?.run()
        }
        thread = started == nil ? SystemThread(run) : try SystemThread.immediately(run)
    }

    deinit {
        if !isStopped.exchange(true, ordering: .relaxed) {
            _ = queue.post(.stop(by: 0))
        }
    }

    /// Sends a request. The completion is called once, on the client's thread, and must return quickly. This
    /// form fetches no OAuth 2.0 token; the `async` form does.
    @discardableResult
    package func send(
        _ request: OutgoingRequest, completion: @escaping @Sendable (Outcome) -> Void
    ) -> SendID {
        let id = queue.newID()
        post(id, request, completion)
        return id
    }

    /// Cancels a request. It ends with a failure of the kind `cancelled` unless it has ended before.
    package func cancel(_ id: SendID) { _ = queue.post(.cancel(id)) }

    /// The connection counters for the metrics, by `OutgoingRequest.dialer`.
    package var dialCounts: [String: DialCounts] { dials.all }

    /// Returns `Bearer TOKEN` for a use other than an HTTP request, such as a login at a mail server.
    package func authorization(
        _ options: OAuth2Options, userAgent: String, timeoutMilliseconds: Int
    ) async throws(TransportFailure) -> String {
        try await tokens.authorization(
            options, userAgent: userAgent, timeoutMilliseconds: timeoutMilliseconds
        ) { (tokenRequest) throws(TransportFailure) in try await self.perform(tokenRequest).get() }
    }

    /// Forgets a token that was rejected, so that the next request fetches a new one.
    package func forget(_ authorization: String, of options: OAuth2Options) {
        tokens.forget(authorization, of: options)
    }

    /// Forgets all OAuth 2.0 tokens. Called at a reload.
    package func forgetTokens() { tokens.forget() }

    /// Sends a request and waits for the response. If the options ask for OAuth 2.0, it fetches a token
    /// first. Cancelling the task cancels the request.
    package func send(_ request: OutgoingRequest) async throws(TransportFailure) -> IncomingResponse {
        try await outcome(of: request).get()
    }

    /// Like `send`, but returns a failure instead of throwing it.
    package func outcome(of request: OutgoingRequest) async -> Outcome {
        Self.needsToken(request) ? await outcomeWithToken(of: request) : await perform(request)
    }

    @inline(never)
    private static func needsToken(_ request: OutgoingRequest) -> Bool {
        if case .oauth2 = request.options.authorization { true } else { false }
    }

    /// Not inlined, so that its large frame is not part of every request that waits.
    @inline(never)
    private func outcomeWithToken(of request: OutgoingRequest) async -> Outcome {
        guard case .oauth2(let options) = request.options.authorization else { return await perform(request) }
        let started = uptime
        var request = request
        request.options.authorization = .none
        let token: String
        do throws(TransportFailure) {
            token = try await authorization(
                options, userAgent: request.headers["User-Agent"] ?? RequestLines.defaultUserAgent,
                timeoutMilliseconds: request.timeoutMilliseconds)
        } catch {
            var failure = QueuedRequest.failure(of: request, error.kind, error.text)
            failure.lacksToken = true
            return .failure(failure)
        }
        // The token takes precedence over every other authorization, including a user in the URL.
        request.headers.all.removeAll { $0.name.equalsIgnoringASCIICase("Authorization") }
        request.headers.add("Authorization", token)
        if request.timeoutMilliseconds > 0 {
            let spent = Int((uptime - started) / 1_000_000)
            request.timeoutMilliseconds = max(1, request.timeoutMilliseconds - spent)
        }
        let outcome: Outcome = await perform(request)
        guard case .success(var response) = outcome else { return outcome }
        // A rejected token is fetched again at the next attempt.
        if response.status == 401 { forget(token, of: options) }
        // The caller does not know the token, so it could not redact it if the service echoes it.
        if !response.body.isEmpty {
            let credentials: String = String(token.drop { $0 != " " }.dropFirst())
            response.body = SecretRedactor(echoesOf: [credentials]).hide(response.body)
        }
        return .success(response)
    }

    @inline(always)
    private func perform(_ request: OutgoingRequest) async -> Outcome {
        let id = queue.newID()
        // The outcome is boxed, because each of these nested calls has room for it in its frame.
        let outcome: Indirect<Outcome> = await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                post(id, request) { continuation.resume(returning: Indirect(wrappedValue: $0)) }
                // The cancellation handler may have run before the request was posted.
                if Task.isCancelled { cancel(id) }
            }
        } onCancel: {
            cancel(id)
        }
        return outcome.wrappedValue
    }

    /// Accepts no more requests, lets those in progress finish within the grace period, cancels the rest, and
    /// returns when all have ended. Must not be called from a completion.
    package func stop(graceMilliseconds: Int) {
        precondition(!thread.isCurrent, "A completion cannot wait for its own thread.")
        if isStopped.exchange(true, ordering: .relaxed) { return }
        _ = queue.post(.stop(by: uptime + UInt64(max(0, graceMilliseconds)) * 1_000_000))
        thread.join()
    }

    @inline(never)
    private func post(
        _ id: SendID, _ request: OutgoingRequest, _ completion: @escaping @Sendable (Outcome) -> Void
    ) {
        if let cause = Self.libraryFailure {
            return completion(.failure(QueuedRequest.failure(of: request, .setup, cause)))
        }
        let command = TransferCommand.Sending(
            id: id, request: request, accepted: uptime, completion: completion)
        if !queue.post(.send(command)) {
            completion(.failure(TransportFailure(.cancelled, "context canceled")))
        }
    }
}

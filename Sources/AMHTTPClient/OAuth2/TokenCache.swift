import AMBytes
import AMMessages
import AMSystem
import AMText
import Glibc
import Synchronization

/// Fetches tokens and keeps them until they expire. Requests that need the same token at the same time share
/// one fetch.
///
/// A fetch may outlive the request that began it, so that a later attempt gets the token of an endpoint that
/// is slower than each attempt.
final class TokenCache: Sendable {
    /// Sends a request that needs no token.
    typealias Send = @Sendable (OutgoingRequest) async throws(TransportFailure) -> IncomingResponse

    private struct CachedToken {
        var authorization: String
        /// The client secret or private key with which the token was fetched.
        var secret: String
        /// When the token expires, in nanoseconds of the steady clock, or nil if it never does.
        var end: UInt64?
    }

    /// A fetch's outcome: the value of the Authorization header.
    private typealias Fetch = Promise<Result<String, TransportFailure>>

    private enum State {
        case fetching(Fetch)
        case kept(CachedToken)
    }

    /// One client of a token endpoint.
    private struct Registration: Hashable {
        var tokenURL: String
        var clientID: String
    }

    private struct Storage {
        var states: [OAuth2Options: State] = [:]
        /// Whether an endpoint expects a client's credentials in a header or in the body. That may differ
        /// between the clients of one endpoint. Source: RFC 7591 §2.
        var styles: [Registration: TokenForm.Style] = [:]
    }

    private let storage = Mutex(Storage())
    private let files: SecretFiles
    /// How long after its start a fetch may go on without the request that began it. Later requests wait for
    /// it, so one that hangs must end.
    private let backgroundLimit: GoDuration

    /// A token is not used in the last `margin` seconds of its lifetime, because it must still be valid when
    /// it arrives.
    private static let margin: Int64 = 10
    /// The timeout of a fetch if the request has none, in milliseconds.
    private static let defaultTimeout = 30_000
    /// The timeout of a request through the receiver's proxy. It is short, because a proxy may never respond for a
    /// host that it cannot reach, and the next direct request waits meanwhile.
    private static let fallbackLimit: GoDuration = .seconds(10)
    /// The maximum size of a response that is read.
    private static let maximumBytes = 1 << 20

    init(files: SecretFiles = SecretFiles(), backgroundLimit: GoDuration = .seconds(30)) {
        self.files = files
        self.backgroundLimit = backgroundLimit
    }

    /// Forgets all tokens, the fetches in progress, and where each client sends its credentials. Called at a
    /// reload.
    func forget() { storage.withLock { $0 = Storage() } }

    func forget(_ authorization: String, of options: OAuth2Options) {
        storage.withLock { storage in
            if case .kept(let kept) = storage.states[options], kept.authorization == authorization {
                storage.states[options] = nil
            }
        }
    }

    /// The value of the Authorization header, from the cache or fetched now.
    /// - Parameters:
    ///   - userAgent: The user agent of the request that needs the token.
    ///   - send: Sends the token request.
    func authorization(
        _ options: OAuth2Options, userAgent: String, timeoutMilliseconds: Int, send: @escaping Send
    ) async throws(TransportFailure) -> String {
        let limit = timeoutMilliseconds > 0 ? timeoutMilliseconds : Self.defaultTimeout
        let end = SystemClock.steady() + .milliseconds(Int64(limit))
        let secret = try await secret(of: options, within: limit)
        while true {
            switch lookUp(for: options, secret) {
            case .kept(let kept): return kept
            case .wait(let fetch):
                // If another request's fetch fails, this request starts its own.
                guard await fetch.value(until: end) != nil, !Task.isCancelled else {
                    throw Self.interruption(of: options)
                }
            case .start(let fetch):
                let backgroundEnd: SteadyTime = SystemClock.steady() + backgroundLimit
                let tokenRequest = TokenRequest(
                    options: options, secret: secret, userAgent: userAgent,
                    deadline: UInt64(max(end, backgroundEnd).nanoseconds))
                let task: Task<Void, Never> = Tasks.start { await self.run(fetch, tokenRequest, send) }
                if let outcome = await fetch.value(until: end) { return try outcome.get() }
                // If this request was cancelled, the fetch's own deadline may be minutes away. If it has timed out
                // on a direct connection, the proxy still needs time to fetch the token for the next attempt.
                let fallbackTime: GoDuration =
                    Self.fallbackProxy(of: options) == nil ? .zero : Self.fallbackLimit
                let cancelAt: SteadyTime = max(backgroundEnd, SystemClock.steady()) + fallbackTime
                Tasks.start { if await fetch.value(until: cancelAt) == nil { task.cancel() } }
                throw Self.interruption(of: options)
            }
        }
    }

    /// The failure of a request that has timed out or was cancelled while it waited for a fetch. It names the
    /// token endpoint, so that the operator does not suspect the receiver.
    private static func interruption(of options: OAuth2Options) -> TransportFailure {
        let request: OutgoingRequest = OutgoingRequest(method: "POST", url: options.tokenURL)
        let failure: TransportFailure =
            Task.isCancelled
            ? QueuedRequest.failure(of: request, .cancelled, "context canceled")
            : QueuedRequest.failure(of: request, .timeout, "context deadline exceeded")
        return shown(failure, for: request)
    }

    private enum TokenLookup {
        case kept(String)
        case wait(Fetch)
        case start(Fetch)
    }

    private func lookUp(for options: OAuth2Options, _ secret: String) -> TokenLookup {
        storage.withLock { storage in
            switch storage.states[options] {
            case .kept(let kept)
            where kept.secret == secret && kept.end.map({ SystemClock.uptime() < $0 }) ?? true:
                return .kept(kept.authorization)
            case .fetching(let fetch): return .wait(fetch)
            case .kept, nil:
                let fetch: Fetch = Fetch()
                storage.states[options] = .fetching(fetch)
                return .start(fetch)
            }
        }
    }

    /// Fetches a token, caches it unless a reload came in between, and wakes the waiting requests.
    private func run(_ pending: Fetch, _ tokenRequest: TokenRequest, _ send: Send) async {
        let outcome: Result<TokenResponse.Token, TransportFailure>
        do throws(TransportFailure) {
            outcome = .success(try await fetch(tokenRequest, send))
        } catch {
            outcome = .failure(error)
        }
        let options: OAuth2Options = tokenRequest.options
        storage.withLock { storage in
            guard case .fetching(let current) = storage.states[options], current === pending else { return }
            storage.states[options] = nil
            guard case .success(let token) = outcome else { return }
            let left = token.lifetime.map { max(0, $0 - Self.margin) }
            let end = left.map { SystemClock.uptime() &+ UInt64(min($0, 1 << 32)) &* 1_000_000_000 }
            storage.states[options] = .kept(
                CachedToken(authorization: token.authorization, secret: tokenRequest.secret, end: end))
        }
        pending.fulfil(outcome.map(\.authorization))
    }
}

extension TokenCache {
    /// What is needed to fetch one token.
    private struct TokenRequest {
        var options: OAuth2Options
        /// The client secret or the private key.
        var secret: String
        var userAgent: String
        /// The deadline of the fetch, in nanoseconds of the steady clock.
        var deadline: UInt64

        /// Returns a redactor that hides the sent credentials, because an endpoint may echo them in its error
        /// response.
        func redactor(_ headers: HTTPFields, _ body: [UInt8]) -> SecretRedactor {
            let parameters = URLQuery.parse(String(decoding: body, as: UTF8.self)).parameters
                .filter { !["grant_type", "scope", "client_id"].contains($0.0) }
            return SecretRedactor(echoesOf: [secret, headers["Authorization"] ?? ""] + parameters.map(\.1))
        }
    }

    private func secret(of options: OAuth2Options, within milliseconds: Int) async throws(TransportFailure)
        -> String
    {
        let (file, inline): (String?, String) =
            switch options.grant {
            case .clientCredentials(.inline(let text)): (nil, text)
            case .clientCredentials(.file(let path)): (path, "")
            case .clientCredentials(nil): (nil, "")
            case .jwtBearer(let assertion):
                switch assertion.key {
                case .inline(let text): (nil, text)
                case .file(let path): (path, "")
                }
            }
        guard let file else { return inline }
        do throws(SecretFiles.Unreadable) {
            let bytes: [UInt8] = try await files.read(file, within: milliseconds).get()
            if case .jwtBearer = options.grant { return SecretFileText.trimmed(bytes) }
            return try SecretFileText.secret(in: bytes, of: file)
                .mapError { SecretFiles.Unreadable(text: $0.text) }.get()
        } catch {
            throw TransportFailure(
                .setup, "unable to read client secret: unable to read file \(file): \(error.text)")
        }
    }

    private func fetch(_ tokenRequest: TokenRequest, _ send: Send) async throws(TransportFailure)
        -> TokenResponse.Token
    {
        if case .jwtBearer(let assertion) = tokenRequest.options.grant {
            let now = SystemClock.wall()
            let text = try SignedAssertion.make(
                tokenRequest.options, assertion, pem: Array(tokenRequest.secret.utf8), now: now.seconds,
                number: SignedAssertion.uniqueNumber())
            let body = TokenForm.assertion(text, tokenRequest.options)
            return try await requestToken(tokenRequest, HTTPFields(), body, readsErrorCode: false, send)
        }
        let client = Registration(
            tokenURL: tokenRequest.options.tokenURL, clientID: tokenRequest.options.clientID)
        if let style = storage.withLock({ $0.styles[client] }) {
            return try await requestToken(tokenRequest, style, send)
        }
        // It is not known yet where this endpoint expects the credentials. Try the header, then the body, and
        // remember which worked.
        do throws(TransportFailure) {
            let token = try await requestToken(tokenRequest, .header, send)
            storage.withLock { $0.styles[client] = .header }
            return token
        } catch {
            if error.kind == .cancelled || error.kind == .timeout { throw error }
            let token = try await requestToken(tokenRequest, .parameters, send)
            storage.withLock { $0.styles[client] = .parameters }
            return token
        }
    }

    private func requestToken(
        _ tokenRequest: TokenRequest, _ style: TokenForm.Style, _ send: Send
    ) async throws(TransportFailure) -> TokenResponse.Token {
        let (headers, body) = try TokenForm.credentials(
            tokenRequest.options, secret: tokenRequest.secret, style)
        return try await requestToken(tokenRequest, headers, body, readsErrorCode: true, send)
    }

    private func requestToken(
        _ tokenRequest: TokenRequest, _ headers: HTTPFields, _ body: [UInt8], readsErrorCode: Bool,
        _ send: Send
    ) async throws(TransportFailure) -> TokenResponse.Token {
        var headers = headers
        headers.add("User-Agent", tokenRequest.userAgent)
        headers.add("Content-Type", "application/x-www-form-urlencoded")
        headers.add("Accept-Encoding", "gzip")
        var client = HTTPClientOptions()
        client.tls = tokenRequest.options.tls
        client.proxy = tokenRequest.options.proxy
        client.proxyConnectHeaders = tokenRequest.options.proxyConnectHeaders
        client.enableHTTP2 = false
        var request = OutgoingRequest(
            method: "POST", url: tokenRequest.options.tokenURL, headers: headers, body: body, options: client,
            keptBodyLimit: Self.maximumBytes)
        // Several receivers may wait for this token. Give the token request its own `owner`, which has its
        // own queue. It then does not wait behind any receiver's notifications.
        request.owner = "token \(tokenRequest.options.hashValue)"
        let response = try await sendToEndpoint(request, tokenRequest, send)
        var content = response.body
        if (response.headers["Content-Encoding"] ?? "").equalsIgnoringASCIICase("gzip") {
            guard let plain = Gzip.decompress(content, limit: Self.maximumBytes) else {
                throw TransportFailure(.connection, "oauth2: cannot fetch token: gzip: invalid header")
            }
            content = plain
        }
        do throws(TokenResponse.TokenError) {
            return try TokenResponse.token(response, content, readsErrorCode: readsErrorCode)
        } catch {
            throw TransportFailure(.connection, tokenRequest.redactor(headers, body).hide(error.text))
        }
    }

    /// Sends a token request; an incomplete response is a failure. If the endpoint gives no response, it may be
    /// behind the receiver's proxy.
    private func sendToEndpoint(
        _ request: OutgoingRequest, _ tokenRequest: TokenRequest, _ send: Send
    ) async throws(TransportFailure) -> IncomingResponse {
        var outcome = await Self.send(request, by: tokenRequest.deadline, send)
        if case .failure(let failure) = outcome, failure.kind != .setup, !Task.isCancelled,
            let fallback = Self.fallbackProxy(of: tokenRequest.options)
        {
            var proxied = request
            proxied.options.proxy = fallback.proxy
            proxied.options.proxyConnectHeaders = fallback.connectHeaders
            // A redirect to plain HTTP would show the secret to the proxy.
            proxied.options.followRedirects = false
            let deadline = UInt64((SystemClock.steady() + Self.fallbackLimit).nanoseconds)
            outcome = await Self.send(proxied, by: deadline, send).mapError { other in
                var both = failure
                let addition: String = "; through the proxy of http_config: \(other.cause)"
                (both.text, both.cause) = (failure.text + addition, failure.cause + addition)
                return both
            }
        }
        let response = try outcome.get()
        if let failure = response.bodyFailure { throw failure }
        return response
    }

    /// Returns the receiver's proxy if the endpoint has HTTPS. Otherwise that proxy could read the client's secret.
    private static func fallbackProxy(of options: OAuth2Options) -> OAuth2Options.FallbackProxy? {
        (try? TargetURL(parsing: options.tokenURL))?.scheme == "https" ? options.fallbackProxy : nil
    }

    private static func send(
        _ request: OutgoingRequest, by deadline: UInt64, _ send: Send
    ) async -> Result<IncomingResponse, TransportFailure> {
        var request = request
        let now = SystemClock.uptime()
        guard now < deadline else { return .failure(.init(.timeout, "context deadline exceeded")) }
        request.timeoutMilliseconds = max(1, Int((deadline - now) / 1_000_000))
        do throws(TransportFailure) {
            return .success(try await send(request))
        } catch {
            return .failure(shown(error, for: request))
        }
    }

    /// The failure of a token request, as it is quoted in the failure of the request that needs the token:
    /// the URL is shown without the parts that may hold a secret.
    private static func shown(_ failure: TransportFailure, for request: OutgoingRequest) -> TransportFailure {
        guard !failure.operation.isEmpty, let url = try? TargetURL(parsing: request.url) else {
            return failure
        }
        return TransportFailure(
            failure.kind, operation: failure.operation, url: url.redactedText, cause: failure.cause)
    }
}

extension SecretRedactor {
    /// Hides credentials in a response, also within Base64. Those under six bytes may be ordinary words.
    init(echoesOf credentials: [String]) {
        let long: [String] = credentials.filter { $0.utf8.count >= 6 }
        self.init(hiding: long + long.flatMap(Base64.standard.certainParts))
    }
}

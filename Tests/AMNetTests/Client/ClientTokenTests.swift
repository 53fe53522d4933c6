import AMBytes
import AMMessages
import AMTesting
import AMText
import Synchronization
import Testing

@testable import AMHTTPClient

/// OAuth 2.0 tokens, as seen by the token endpoint and by the server that requires them.
@Suite(.exclusive) struct ClientTokenTests {
    private static func post(_ url: String, _ options: OAuth2Options) -> OutgoingRequest {
        var client = HTTPClientOptions()
        client.authorization = .oauth2(options)
        return OutgoingRequest(
            method: "POST", url: url, headers: HTTPFields([.init("User-Agent", "Alertmanager/0")]),
            body: [0x78], options: client,
            // Long, because a busy machine may delay the test.
            timeoutMilliseconds: 600_000)
    }

    private static func options(
        _ server: LoopbackServer, secret: HTTPClientOptions.Secret = .inline("s&cret")
    ) -> OAuth2Options {
        OAuth2Options(
            clientID: "c id", grant: .clientCredentials(secret: secret), tokenURL: server.url("/token"),
            scopes: ["a", "b"], parameters: [.init(name: "audience", value: "x/y")])
    }

    private static func isToken(_ request: LoopbackServer.Received) -> Bool { request.target == "/token" }

    @Test func `one token serves many requests, concurrent ones included`() async throws {
        let server = LoopbackServer { request in
            Self.isToken(request)
                ? .respond(
                    200, [("Content-Type", "application/json")], #"{"access_token":"t","expires_in":60}"#)
                : .respond(200)
        }
        let client = HTTPClient()
        let request = Self.post(server.url("/hook"), Self.options(server))
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<8 { group.addTask { _ = try await client.send(request) } }
            try await group.waitForAll()
        }
        let tokenRequests = server.received.filter(Self.isToken)
        #expect(tokenRequests.count == 1)
        #expect(
            tokenRequests.map { String(decoding: $0.body, as: UTF8.self) } == [
                "audience=x%2Fy&grant_type=client_credentials&scope=a+b"
            ])
        #expect(
            tokenRequests.map { $0.headers["Authorization"] } == [
                "Basic " + Base64.standard.encode(Array("c+id:s%26cret".utf8))
            ])
        let requests = server.received.filter { !Self.isToken($0) }
        #expect(requests.map { $0.headers["Authorization"] } == Array(repeating: "Bearer t", count: 8))
        client.forgetTokens()
        _ = try await client.send(request)
        #expect(server.received.count { Self.isToken($0) } == 2)
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    /// The responses of the endpoint to each form, and the resulting error text.
    private static let rejections:
        [(first: LoopbackServer.Reply, second: LoopbackServer.Reply, message: String)] = [
            (
                .respond(401, [("Content-Type", "application/json")], #"{"error":"invalid_client"}"#),
                .respond(500, [], "boom"),
                "oauth2: cannot fetch token: 500 Internal Server Error\nResponse: boom"
            ),
            (
                .respond(400),
                .respond(
                    400, [("Content-Type", "application/json")],
                    #"{"error":"invalid_client","error_description":"who \"are\" you"}"#),
                #"oauth2: "invalid_client" "who \"are\" you""#
            ),
            (
                .respond(400), .respond(200, [("Content-Type", "application/json")], "{}"),
                "oauth2: server response missing access_token"
            ),
            (
                .respond(400), .respond(200, [("Content-Type", "application/json")], "<html>"),
                "oauth2: cannot parse json: invalid character '<' looking for beginning of value"
            ),
        ]

    @Test(arguments: rejections.indices)
    func `without a token nothing is sent, and the failure gives the reason`(_ index: Int) async throws {
        let rejection = Self.rejections[index]
        let server = LoopbackServer { request in
            guard Self.isToken(request) else { return .respond(200) }
            return request.headers["Authorization"] != nil ? rejection.first : rejection.second
        }
        let client = HTTPClient()
        let request = Self.post(server.url("/hook"), Self.options(server))
        let failure = await #expect(throws: TransportFailure.self) { try await client.send(request) }
        #expect(failure?.redactedText == "Post \"<redacted>\": " + rejection.message)
        #expect(failure?.kind == .connection)
        #expect(server.received.allSatisfy(Self.isToken))
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    @Test func `an endpoint that requires the secret in the body is remembered`() async throws {
        let directory = TestDirectory()
        let path = directory.path + "/secret"
        let server = LoopbackServer { request in
            guard Self.isToken(request) else { return .respond(401) }
            if request.headers["Authorization"] != nil { return .respond(400) }
            return .respond(
                200, [("Content-Type", "application/x-www-form-urlencoded")],
                "access_token=t&token_type=mac&expires_in=3600")
        }
        let client = HTTPClient()
        let request = Self.post(server.url("/hook"), Self.options(server, secret: .file(path)))
        for secret in [" one\n", " two\n"] {
            TestFile.write(secret, to: path)
            // The 401 makes the next request fetch a new token.
            _ = try await client.send(request)
        }
        let bodies = server.received.filter(Self.isToken).map { String(decoding: $0.body, as: UTF8.self) }
        let common = "audience=x%2Fy&client_id=c+id&client_secret="
        let rest = "&grant_type=client_credentials&scope=a+b"
        #expect(
            bodies == [
                "audience=x%2Fy&grant_type=client_credentials&scope=a+b", common + "one" + rest,
                common + "two" + rest,
            ])
        let requests = server.received.filter { !Self.isToken($0) }
        #expect(requests.map { $0.headers["Authorization"] } == ["MAC t", "MAC t"])
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    /// Gets a token from an endpoint that accepts the secret in only one way.
    /// - Returns: The ways that were tried, in order.
    private static func triedStyles(_ cache: TokenCache, client: String, accepted: TokenForm.Style)
        async throws
        -> [TokenForm.Style]
    {
        let options = OAuth2Options(
            clientID: client, grant: .clientCredentials(secret: .inline("s")),
            tokenURL: "http://127.0.0.1:1/token")
        let tried = Mutex<[TokenForm.Style]>([])
        let token: String = try await cache.authorization(
            options, userAgent: "a", timeoutMilliseconds: 600_000
        ) {
            (request) throws(TransportFailure) in
            let style: TokenForm.Style = request.headers["Authorization"] == nil ? .parameters : .header
            tried.withLock { $0.append(style) }
            guard style == accepted else { return IncomingResponse(status: 401) }
            return IncomingResponse(status: 200, body: Array(#"{"access_token":"t"}"#.utf8))
        }
        cache.forget(token, of: options)
        return tried.withLock { $0 }
    }

    @Test func `the way to send the secret is remembered for each client, until a reload`() async throws {
        let cache = TokenCache()
        #expect(try await Self.triedStyles(cache, client: "a", accepted: .header) == [.header])
        #expect(
            try await Self.triedStyles(cache, client: "b", accepted: .parameters) == [.header, .parameters])
        #expect(try await Self.triedStyles(cache, client: "a", accepted: .header) == [.header])
        #expect(try await Self.triedStyles(cache, client: "b", accepted: .parameters) == [.parameters])
        cache.forget()
        #expect(try await Self.triedStyles(cache, client: "b", accepted: .header) == [.header])
    }

    @Test func `an assertion is sent with the scopes, unless a parameter replaces them`() {
        var options = OAuth2Options(
            clientID: "c", grant: .jwtBearer(.init(key: .inline(""))), tokenURL: "http://127.0.0.1:1/token")
        func scopes(_ options: OAuth2Options) -> [String] {
            let body: String = String(decoding: TokenForm.assertion("jwt", options), as: UTF8.self)
            return URLQuery.parse(body).parameters.filter { $0.0 == "scope" }.map(\.1)
        }
        #expect(scopes(options) == [])
        options.scopes = ["a", "b"]
        #expect(scopes(options) == ["a b"])
        options.parameters = [.init(name: "scope", value: "c")]
        #expect(scopes(options) == ["c"])
    }

    enum DirectOutcome: Sendable {
        case status(Int)
        case failure(TransportFailure.Kind)
        case brokenBody
    }

    @Test(
        arguments: [
            ("https", .status(200), false), ("https", .status(403), false), ("https", .status(502), false),
            ("https", .brokenBody, false), ("https", .failure(.setup), false),
            ("http", .failure(.connection), false),
            ("http", .failure(.timeout), false), ("https", .failure(.connection), true),
            ("HTTPS", .failure(.timeout), true),
        ] as [(String, DirectOutcome, Bool)])
    func `the receiver's proxy is tried only for an HTTPS endpoint that gave no response`(
        scheme: String, direct: DirectOutcome, usesProxy: Bool
    ) async throws {
        var options = OAuth2Options(
            clientID: "c", grant: .clientCredentials(secret: .inline("s")), tokenURL: "\(scheme)://far/token")
        options.fallbackProxy = OAuth2Options.FallbackProxy(.url("http://proxy", noProxy: ""))
        let sent = Mutex<[OutgoingRequest]>([])
        let token = try? await TokenCache().authorization(
            options, userAgent: "a", timeoutMilliseconds: 600_000
        ) { (request) throws(TransportFailure) in
            sent.withLock { $0.append(request) }
            var response = IncomingResponse(status: 200, body: Array(#"{"access_token":"t"}"#.utf8))
            guard request.options.proxy == .none else { return response }
            switch direct {
            case .status(let status): response.status = status
            case .failure(let kind): throw TransportFailure(kind, "failed")
            case .brokenBody: response.bodyFailure = TransportFailure(.connection, "reset")
            }
            return response
        }
        let requests: [OutgoingRequest] = sent.withLock { $0 }
        #expect(requests[0].options.proxy == .none && requests[0].timeoutMilliseconds > 400_000)
        let proxied: [OutgoingRequest] = requests.filter { $0.options.proxy != .none }
        #expect(proxied.count == (usesProxy ? 1 : 0))
        guard usesProxy else { return }
        #expect(token == "Bearer t")
        #expect(proxied.allSatisfy { !$0.options.followRedirects && $0.timeoutMilliseconds <= 10_000 })
    }

    @Test func `a proxy that oauth2 names is the only way to the endpoint`() async {
        let server = LoopbackServer { _ in .respond(200, [], #"{"access_token":"t"}"#) }
        let open = LoopbackServer { _ in .respond(200, [], #"{"access_token":"p"}"#) }
        let (shut, lost) = (LoopbackServer { _ in .hangUp }, LoopbackServer { _ in .respond(502) })
        var found: [String] = []
        for proxy in [open, shut, lost] {
            let client = HTTPClient()
            var options = Self.options(server)
            options.proxy = .url(proxy.url(), noProxy: "")
            let before = server.received.count
            let response = try? await client.send(Self.post(server.url("/hook"), options))
            let seen = server.received[before...].map { $0.headers["Authorization"]?.prefix(8) ?? "" }
            found.append("\(response?.status ?? 0) \(seen)")
            client.stop(graceMilliseconds: 0)
        }
        #expect(found == [#"200 ["Bearer p"]"#, "0 []", "0 []"])
        for end in [server, open, shut, lost] { end.stop() }
    }

    @Test func `a signed assertion replaces the secret`() async throws {
        let server = LoopbackServer { request in
            Self.isToken(request)
                ? .respond(200, [], #"{"access_token":"j","token_type":"bearer"}"#) : .respond(200)
        }
        let client = HTTPClient()
        let directory = TestDirectory()
        let key = directory.path + "/key.pem"
        OpenSSLServer.run(["genrsa", "-out", key, "2048"])
        var options = Self.options(server)
        options.grant = .jwtBearer(
            OAuth2Options.Assertion(
                key: .file(key), keyID: "k1", algorithm: "RS384", issuer: "me",
                claims: [.init(name: "role", json: "[1,true]")]))
        _ = try await client.send(Self.post(server.url("/hook"), options))
        let body = String(decoding: server.received[0].body, as: UTF8.self)
        let assertion = URLQuery.parse(body).parameters.first { $0.0 == "assertion" }?.1 ?? ""
        let parts = assertion.split(separator: ".").map { try? Base64.unpaddedURL.decode(String($0)) }
        #expect(parts.count == 3)
        #expect(
            String(decoding: (parts.first ?? nil) ?? [], as: UTF8.self)
                == #"{"alg":"RS384","kid":"k1","typ":"JWT"}"#)
        let claims = try JSONValue(parsing: parts[1] ?? [])
        #expect(claims["role"] == .array([.number("1"), .bool(true)]))
        #expect(claims["scope"] == .string("a b"))
        #expect(claims["sub"] == .string("c id"))
        #expect(claims["aud"] == .string(server.url("/token")))
        // OpenSSL verifies the signature.
        let (text, signature) = (directory.path + "/text", directory.path + "/signature")
        TestFile.write(String(assertion[..<(assertion.lastIndex(of: ".") ?? assertion.endIndex)]), to: text)
        TestFile.write(parts[2] ?? [], to: signature)
        #expect(
            OpenSSLServer.run(["dgst", "-sha384", "-prverify", key, "-signature", signature, text])
                .contains("Verified OK"))
        #expect(server.received[1].headers["Authorization"] == "Bearer j")
        client.stop(graceMilliseconds: 0)
        server.stop()
    }
}

import AMMessages
import AMTesting
import AMText
import Testing

@testable import AMHTTPClient

/// What the client reports contains no password of a URL, no query of a redirect and no token.
@Suite(.exclusive) struct ClientSecretTests {
    private static func respond(_ request: LoopbackServer.Received) -> LoopbackServer.Reply {
        func redirect(_ location: String) -> LoopbackServer.Reply { .respond(302, [("Location", location)]) }
        switch request.target.prefix(while: { $0 != "?" }) {
        case "/loop": return redirect("/loop?key=MARK")
        case "/invalid": return redirect("http://127.0.0.1:MARK/")
        case "/to-invalid": return redirect("/invalid?key=MARK")
        case "/to-broken": return redirect("/broken?key=MARK")
        case "/to-page": return redirect("/page?key=MARK")
        case "/token":
            return .respond(200, [("Content-Type", "application/json")], #"{"access_token":"MARK-token"}"#)
        case "/echo": return .respond(403, [], "rejected: \(request.headers["Authorization"] ?? "")")
        case "/page": return .respond(200)
        default: return .hangUp
        }
    }

    /// Each row has the URL, the token URL if there is one, and a part of what is reported.
    @Test(arguments: [
        ("http://me:MARK@HOST/%zz", "", "invalid URL escape"),
        ("http://me:MARK/@HOST/", "", "invalid port"),
        (#"http://me:a"MARK/@HOST/"#, "", #"invalid port "<secret>" after host"#),
        ("http://me:MARK@HOST/broken", "", "me:***@"),
        ("http://HOST/loop", "", "stopped after 10 redirects"),
        ("http://HOST/invalid", "", "failed to parse Location header"),
        ("http://HOST/to-invalid", "", "failed to parse Location header"),
        ("http://HOST/to-broken", "", "/broken\""),
        ("http://HOST/to-page", "", "/page"),
        ("http://me:MARK@HOST/page", "http://me:MARK@HOST/broken?key=MARK", "/broken\""),
        ("http://me:MARK@HOST/%zz", "http://HOST/broken", "xxxxx@"),
        ("http://HOST/page", "http://me:MARK@HOST/%zz", "invalid URL escape"),
        ("http://HOST/echo", "http://HOST/token", "rejected: Bearer <secret>"),
    ])
    func `no error and no response shows a secret`(url: String, tokenURL: String, expected: String) async {
        let (server, client) = (LoopbackServer(Self.respond), HTTPClient())
        let host = "127.0.0.1:\(server.port)"
        var request = OutgoingRequest(method: "POST", url: url.replacing("HOST", with: host))
        if !tokenURL.isEmpty {
            request.options.authorization = .oauth2(
                OAuth2Options(
                    clientID: "me", grant: .clientCredentials(secret: .inline("MARK-secret")),
                    tokenURL: tokenURL.replacing("HOST", with: host)))
        }
        let reported: String
        do throws(TransportFailure) {
            let response = try await client.send(request)
            reported = String(decoding: response.body, as: UTF8.self) + (response.urlOfGET ?? "")
        } catch {
            reported = "\(error.text) \(error.cause)"
        }
        #expect(reported.contains(expected) && !reported.contains("MARK"), "\(reported)")
        client.stop(graceMilliseconds: 0)
        server.stop()
    }
}

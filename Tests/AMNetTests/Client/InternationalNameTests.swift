import AMMessages
import AMTesting
import Testing

@testable import AMHTTPClient

/// Host names that are not ASCII.
@Suite(.exclusive) struct InternationalNameTests {
    @Test(
        arguments: [
            ("störung.test", "xn--strung-xxa.test"), ("STÖRUNG.Test.", "xn--strung-xxa.test."),
            ("st%C3%B6rung.test", "xn--strung-xxa.test"), ("sto\u{308}rung.test", "xn--strung-xxa.test"),
            ("straße.test", "xn--strae-oqa.test"), ("告警。test", "xn--4rr859j.test"),
            ("☃.test", "xn--n3h.test"),
            ("hook\u{200B}.test", "hook.test"), ("A_b--c.Test", "A_b--c.Test"),
            ("[fe80::1%25eth0]", "[fe80::1%25eth0]"),
        ])
    func `a name is converted, and an ASCII host stays as it is`(written: String, host: String) throws {
        let url = try TargetURL(parsing: "https://u:p@\(written):8443/a")
        #expect(url.obstacle == nil)
        #expect(url.requested == "https://\(host):8443/a")
    }

    @Test(
        arguments: [
            "ß☃.test", "a\u{200D}b.test", "\u{200B}", "a／b.test", "a＠b.test", "a：1", "%FF.test",
            String(repeating: "ü", count: 70),
        ])
    func `a name without an ASCII form is not turned into another host`(host: String) throws {
        let cause = "cannot convert the host name to ASCII: "
        #expect(try TargetURL(parsing: "http://\(host)/").obstacle?.hasPrefix(cause) == true)
        let url = try TargetURL(parsing: "http://a.test/")
        #expect(try url.resolving("//\(host)/").obstacle?.hasPrefix(cause) == true)
        let route = ProxyChoice(.url("http://\(host)", noProxy: ""), environment: [:]).route(to: url)
        if case .refused(let text) = route { #expect(text.contains(cause)) } else { Issue.record("\(route)") }
        let failure = #expect(throws: TransportFailure.self) {
            try WebSocketHandshake("ws://\(host)/", HTTPClientOptions(), environment: [:], nonce: [])
        }
        #expect(failure?.text.hasPrefix(cause) == true)
    }

    @Test(
        arguments: ["büro.test", ".BÜRO.test", "*.büro.test:80", "xn--bro-hoa.test"],
        ["a.büro.test", "a.xn--bro-hoa.test"])
    func `no_proxy matches either form`(list: String, host: String) throws {
        let choice = ProxyChoice(.url("http://proxy", noProxy: list), environment: [:])
        #expect(choice.route(to: try TargetURL(parsing: "http://\(host)/")) == .direct)
        #expect(choice.route(to: try TargetURL(parsing: "http://a.buro.test/")) != .direct)
    }

    @Test func `the server and a redirect's target get the converted name, and the credentials`() async throws
    {
        let server = LoopbackServer { request in
            let port = request.headers["Host"]?.split(separator: ":").last ?? ""
            return request.target == "/"
                ? .respond(307, [("Location", "http://ö.b%C3%BCro.localhost:\(port)/next")]) : .respond(200)
        }
        let client = HTTPClient(names: .withoutHosts)
        var options = HTTPClientOptions()
        options.authorization = .credentials(type: "Bearer", .inline("t"))
        let request = OutgoingRequest(
            method: "POST", url: "http://büro.localhost:\(server.port)/", options: options)
        #expect(await client.status(of: request) == "200")
        let hosts = ["xn--bro-hoa", "xn--nda.xn--bro-hoa"].map { "\($0).localhost:\(server.port)" }
        #expect(server.received.compactMap { $0.headers["Host"] } == hosts)
        #expect(server.received.map { $0.headers["Authorization"] } == ["Bearer t", "Bearer t"])
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    @Test func `without the library, the error says what to install`() {
        let failure = #expect(throws: InternationalName.Failure.self) {
            try InternationalName.load("libmissing.so.0").get()
        }
        #expect(failure?.text.contains("libidn2 cannot be loaded (libmissing.so.0: ") == true)
        #expect(failure?.text.hasSuffix("install the package libidn2-0 or libidn2") == true)
    }
}

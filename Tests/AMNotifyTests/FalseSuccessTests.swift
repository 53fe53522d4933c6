import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Responses with status 200 that say that the notification reached nobody, or not everybody.
@Suite struct FalseSuccessTests {
    @Test func `a Pushover user without a device is not notified`() async throws {
        let attempt = try await OneAttempt(
            "pushover", "{user_key: u, token: t}",
            service: OneAttempt.responding(200, #"{"status":1,"info":"no active devices to send to"}"#))
        #expect(
            attempt.outcome
                == "failed, clientError: error response from Pushover: no active devices to send to")
    }

    private static let signInPage = {
        var page = IncomingResponse(status: 200, body: Array("<html>Sign in</html>".utf8))
        page.followsDroppedBody = true
        return page
    }()

    @Test(arguments: [
        ("pagerduty", "routing_key: k"), ("discord", "webhook_url: 'http://h/'"),
        ("msteamsv2", "webhook_url: 'http://h/'"), ("ntfy", "server_url: 'http://h/', topic: t"),
    ])
    func `a redirect that drops the message is a failure`(kind: String, keys: String) async throws {
        let configuration = try SecretEchoTests.load(kind, keys)
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let ready = try configuration.receivers[0].build(IntegrationResources(files: files))[0]
        let alert = TestAlert(labels: [], annotations: [], isResolved: false, source: "", at: .epoch)
        let notification = alert.notification(
            to: Receiver(name: "r"), ready.reference, number: 1, until: SteadyTime(nanoseconds: 1))
        let context = IntegrationContext(
            http: { _ in .success(Self.signInPage) }, readFile: { _ in .success([]) }, externalURL: "",
            userAgent: "", millisecondsLeft: { _ in 9_000 })
        let ending = await DeliveryAttempt.make(notification, by: ready.integration, over: context)
        var rejection = ""
        if case .failed(let text, false, _) = ending.result { rejection = text }
        #expect(rejection.hasPrefix("a redirect turned the request into a GET"))
    }

    @Test(arguments: [
        ("text/html; charset=utf-8", "<form>", true), ("", "\n<!DOCTYPE html><title>Sign in</title>", true),
        ("application/json", #"{"ok":false}"#, true), ("application/json", #"{"rows":1}"#, false),
        ("text/plain", "done", false), ("text/xml", "<result/>", false),
        ("text/html; charset=utf-8", "OK", false),
        ("text/html", "", false), ("application/xhtml+xml", "1", false),
        ("text/html", String(repeating: "\n", count: 600) + "<!-- Notice -->\n<title>Sign in</title>", true),
    ])
    func `a webhook fails if that redirect ends in HTML, and otherwise warns once`(
        type: String, body: String, fails: Bool
    ) async throws {
        let attempts = try Attempts("webhook", "{url: 'http://h/'}") { _ in
            var page = IncomingResponse(status: 200, body: Array(body.utf8))
            if !type.isEmpty { page.headers.add("Content-Type", type) }
            page.followsDroppedBody = true
            return .success(page)
        }
        for _ in 1...2 {
            let outcome: String = await attempts.attempt()
            #expect(outcome.hasPrefix(fails ? "failed" : "delivered"))
            #expect(outcome.hasSuffix("set success_pattern") == fails)
        }
        #expect(attempts.lines.count == (fails ? 0 : 1))
        #expect(await attempts.attempt([Attempts.resolved]) == "delivered")
    }

    @Test(arguments: [("Sign", "delivered"), ("done", "failed")])
    func `a pattern decides about a webhook's redirect`(pattern: String, ending: String) async throws {
        let attempts = try Attempts("webhook", "{url: 'http://h/', success_pattern: \(pattern)}") { _ in
            .success(Self.signInPage)
        }
        #expect(await attempts.attempt().hasPrefix(ending))
        #expect(attempts.lines.isEmpty)
    }

    @Test(arguments: [(400, "clientError"), (403, "authError"), (429, "rateLimited"), (502, "serverError")])
    func `the refusals of Telegram have their reasons`(code: Int, reason: String) async throws {
        let attempts = try Attempts("telegram", "{bot_token: t, chat_id: 1}") { _ in
            Attempts.response(code, #"{"ok":false,"error_code":\#(code),"description":"no"}"#)
        }
        #expect(await attempts.attempt().hasPrefix("retry, \(reason):"))
    }

    @Test func `a failure in the response of VictorOps is a failure`() async throws {
        let attempt = try await OneAttempt(
            "victorops", "{api_key: k, routing_key: r, api_url: 'http://h/'}",
            service: OneAttempt.responding(200, #"{"result":"failure","message":"Missing fields"}"#))
        #expect(attempt.outcome == "failed, clientError: error response from VictorOps: Missing fields")
    }

    @Test(arguments: [
        (#""invaliduser":"a|b""#, "invalid users: a, b"), (#""invalidparty":"7""#, "invalid parties: 7"),
        (#""invalidtag":"9","unlicenseduser":"c""#, "invalid tags: 9; users without a licence: c"),
        (#""invaliduser":"","invalidparty":"""#, ""),
    ])
    func `recipients that WeChat does not reach make the delivery partial`(_ lists: String, _ names: String)
        async throws
    {
        let attempts = try Attempts("wechat", "{corp_id: c, api_secret: s, api_url: 'http://h/'}") { _ in
            Attempts.response(200, #"{"access_token":"t","errcode":0,\#(lists)}"#)
        }
        let expected = names.isEmpty ? "delivered" : "partial: WeChat did not reach \(names)"
        #expect(await attempts.attempt() == expected)
        #expect(attempts.lines.count == (names.isEmpty ? 0 : 1))
    }
}

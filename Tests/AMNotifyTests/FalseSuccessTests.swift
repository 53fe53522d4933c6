import AMBytes
import AMNotify
import Testing

/// Responses with status 200 that say that the notification reached nobody, or not everybody.
@Suite struct FalseSuccessTests {
    @Test func `a Pushover user without a device is not notified`() async throws {
        let attempt = try await OneAttempt(
            "pushover", "{user_key: u, token: t}",
            service: OneAttempt.answering(200, #"{"status":1,"info":"no active devices to send to"}"#))
        #expect(
            attempt.outcome
                == "failed, clientError: error response from Pushover: no active devices to send to")
    }

    @Test func `a failure in the response of VictorOps is a failure`() async throws {
        let attempt = try await OneAttempt(
            "victorops", "{api_key: k, routing_key: r, api_url: 'http://h/'}",
            service: OneAttempt.answering(200, #"{"result":"failure","message":"Missing fields"}"#))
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

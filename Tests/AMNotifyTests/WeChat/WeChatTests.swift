import AMMessages
import AMNotify
import AMText
import Testing

/// How WeChat's token is fetched, kept and dropped.
@Suite struct WeChatTests {
    private static let entry = "{corp_id: '{{ \"c\" }}', api_secret: s, api_url: 'http://h/?x=1'}"

    /// A service that issues a token, and responds to messages with a string.
    private static func service(_ body: String, token: String = "{\"access_token\":\"T\"}")
        -> Attempts.Service
    {
        { request in Attempts.response(200, request.url.contains("gettoken") ? token : body) }
    }

    @Test func `a token is used for two hours, and replaced when WeChat calls it expired`() async throws {
        let good = try Attempts("wechat", Self.entry, service: Self.service("{\"errcode\":0}"))
        var results = [await good.attempt(), await good.attempt()]
        good.wait(.hours(2))
        results.append(await good.attempt())
        good.wait(.seconds(1))
        results.append(await good.attempt())
        let methods = good.sent.map(\.method)
        let expired = try Attempts(
            "wechat", Self.entry, service: Self.service("{\"errcode\":42001,\"errmsg\":\"old\"}"))
        let failures = [await expired.attempt(), await expired.attempt()]
        #expect(results == ["delivered", "delivered", "delivered", "delivered"])
        #expect(methods == ["GET", "POST", "POST", "POST", "GET", "POST"])
        #expect(failures == ["retry, other: old", "retry, other: old"] && expired.sent.count == 4)
    }

    @Test func `an invalid token is replaced, and a busy system is retried`() async throws {
        let invalid = try Attempts(
            "wechat", Self.entry, service: Self.service("{\"errcode\":40014,\"errmsg\":\"bad\"}"))
        let busy = try Attempts(
            "wechat", Self.entry, service: Self.service("{\"errcode\":-1,\"errmsg\":\"busy\"}"))
        let busyToken = try Attempts(
            "wechat", Self.entry, service: Self.service("", token: "{\"errcode\":-1,\"errmsg\":\"busy\"}"))
        var results: [String] = []
        for attempts in [invalid, busy, busyToken] {
            for _ in 0..<2 { results.append(await attempts.attempt()) }
        }
        #expect(Set(results) == ["retry, other: bad", "retry, other: busy"])
        #expect(
            [invalid, busy].map { $0.sent.map(\.method) } == [
                ["GET", "POST", "GET", "POST"], ["GET", "POST", "POST"],
            ])
    }

    @Test(arguments: ["text", "markdown"])
    func `a long message is cut between characters, and shows it`(_ type: String) async throws {
        let message = String(repeating: "磁盘", count: 400)
        let attempts = try Attempts(
            "wechat", "{corp_id: c, api_secret: s, message_type: \(type), message: \(message)}",
            service: Self.service("{}"))
        _ = await attempts.attempt()
        let sent = StrictService.json(try #require(attempts.sent.last))[type]?["content"]?.string
        #expect(sent == String(message.prefix(681)) + "…")
    }

    @Test func `the query of the URL is used only for the message`() async throws {
        let attempts = try Attempts("wechat", Self.entry, service: Self.service("{}"))
        let result = await attempts.attempt()
        let urls = attempts.sent.map(\.url)
        #expect(
            result == "delivered"
                && urls == [
                    "http://h/gettoken?corpid=c&corpsecret=s", "http://h/message/send?access_token=T&x=1",
                ])
    }

    @Test func `failures say whether a retry makes sense, and show no URL`() async throws {
        let refused = "Get \"<redacted>\": dial tcp 127.0.0.1:1: connect: connection refused"
        let table: [(String, Attempts.Service)] = [
            ("retry, other: \(refused)", Attempts.refuses),
            (
                "failed, other: invalid APISecret for CorpID: {{ \"c\" }}",
                Self.service("", token: "{\"access_token\":\"\"}")
            ),
            ("failed, other: EOF", Self.service("", token: "")),
            ("failed, other: no", Self.service("{\"errcode\":1,\"errmsg\":\"no\"}")),
            ("retry, other: unexpected end of JSON input", Self.service("")),
            (
                "retry, clientError: unexpected status code 404",
                { request in
                    request.method == "GET"
                        ? Attempts.response(404, "{\"access_token\":\"T\"}")
                        : Attempts.response(404, "{\"errcode\":0}")
                }
            ),
        ]
        var faults: [String] = []
        for (expected, service) in table {
            let result = await (try Attempts("wechat", Self.entry, service: service)).attempt()
            if result != expected { faults.append(result) }
        }
        #expect(faults == [])
    }
}

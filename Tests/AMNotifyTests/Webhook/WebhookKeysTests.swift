import AMConfig
import AMCore
import AMMessages
import AMTesting
import AMText
import Testing

@testable import AMNotify

/// The keys of webhooks that Alertmanager does not have.
@Suite struct WebhookKeysTests {
    private static let alert = Attempts.alert(
        ["build": "12"], annotations: ["summary": "Disk full: 97% & more"])

    private static func findings(_ file: String) -> [String] {
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let options = ConfigCheck.Options(environment: environment, explains: true)
        let checked = ConfigCheck(options, files: FileAccess(read: { _ in [] }, glob: { _ in [] }))
            .check(Array(file.utf8), path: "f")
        return checked.findings.filter { $0.severity > .note }
            .map { "\($0.severity) \($0.path)".replacing("receivers[0].webhook_configs[0].", with: "") }
    }

    @Test(arguments: [
        ("method: GET", "GET  "),
        ("method: PUT, body: ' {{ .Status }}', content_type: text/plain", "PUT text/plain  firing"),
        ("body: '{{ .No.Such }}'", #"POST application/json "[FIRING:1] A\n"#),
        ("body: '{{ .No.Such }}', content_type: text/plain", "POST text/plain [FIRING:1] A\n"),
        (
            "form: {t: '{{ .CommonAnnotations.summary }}', a b: 1}",
            "POST application/x-www-form-urlencoded a+b=1&t=Disk+full%3A+97%25+%26+more"
        ),
        (
            "payload_as_text: true, payload: {a: ['+1', 2, true, '', '{{ .CommonLabels.build }}', 'b: c']}",
            #"POST application/json {"a":["+1",2,true,"","12","b: c"]}"#
        ),
        ("payload_as_text: false, payload: ['+1', 'b: c']", #"POST application/json [1,{"b":"c"}]"#),
        ("payload: ['+1', 'b: c', '{{ len .Alerts }}']", #"POST application/json ["+1","b: c",1]"#),
        ("payload: 'text: {{ .Status }} # for the bot'", #"POST application/json {"text":"firing"}"#),
        ("payload_as_text: true, payload: 'b: c'", #"POST application/json "b: c""#),
    ])
    func `the request is as the entry says`(keys: String, start: String) async throws {
        let hook = try MockChat("webhook", keys)
        #expect(await hook.attempt { $0.alerts = [Self.alert] } == "delivered")
        let request = hook.sent[0]
        #expect("\(request.method) \(request.headers["Content-Type"] ?? "") \(request.text)".hasPrefix(start))
        #expect(request.body.isEmpty == (request.method == "GET"))
        #expect(hook.logged == [])
    }

    @Test(arguments: [
        (#"{"errcode":130101,"errmsg":"too fast"}"#, "errcode 130101: too fast"),
        (#"{"errcode":"40058"}"#, "errcode 40058"), (#"{"errcode":-1,"ok":true}"#, "errcode -1"),
        (#"{"errcode":"M_FORBIDDEN"}"#, "errcode M_FORBIDDEN"),
        (#"{"ok":false,"error":"no_text"}"#, "ok is false: no_text"),
        (#"{"errcode":200,"ok":true,"success":false}"#, "success is false"),
    ])
    func `a rejection inside a 200 fails a page, but not a resolution`(body: String, cause: String)
        async throws
    {
        let hook = try MockChat("webhook", response: (200, body))
        let error: String = "the response with status code 200 reports an error: \(cause)"
        let outcome: String = await hook.attempt { $0.alerts = [Attempts.resolved, Self.alert] }
        #expect(outcome == "failed other: \(error); if that is a success, set success_pattern")
        #expect(hook.logged == [])
        for _ in 1...2 { #expect(await hook.attempt { $0.alerts = [Attempts.resolved] } == "delivered") }
        #expect(hook.logged.map { $0.contains(cause) } == [true])
        #expect(
            try await MockChat("webhook", "success_pattern: .", response: (200, body)).attempt()
                == "delivered")
    }

    @Test(arguments: [
        (#"{"code":11232,"msg":"limited"}"#, "code 11232: limited"), (#"{"errcode":0}"#, ""), ("ok", ""),
        (#"{"errcode":"0000"}"#, ""), (#"{"errcode":200,"errmsg":"ok"}"#, ""), (#"{"errcode":null}"#, ""),
        (#"{"code":200,"msg":"ok"}"#, ""), (#"{"code":1000,"msg":"ok","success":true}"#, ""),
        (#"{"code":7}"#, ""), (#"{"result":{"ok":false}}"#, ""), ("<html>Thanks</html>", ""),
    ])
    func `any other 200 is a success, with at most one warning`(body: String, warning: String) async throws {
        let hook = try MockChat("webhook", response: (200, body))
        for _ in 1...2 { #expect(await hook.attempt() == "delivered") }
        #expect(hook.logged.map { $0.contains(warning) } == (warning.isEmpty ? [] : [true]))
    }

    @Test func `a body without the pattern fails, and is cut after its secrets are hidden`() async throws {
        let keys = #"success_pattern: '"errcode":\s*0\b', signing_secret: whsec_MARKMARKMARK"#
        #expect(
            try await MockChat("webhook", keys, response: (200, #"{"errcode": 0}"#)).attempt() == "delivered")
        let start = String(repeating: "x", count: 190)
        let outcome = try await MockChat("webhook", keys, response: (200, start + "MARKMARKMARK" + start))
            .attempt()
        #expect(outcome.hasPrefix("failed other: the response with status code 200 does not match"))
        #expect(outcome.hasSuffix(": \(start)<secret>x…"))
    }

    @Test func `each secret gives the signature of Standard Webhooks`() throws {
        var context = IntegrationContext(
            http: Attempts.refuses, readFile: { _ in .success([]) }, externalURL: "", userAgent: "",
            millisecondsLeft: { _ in 1 })
        context.machine.now = { Timestamp(seconds: 1_767_225_600) }
        let secret = "whsec_ZXhhbXBsZS1leGFtcGxlLWV4YW1wbGUt"
        let signature = try #require(WebhookSignature(secrets: "\(secret)\r\n\(secret)"))
        let one = "v1,eJJ0PiSjEnzbNhK96ZhbqzdKtz5XqhPTmaH3R6qLgAo="
        let headers = signature.headers(id: "msg_1", body: Array(#"{"a":1}"#.utf8), over: context)
        #expect(headers.map(\.value) == ["msg_1", "1767225600", "\(one) \(one)"])
    }

    @Test func `nothing is sent unsigned if the file has no secret`() async throws {
        let hook = try MockChat("webhook", "signing_secret_file: /other")
        #expect(await hook.attempt().hasPrefix("failed other: signing_secret must be"))
        #expect(hook.sent.isEmpty)
    }

    @Test func `the examples of the manual have no findings`() throws {
        let page = try VectorFile.text("../../docs/reference/delivery.md")
        let recipes = try #require(page.split(separator: "\n## ").first { $0.hasPrefix("Webhooks\n") })
        let examples =
            recipes.split(separator: "```yaml\n").dropFirst().map { String($0.prefix { $0 != "`" }) }
            + [try VectorFile.text("../../examples/integrations/dingtalk.yml")]
        #expect(examples.map { Self.findings($0) } == [[], [], []])
    }
}

import AMBytes
import AMConfig
import AMCore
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
        return checked.findings.filter { $0.code == "payload-read-as-yaml" || $0.severity > .note }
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
    ])
    func `the request is as the entry says`(keys: String, start: String) async throws {
        let hook = try MockChat("webhook", keys)
        #expect(await hook.attempt { $0.alerts = [Self.alert] } == "delivered")
        let request = hook.sent[0]
        #expect("\(request.method) \(request.headers["Content-Type"] ?? "") \(request.text)".hasPrefix(start))
        #expect(request.body.isEmpty == (request.method == "GET"))
        #expect(hook.logged == [])
    }

    /// Each row has a string of the payload, the finding of `check-config`, whether the log warns.
    private static let strings: [(String, String, Bool)] = [
        ("+12125550101", "warning", true), ("12", "warning", true), ("### {{ .Status }}", "warning", true),
        ("[{{ .Status }}]", "warning", true), ("Status: {{ .Status }}", "warning", true),
        ("{{ .CommonAnnotations.summary }}", "note", true), ("{{ .CommonLabels.build }}", "note", true),
        ("Build {{ .CommonLabels.build }}", "note", false), ("{{ .CommonLabels | toJson }}", "", false),
        ("{{ len .Alerts }}", "", false), ("[1, 2]", "", false), ("It is {{ .Status }}", "", false),
    ]

    @Test(arguments: strings)
    func `a text that does not arrive as text is named`(text: String, finding: String, warns: Bool)
        async throws
    {
        let payload = "payload: {a: [{b: '\(text)'}]}"
        let file =
            "{route: {receiver: r}, receivers: [{name: r, webhook_configs: [{url_file: u, \(payload)}]}]}"
        #expect(Self.findings(file) == (finding.isEmpty ? [] : ["\(finding) payload.a[0].b"]))
        #expect(
            Self.findings(file.replacing("url_file", with: "<<: {payload_as_text: false}, url_file")) == [])
        let hook = try MockChat("webhook", payload)
        for _ in 1...2 { await hook.attempt { $0.alerts = [Self.alert] } }
        #expect(hook.logged.count { $0.contains("payload.a[0].b") } == (warns ? 1 : 0))
    }

    @Test(arguments: [
        (#"{"errcode":130101,"errmsg":"too fast"}"#, "errcode 130101: too fast"),
        (#"{"errcode":"40058"}"#, "errcode 40058"),
        (#"{"code":11232,"msg":"limited"}"#, "code 11232: limited"),
        (#"{"ok":false,"error":"no_text"}"#, "ok is false: no_text"), (#"{"errcode":0}"#, ""), ("ok", ""),
        (#"{"code":200,"msg":"ok"}"#, ""), (#"{"code":1000,"msg":"ok","success":true}"#, ""),
        (#"{"code":7}"#, ""),
    ])
    func `a refusal inside a 200 is a success, with one warning`(body: String, warning: String) async throws {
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

import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// The findings about entries that are valid, and lose notifications or presses.
struct EntryProblemTests {
    private static let mail = "from: a@b, smarthost: 'h:25', to: 'First <a@b>, c@d'"
    private static let call =
        "account_sid: AC1, auth_token_file: /t, from: '+12125550100', to: '+12125550101', call: true"
    private static let room = "homeserver_url: 'http://h', room_id: '!r', access_token_file: /t"

    /// The codes of the warnings.
    private static func codes(_ kind: String, _ entry: String, linkBase: String? = nil) -> [String] {
        let source = """
            route: {receiver: a, group_by: [...]}
            silence_policy: {max_duration: 2h}
            receivers: [{name: a, \(kind)_configs: [{\(entry)}]}]
            """
        var options = ConfigCheck.Options(
            environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }),
            explains: true)
        options.review.linkBase = linkBase
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let checked = ConfigCheck(options, files: files).check(Array(source.utf8), path: "am.yml")
        return checked.rejection.map { [$0.text] }
            ?? checked.findings.filter { $0.severity > .note }.map(\.code)
    }

    @Test(arguments: [
        ("email", "\(mail), headers: {bcc: c@d, Cc: 'Second <e@f>'}", []),
        ("ntfy", "server_url: 'http://h/pager/', topic: pager", ["topic-in-server-url"]),
        ("ntfy", "server_url: 'https://ntfy.sh/pager', topic_file: /t", ["topic-in-server-url"]),
        ("ntfy", "server_url: 'http://h/ntfy', topic: pager, priority: urgent", []),
        ("ntfy", "server_url: 'http://h', topic: t, priority: critical", ["service-limit"]),
        (
            "ntfy", "server_url: 'http://h', topic: t, ack_button: true, ack_duration: 3h",
            ["ack-duration-refused"]
        ),
        (
            "telegram", "bot_token: t, chat_id: 1, ack_button: true, ack_duration: 3h",
            ["ack-duration-refused"]
        ),
        ("twilio", "\(call), ack_button: true, ack_duration: 3h", ["ack-duration-refused"]),
        ("twilio", "\(call), ack_button: true, ack_duration: 2h", []),
        ("twilio", call.replacing("+12125550101", with: "***0101"), ["placeholder"]),
        ("matrix", "\(room), mentions: '@reader'", ["service-limit"]),
        ("matrix", "\(room), mentions: '@reader:h, all'", []),
    ])
    func `an entry is reported if its service would not do what it says`(
        kind: String, entry: String, codes: [String]
    ) {
        #expect(Self.codes(kind, entry) == codes)
    }

    @Test(arguments: [
        (#"body: '{"text": "{{ .CommonAnnotations.summary }}"}'"#, true),
        (#"body: '{"text": "{{ range .Alerts }}{{ .Annotations.own }}{{ end }}"}'"#, true),
        (#"body: '{"n": {{ .CommonLabels.n }}, "at": "{{ .GroupLabels.path }}"}'"#, true),
        (#"body: '{"text": {{ .CommonAnnotations.summary | toJson }}, "state": "{{ .Status }}"}'"#, false),
        (#"body: '"{{ .CommonAnnotations.summary }}"', content_type: text/plain"#, false),
    ])
    func `a JSON body is reported if a quote would break it`(keys: String, isBroken: Bool) {
        #expect(Self.codes("webhook", "url: 'http://h/', " + keys) == (isBroken ? ["text-not-escaped"] : []))
    }

    @Test(arguments: [("", ["text-not-escaped"]), ("| urlquery", [])])
    func `a query is reported if an annotation would cut it`(function: String, codes: [String]) {
        let url = "http://h/?team={{ .GroupLabels.team }}&text={{ .CommonAnnotations.summary \(function) }}"
        #expect(Self.codes("webhook", "method: GET, url: '\(url)'") == codes)
    }

    @Test(arguments: [
        ("", false), ("http://alertmanager-0:9093", false), ("http://am.monitoring.svc:9093", false),
        ("https://AM.cluster.local", false), ("http://172.20.0.1", false), ("http://[fd00::1]:9093", false),
        ("http://127.0.0.1", false), ("https://ack.example.org", true), ("http://203.0.113.7", true),
    ])
    func `a key in a call needs a public address`(base: String, isPublic: Bool) {
        let codes = Self.codes("twilio", Self.call + ", ack_button: true", linkBase: base)
        #expect(codes == (isPublic ? [] : ["address-not-public"]))
        #expect(Self.codes("twilio", Self.call, linkBase: base) == [])
    }

    @Test(arguments: [
        ("Ops Alerts", true), ("R&D-1", true), ("12345", true), ("Twelve chars", false),
        ("2125550100", false),
        ("Büro", false),
    ])
    func `a text message may come from a name or a short code, and a call may not`(
        from: String, isValid: Bool
    ) {
        let entry = Self.call.replacing("+12125550100", with: from)
        #expect(Self.codes("twilio", entry.replacing(", call: true", with: "")).isEmpty == isValid)
        #expect(Self.codes("twilio", entry).first?.hasPrefix("from must be") == true)
    }

    @Test func `a body that is not JSON is logged when it is sent`() async throws {
        let end = try await OneAttempt("webhook", #"{url: 'http://h/', body: '{"a": {{ .Status }}}'}"#) { _ in
            .success(IncomingResponse(status: 200, body: []))
        }
        #expect(end.logged.count { $0.contains("not valid JSON") } == 1)
    }

    @Test func `ntfy gets the number of a priority's name`() async throws {
        let end = try await OneAttempt("ntfy", "{server_url: 'http://h', topic: t, priority: urgent}") { _ in
            .success(IncomingResponse(status: 200, body: Array(#"{"id":"a"}"#.utf8)))
        }
        #expect(end.sent.first?.text.contains(#""priority":5"#) == true)
    }
}

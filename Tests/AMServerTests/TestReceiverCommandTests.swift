import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMSystem
import AMTesting
import AMText
import Synchronization
import Testing

@testable import AMServer

/// `amserver test-receiver`: output, exit code and requests for each command line.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct TestReceiverCommandTests {
    private static let configuration = """
        route: {receiver: team}
        receivers:
        - name: team
          webhook_configs:
          - {url: 'http://far/HUSH-200'}
          - {url: 'http://far/HUSH-404', send_resolved: false}
          - {url: 'http://far/HUSH-429'}
          discord_configs: [{webhook_url: 'http://far/HUSH-200', title: '{{ template "own" }}'}]
        - name: spare
          webhook_configs: [{url: 'http://far/{{ .Missing.Field }}'}]
        - name: slow
          webhook_configs: [{url: 'http://far/never'}, {url: 'http://far/HUSH-200'}]
          wechat_configs: [{api_url: 'http://far/', corp_id: c, api_secret: HUSH-wechat}]
        - name: nobody
        templates: [t.tmpl]
        """

    private static let contents: [String: String] = [
        "alertmanager.yml": configuration, "t.tmpl": "{{ define \"own\" }}own words{{ end }}",
        "bad.yml": "BAD\n",
        "named.yml": """
        route: {receiver: team}
        receivers:
        - name: team
          webhook_configs:
          - url: 'http://far/200'
            payload: {api_key: HUSH-field, site: visible}
            http_config: {http_headers: {X-Api-Key: {values: [HUSH-header]}}}
          pagerduty_configs: [{routing_key: HUSH-key, url: 'http://far/?token=HUSH-parameter'}]
        """,
        "unrouted.yml": """
        route: {receiver: nobody}
        receivers:
        - name: nobody
        - name: new
          email_configs: [{to: team@far, from: am@far, smarthost: 'far:25', require_tls: false}]
          ntfy_configs: [{server_url: 'http://far/', topic: HUSH-topic, ack_button: true}]
        """,
    ]

    /// The receiver: responds with the status at the end of the URL.
    private static func response(_ request: OutgoingRequest) async -> Result<
        IncomingResponse, TransportFailure
    > {
        if request.url.contains("gettoken") || request.url.contains("message/send") {
            let body = #"{"access_token":"t","errcode":0,"invaliduser":"gone"}"#
            return .success(IncomingResponse(status: 200, body: Array(body.utf8)))
        }
        let path = request.url.replacing("?wait=true", with: "").split(separator: "-").last ?? ""
        guard let status = Int(path) else {
            // Ends when it is cancelled, as a request of the client does.
            let (never, hold) = AsyncStream.makeStream(of: Void.self)
            for await _ in never {}
            withExtendedLifetime(hold) {}
            return .failure(TransportFailure(.cancelled, "context canceled"))
        }
        var headers = HTTPFields()
        if status == 429 { headers.add("Retry-After", "7") }
        return .success(IncomingResponse(status: status, headers: headers, body: Array("words".utf8)))
    }

    /// Output, error and exit code of a command line in one text, and the requests that were sent.
    private static func run(_ arguments: [String]) async -> (text: String, sent: [OutgoingRequest]) {
        let sent = Mutex<[OutgoingRequest]>([])
        let text = await withCheckedContinuation { (done: CheckedContinuation<String, Never>) in
            let context = IntegrationContext(
                http: { request in
                    sent.withLock { $0.append(request) }
                    return await response(request)
                }, readFile: { _ in .success([]) }, externalURL: "http://am", userAgent: "AM/1",
                millisecondsLeft: { _ in 1_000 })
            // The command blocks its thread, so it must not run on one that the senders need.
            SystemThread.detached { done.resume(returning: reportText(arguments, context)) }
        }
        return (text, sent.withLock { $0 })
    }

    private static func reportText(_ arguments: [String], _ context: IntegrationContext) -> String {
        let files = FileAccess(
            read: { (path) throws(FileAccess.Failure) in
                guard let text = contents[path] else {
                    throw FileAccess.Failure("open \(path): no such file or directory")
                }
                return Array(text.utf8)
            },
            glob: { (pattern) throws(FileAccess.Failure) in contents[pattern] == nil ? [] : [pattern] })
        do throws(FlagError) {
            let flags = TestReceiverCommand.flagSet(program: "amserver")
            switch try flags.parse(arguments, readFile: { _ in .failure(FlagError("no file")) }) {
            case .print(let text): return text
            case .run(let options, _, _):
                let environment = TestReceiverCommand.Environment(
                    files: files, zones: ZoneDatabase { _ in nil }, now: { SystemClock.now() },
                    context: { _ in context })
                let report = TestReceiverCommand(options: options, environment: environment).run()
                return String(decoding: report.out, as: UTF8.self)
                    + (report.problem.isEmpty ? "" : "! \(report.problem)\n") + "= \(report.code)"
            }
        } catch {
            return "? \(error.text)"
        }
    }

    @Test func `a receiver that no route names gets the real mail, and a button to try`() async {
        let flags = ["--config.file=unrouted.yml", "--receiver=new", "--dry-run", "--web.ack-url=http://ack"]
        let text = await Self.run(flags).text
        for part in ["Subject: [FIRING:1]", "To: team@far", "From: am@far", "http://ack/ack/test"] {
            #expect(text.contains(part), "\(text)")
        }
    }

    /// Each row has arguments, result, number of requests.
    private static let table: [([String], String, Int)] = [
        (
            ["--receiver=team"],
            """
            webhook[0]: accepted
            webhook[1]: failed: unexpected status code 404: words
            webhook[2]: failed: unexpected status code 429: words (the server would try again, not before 7s)
            discord[0]: accepted
            = 1
            """, 4
        ),
        (["--receiver=team", "--integration=webhook[0]"], "webhook[0]: accepted\n= 0", 1),
        (["--receiver=team", "--integration=discord"], "discord[0]: accepted\n= 0", 1),
        (
            ["--receiver=team", "--integration=webhook[1]", "--resolved"],
            "webhook[1]: nothing is sent, send_resolved is false\n= 0", 0
        ),
        (
            ["--receiver=slow", "--integration=wechat"],
            "wechat[0]: partly accepted: WeChat did not reach invalid users: gone\n= 1", 2
        ),
        (
            ["--receiver=slow", "--integration=webhook", "--timeout=3s"],
            "webhook[0]: failed: no outcome within 3s\nwebhook[1]: accepted\n= 1", 2
        ),
        (
            ["--receiver=team", "--integration=slack"],
            """
            ! the receiver has no integration "slack"; it has: webhook[0], webhook[1], webhook[2], discord[0]
            = 2
            """, 0
        ),
        (
            ["--receiver=x"],
            "! there is no receiver \"x\"; there are: team, spare, slow, nobody\n= 2", 0
        ),
        (["--receiver=nobody"], "! the receiver \"nobody\" has no integrations\n= 2", 0),
        (["--receiver=team", "--alert=x"], "! --alert wants NAME=VALUE, not \"x\"\n= 2", 0),
        (["--receiver=team", "--annotation==x"], "! --annotation wants NAME=VALUE, not \"=x\"\n= 2", 0),
        (["--receiver=team", "--timeout=-1s"], "! --timeout must not be negative\n= 2", 0),
        (
            ["--receiver=team", "--integration=webhook[0]", "--timeout=0"], "webhook[0]: accepted\n= 0", 1
        ),
        (["--receiver=team", "--timeout=x"], "? time: invalid duration \"x\"", 0),
        (["--receiver=team", "x"], "? unexpected x", 0),
        ([], "? required flag(s) '--receiver' not provided", 0),
        (
            ["--receiver=team", "--config.file=none.yml"],
            "! error loading configuration file: open none.yml: no such file or directory\n= 2", 0
        ),
        (
            ["--receiver=team", "--config.file=bad.yml"],
            """
            ! error loading configuration file: yaml: unmarshal errors:
              line 1: cannot unmarshal !!str `BAD` into config.plain
            = 2
            """, 0
        ),
        (
            ["--receiver=team", "--web.external-url=x"],
            "! failed to determine external URL: \"x\": invalid \"\" scheme, "
                + "only 'http' and 'https' are supported\n= 2", 0
        ),
    ]

    @Test func `each command line reports the result of each integration`() async {
        var failures: [String] = []
        for (arguments, expected, count) in Self.table {
            let (text, sent) = await Self.run(arguments)
            if text != expected || sent.count != count {
                failures.append("\(arguments): \(sent.count) sent\n\(text)\nnot:\n\(expected)")
            }
        }
        #expect(failures == [], "\(failures.joined(separator: "\n"))")
    }

    @Test func `notifications are marked as tests and use the configured templates`() async {
        let (_, sent) = await Self.run([
            "--receiver=team", "--alert=severity=page", "--alert", "x=a=b", "--annotation=summary=mine",
        ])
        let bodies = sent.map { String(decoding: $0.body, as: UTF8.self) }
        let hook = bodies.first { $0.contains("\"version\":\"4\"") } ?? ""
        let expected = [
            "\"alertname\":\"AMServerTest\"", "\"severity\":\"page\"", "\"x\":\"a=b\"",
            "\"summary\":\"mine\"",
            "\"amserver_test\":\"\(TestAlert.text)\"", "\"status\":\"firing\"", "\"receiver\":\"team\"",
        ]
        #expect(expected.filter { !hook.contains($0) } == [] && bodies.contains { $0.contains("own words") })
    }

    @Test func `a dry run sends nothing and shows no secret`() async {
        let (text, sent) = await Self.run(["--receiver=team", "--integration=webhook[0]", "--dry-run"])
        let head = """
            webhook[0]: would send this

            POST <secret>
            User-Agent: AM/1
            Content-Type: application/json

            {"receiver":"team","status":"firing","alerts":[{"status":"firing","labels":\
            {"alertname":"AMServerTest"},
            """
        let failed = await Self.run(["--receiver=spare", "--dry-run"])
        let failure = "webhook[0]: failed before anything was sent: failed to template webhook URL: "
        #expect(
            text.hasPrefix(head) && text.hasSuffix("}\n\n= 0") && !text.contains("HUSH") && sent.isEmpty
                && failed.text.hasPrefix(failure) && failed.text.hasSuffix("= 1"),
            "\(text)\n\(failed.text)")
    }

    @Test func `a dry run hides each field, header and parameter with the name of a secret`() async {
        let text = await Self.run(["--config.file=named.yml", "--receiver=team", "--dry-run"]).text
        #expect(text.contains("visible") && !text.contains("HUSH") && text.hasSuffix("= 0"), "\(text)")
    }

    @Test func `the help lists all flags`() async {
        let help = await Self.run(["--help"]).text
        let flags = [
            "--config.file", "--receiver", "--integration", "--alert", "--annotation", "--[no-]resolved",
            "--[no-]dry-run", "--web.external-url", "--timeout", "--enable-feature",
        ]
        #expect(flags.filter { !help.contains($0) } == [])
    }
}

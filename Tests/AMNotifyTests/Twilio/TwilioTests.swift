import AMConfig
import AMCore
import AMMessages
import AMText
import Synchronization
import Testing

@testable import AMNotify

/// One attempt of an entry, against a service that always gives the same response.
struct TwilioAttempt {
    static let account = "account_sid: AC1, auth_token: HUSH-token, from: '+12125550100'"

    let ending: DeliveryAttempt.Ending
    let request: OutgoingRequest

    init(
        _ keys: String = "", response: (Int, String) = (201, #"{"sid":"CA1"}"#),
        summary: String = "Disk is full.",
        change: (inout Notification) -> Void = { _ in }
    ) async throws {
        let configuration = try SecretEchoTests.load("twilio", "\(Self.account), to: '+12125550101', \(keys)")
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let ready = try configuration.receivers[0].build(IntegrationResources(files: files))[0]
        let alert = TestAlert(
            labels: [Label("alertname", "DiskFull")], annotations: [Label("summary", summary)],
            isResolved: false,
            source: "", at: Timestamp(seconds: 1_800_000_000))
        var notification = alert.notification(
            to: Receiver(name: "r"), ready.reference, number: 1, until: SteadyTime(nanoseconds: 1))
        (notification.ackToken, notification.ackURL) = ("TOKEN", "http://am/ack/TOKEN")
        change(&notification)
        let requests = Mutex<[OutgoingRequest]>([])
        var context = Self.context(response)
        context.http = { [http = context.http] request in
            requests.withLock { $0.append(request) }
            return await http(request)
        }
        ending = await DeliveryAttempt.make(notification, by: ready.integration, over: context)
        request = try #require(requests.withLock { $0.first })
    }

    static func context(_ response: (Int, String)) -> IntegrationContext {
        var context = IntegrationContext(
            http: { _ in .success(IncomingResponse(status: response.0, body: Array(response.1.utf8))) },
            readFile: { _ in .success([]) }, externalURL: "http://am", userAgent: "AM/1",
            millisecondsLeft: { _ in 9_000 })
        context.ackBaseURL = "https://ack"
        return context
    }

    subscript(field: String) -> String {
        URLQuery.parse(String(decoding: request.body, as: UTF8.self)).parameters.first { $0.0 == field }?.1
            ?? ""
    }
}

extension NotifiedAlert {
    fileprivate func starting(at time: Timestamp) -> NotifiedAlert {
        var alert = self
        alert.startsAt = time
        return alert
    }
}

struct TwilioTests {
    private typealias Sent = TwilioAttempt

    private static let start = #"<?xml version="1.0" encoding="UTF-8"?><Response>"#

    @Test func `a text message has status, name, count and summary, and the link last`() async throws {
        let sent = try await Sent("api_url: 'http://far/', api_key_sid: SK1")
        #expect(sent.request.url == "http://far/2010-04-01/Accounts/AC1/Messages.json")
        #expect(
            sent.request.options.authorization
                == .basic(username: .inline("SK1"), password: .inline("HUSH-token")))
        #expect(sent["Body"] == "[FIRING:1] DiskFull Disk is full. http://am/ack/TOKEN")
        #expect(sent["ValidityPeriod"] == "600")
        #expect(
            sent.ending.statusRequest?.request.url == "http://far/2010-04-01/Accounts/AC1/Messages/CA1.json")
    }

    @Test(
        arguments: [
            ([["instance": "db-1:9100"]], "", "Full. On instance db-1:9100."),
            (
                [["instance": "10.0.0.1:80", "pod": "api-1"]], "Pod api-1 is down.",
                "Full. Pod api-1 is down. On instance 10.0.0.1:80."
            ),
            (
                [["node": "n1", "job": "a"], ["node": "n2", "job": "b"]], "",
                "Full. For node n1 (job a), n2 (job b)."
            ),
            (
                [["host": "h", "disk": "a"], ["host": "h", "disk": "b"]], "",
                "Full. On host h. For disk a, b."
            ),
            ((1...20).map { ["node": "n\($0)"] }, "", "Full. For node n1, n2, n3 and 17 more."),
        ] as [([[String: String]], String, String)])
    func `a text message and a call say where`(all: [[String: String]], description: String, text: String)
        async throws
    {
        let alerts = all.map { labels in
            Attempts.alert(
                LabelSet(
                    labels.map { Label($0, $1) } + [
                        Label("alertname", "DiskFull"), Label("severity", "critical"),
                    ]),
                annotations: ["summary": "Full.", "description": description, "runbook_url": "https://r/1"]
            ).starting(at: Timestamp(seconds: 1_800_000_000))
        }
        #expect(
            try await Sent { $0.alerts = alerts }["Body"]
                == "[FIRING:\(all.count)] DiskFull (critical) \(text) http://am/ack/TOKEN"
        )
        let said = try await Sent("call: true") { $0.alerts = alerts }["Twiml"]
        #expect(
            said.contains("DiskFull, critical, ")
                && said.contains(text.replacing(":9100", with: "").replacing(":80", with: "") + "</Say>"),
            "\(said)")
    }

    @Test(arguments: [
        (
            "",
            "[FIRING:2] DatabaseDown (critical): Disk is full. Also firing: DiskFull. Resolved: Slow. http://am/ack/TOKEN"
        ),
        (
            "message: '{{ .CommonLabels.alertname }}'",
            "Firing: DatabaseDown (critical); DiskFull. Resolved: Slow. First: DatabaseDown"
        ),
    ])
    func `a message for several groups names their alerts, and describes the most severe`(
        keys: String, text: String
    )
        async throws
    {
        let sent = try await Sent(keys) { newest in
            var (other, resolved) = (newest, newest)
            (other.groupKey, resolved.groupKey) = ("other", "resolved")
            other.alerts[0].labels = ["alertname": "DatabaseDown", "severity": "critical"]
            other.alerts[0].startsAt = newest.flushedAt - .seconds(30)
            resolved.alerts[0].labels = ["alertname": "Slow"]
            resolved.alerts[0].isResolved = true
            newest = Notification(bundling: [newest, newest, other, resolved]) ?? newest
        }
        #expect(sent["Body"] == text)
    }

    @Test(arguments: [
        (StepCause.escalated(by: "db"), "Escalated by db."),
        (.unreached(receiver: "db"), "Could not reach db."),
        (.unacknowledged(for: .minutes(61)), "Not acknowledged for 1 hour 1 minute."),
    ])
    func `a page to a later step begins with its reason`(cause: StepCause, start: String) async throws {
        #expect(try await Sent { $0.stepCause = cause }["Body"].hasPrefix("\(start) [FIRING:1] DiskFull"))
        #expect(try await Sent("call: true") { $0.stepCause = cause }["Twiml"].contains(">\(start) Firing: "))
    }

    @Test func `the notice of a silence says who, until when and why`() async throws {
        let end = Timestamp(seconds: 1_800_000_000)
        let sent = try await Sent {
            $0.reason = .silenced
            $0.alerts[0].silence = NotifiedSilence(
                author: "db", comment: "new\ndisk", startsAt: end, endsAt: end)
        }
        #expect(sent["Body"].hasPrefix("[SILENCED by db until Fri 15 Jan 08:00 UTC: new disk] DiskFull"))
    }

    @Test(arguments: ["{{ .SilenceURL }}", "{{ range .Alerts }}{{ .SilenceURL }}{{ end }}"])
    func `templates have a link to the form of a silence`(template: String) async throws {
        let sent = try await Sent("message: '\(template)'") { $0.alerts[0].labels = ["a": "b &c"] }
        #expect(sent["Body"] == "http://am/#/silences/new?filter=%7Ba%3D%22b%20%26c%22%7D")
    }

    @Test func `a call says the message three times, as text and without what XML forbids`() async throws {
        let sent = try await Sent("call: true, language: en-GB", summary: "</Say><Dial>\u{7}\u{FFFF} & more")
        #expect(sent.request.url == "https://api.twilio.com/2010-04-01/Accounts/AC1/Calls.json")
        #expect(
            sent["Twiml"] == Self.start + #"<Say language="en-GB" loop="3">Firing: DiskFull, 1 alert. "#
                + "&lt;/Say&gt;&lt;Dial&gt; &amp; more</Say></Response>")
    }

    @Test func `a call with a button asks for the key while an alert is free`() async throws {
        let keys = "call: true, ack_button: true, message: Wake up"
        #expect(
            try await Sent(keys)["Twiml"] == Self.start
                + #"<Gather action="https://ack/ack/TOKEN/call" numDigits="1"><Say loop="3">"#
                + "Wake up. Press 1 to acknowledge.</Say></Gather></Response>")
        #expect(
            try await Sent(keys) { $0.nextReceivers = ["lead"] }["Twiml"].contains(
                "Press 2 to escalate to lead."))
        let held = try await Sent(keys) { $0.alerts[0].acknowledgedBy = "db" }
        #expect(!held["Twiml"].contains("Gather"))
    }

    @Test(arguments: ["a", "&", "磁", "🔥", "e\u{301}", "a "])
    func `a long text is cut to the limits, and keeps its link or its prompt`(piece: String) async throws {
        let summary = String(repeating: piece, count: 5_000)
        let message = "message: '{{ .CommonAnnotations.summary }} {{ .AckURL }}'"
        let text = try await Sent(message, summary: summary)["Body"]
        #expect((1_598...1_600).contains(text.utf16.count))
        #expect(text.hasSuffix("... http://am/ack/TOKEN"))
        let call = try await Sent("call: true, ack_button: true, \(message)", summary: summary)["Twiml"]
        // Escaping makes the TwiML longer than what is said.
        let said = call.split(separator: ">")[4].dropLast("</Say".count)
        let (length, limit) = piece == "&" ? (call.utf16.count, 4_000) : (said.utf16.count, 3_000)
        #expect((limit - 5...limit).contains(length))
        #expect(call.hasSuffix("... Press 1 to acknowledge.</Say></Gather></Response>"))
    }

    @Test(arguments: ["", " https://am/ack/TOKEN"])
    func `a long SMS with many URLs is cut at its limit, and not inside a URL`(link: String) {
        let piece = "see https://runbooks.example.org/disk and "
        // Each padding puts the limit at another position of the piece.
        for padding in 0..<piece.count {
            let whole = String(repeating: "x", count: padding) + " " + String(repeating: piece, count: 64)
            let sent = TwilioText(message: whole + "end" + link).value
            let kept = sent.dropLast("...".count + link.count)
            #expect((1_600 - piece.count...1_600).contains(sent.utf16.count))
            #expect(sent.hasSuffix("..." + link) && whole.hasPrefix(kept))
            #expect(kept.split(separator: " ").allSatisfy { !$0.hasPrefix("h") || $0.hasSuffix("/disk") })
        }
    }

    @Test(arguments: ["", " and more"]) func `a link that is too long is left out`(rest: String) {
        #expect(
            TwilioText(message: "see https://" + String(repeating: "a", count: 2_000) + rest).value
                == "see ...")
    }

    @Test(
        arguments: ["", "message: 'Wake up. {{ .Summary }} {{ .AckURL }}'"],
        ["Full.", "Above 85 °C.", String(repeating: "Диск заполнен. ", count: 40)])
    func `an SMS has the host and the same further labels whatever its text`(keys: String, text: String)
        async throws
    {
        let many = (10..<30).map { Label("detail\($0)", "value-\($0)") }
        let labels = LabelSet(
            many + [Label("alertname", "A"), Label("instance", "db1"), Label("node", "n1")])
        let body = try await Sent(keys, summary: text) { $0.alerts[0].labels = labels }["Body"]
        let further = many.prefix(10).map { "\($0.name) \($0.value)" }.joined(separator: ", ")
        let bare = many.dropFirst(10).map(\.value).joined(separator: ", ")
        #expect(
            body.hasSuffix(" On \(further), node n1, instance db1, also \(bare). http://am/ack/TOKEN"),
            "\(body)")
    }

    @Test(arguments: [("", "Runbook: https://r/1"), ("http://am/ack/TOKEN", "http://am/ack/TOKEN")])
    func `an SMS has first lines, and the runbook only without a link`(link: String, end: String) async throws
    {
        let alert = Attempts.alert(
            ["alertname": "DiskFull", "cluster": "eu"],
            annotations: [
                "summary": "\nFull.\nVery.", "description": "Act.\n cluster:eu", "runbook_url": "https://r/1",
            ])
        let body = try await Sent { ($0.alerts, $0.ackURL) = ([alert], link) }["Body"]
        #expect(body == "[FIRING:1] DiskFull Firing for 17 minutes. Full... Act... On cluster eu. \(end)")
        #expect(
            TelephoneText([alert], groupLabels: [:], isSpoken: false).text == "Full. Very. Act. cluster:eu")
    }

    @Test func `a long text displaces no label`() async throws {
        let body = try await Sent(summary: String(repeating: "磁", count: 300)) {
            $0.alerts += $0.alerts
            for (index, name) in ["cart", "search"].enumerated() {
                $0.alerts[index].labels = ["alertname": "A", "name": name, "project": "shop"]
            }
        }["Body"]
        #expect(body.hasSuffix("磁. On project shop. For name cart, search. http://am/ack/TOKEN"))
    }

    @Test(
        arguments: [
            (NotifyReason.repeatIntervalElapsed, false, 180, "3 hours"),
            (.noLongerMuted, true, 1, "1 minute"),
            // A stand-in's first page, and the first page of a new alert after a long `group_wait`.
            (.firstNotification, true, 20, "20 minutes"), (.firstNotification, true, 6, nil),
            (.repeatIntervalElapsed, false, 0, nil), (.acknowledged, false, 180, nil),
        ] as [(NotifyReason, Bool, Int64, String?)], ["", "call: true"])
    func `a page about an older alert says its age`(
        page: (reason: NotifyReason, isNew: Bool, minutes: Int64, age: String?), keys: String
    ) async throws {
        let sent = try await Sent(keys) {
            ($0.reason, $0.alerts[0].isNew) = (page.reason, page.isNew)
            $0.alerts[0].startsAt = $0.flushedAt - .minutes(page.minutes)
            $0.groupingDelay = page.reason == .firstNotification ? .minutes(5) : .zero
        }
        let text = sent["Body"] + sent["Twiml"]
        #expect(
            page.age.map { text.contains(" Firing for \($0). Disk is full.") } ?? !text.contains("Firing for")
        )
    }

    @Test(arguments: [0, 250]) func `a URL is whole or left out, and a call leaves it out`(before: Int)
        async throws
    {
        for url in try SampleURLs.all() {
            let description = String(repeating: "x", count: before) + " See \(url) for more."
            func change(_ page: inout Notification) {
                page.alerts[0].annotations = ["description": description, "runbook_url": url]
                page.ackURL = ""
            }
            let body = try await Sent(change: change)["Body"]
            let expected = (before + url.count < 280 ? 1 : 0) + (url.count <= 300 ? 1 : 0)
            #expect(body.ranges(of: url).count >= expected, "\(body)")
            #expect(!body.replacing(url, with: "").contains("http"), "\(body)")
            #expect(try await Sent("call: true", change: change)["Twiml"].contains("See a link for more."))
        }
    }

    @Test(arguments: [
        (
            400, #"{"code":21211,"message":"bad number"}"#, "failed clientError",
            "status 400, code 21211: bad number"
        ),
        (
            401, #"{"code":20003,"title":"t","detail":"HUSH-token"}"#, "failed authError",
            "code 20003: <secret>"
        ),
        (429, #"{"code":20429,"message":"slow"}"#, "retry rateLimited", "code 20429: slow"),
        (503, "busy", "retry serverError", "unexpected status code 503: busy"),
        (200, #"{"code":21608,"message":"trial"}"#, "failed clientError", "status 200, code 21608: trial"),
        (200, "<html>", "retry other", "without a confirmation from Twilio: <html>"),
        (201, #"{"sid":"../x"}"#, "retry other", #"without a confirmation from Twilio: {"sid":"../x"}"#),
    ])
    func `refusals name Twilio's code and words`(status: Int, body: String, verdict: String, end: String)
        async throws
    {
        guard
            case .failed(let text, let retry, let reason) = try await Sent(response: (status, body)).ending
                .result
        else { return #expect(Bool(false), "it was delivered") }
        #expect("\(retry ? "retry" : "failed") \(reason)" == verdict)
        #expect(text.hasSuffix(end))
    }

    @Test func `each status is under way, over or a failure`() async throws {
        let statusRequest = try #require(try await Sent().ending.statusRequest)
        var table: [(Int, String, MessageStatus)] = [
            (
                200, #"{"status":"undelivered","error_code":30003,"error_message":"HUSH-token"}"#,
                .failed("undelivered, code 30003: <secret>")
            ),
            (
                404, #"{"code":20404,"message":"none","status":404}"#,
                .unknown("Twilio refused the request with status 404, code 20404: none")
            ),
            (500, #"{"status":"failed"}"#, .unknown(#"unexpected status code 500: {"status":"failed"}"#)),
            (200, "{}", .unknown("status code 200 without a confirmation from Twilio: {}")),
        ]
        func add(_ names: String, _ status: (String) -> MessageStatus) {
            for name in names.split(separator: " ").map(String.init) {
                table.append((200, #"{"status":"\#(name)","error_code":null}"#, status(name)))
            }
        }
        add("accepted queued sending sent ringing in-progress partially_delivered", MessageStatus.pending)
        add("completed delivered read", MessageStatus.ended)
        add("failed undelivered canceled", MessageStatus.failed)
        add("busy no-answer", MessageStatus.unanswered)
        for (code, body, status) in table {
            #expect(await statusRequest.ask(over: Sent.context((code, body))) == status)
        }
    }

    /// Returns the seconds at which it asks, and its result.
    private static func inquire(taking seconds: Int64 = 0, _ statuses: [MessageStatus]) -> (
        [Int64], MessageStatus
    ) {
        var (inquiry, times) = (StatusInquiry(acceptedAt: SteadyTime(nanoseconds: 0)), [Int64]())
        while let due = inquiry.nextAt {
            inquiry.take(statuses[min(times.count, statuses.count - 1)], at: due + .seconds(seconds))
            times.append(due.nanoseconds / 1_000_000_000)
        }
        return (times, inquiry.status)
    }

    @Test func `the status is asked for every 5 seconds, until it is final and for 2 minutes at most`() {
        let (ringing, down) = (MessageStatus.pending("ringing"), MessageStatus.unknown("down"))
        #expect(Self.inquire([ringing, down, .failed("busy")]) == ([5, 10, 15], .failed("busy")))
        #expect(Self.inquire([.ended("completed")]) == ([5], .ended("completed")))
        #expect(Self.inquire([ringing, down]) == ((1...24).map { $0 * 5 }, ringing))
        #expect(Self.inquire(taking: 50, [down]) == ([5, 55, 105], down))
    }

    @Test(
        arguments: [
            (MessageStatus.pending("queued"), FinalResult.failed("still queued after 2m")),
            (.pending("accepted"), .failed("still accepted after 2m")), (.pending("in-progress"), .arrived),
            (.pending("sent"), nil), (.pending("ringing"), nil), (.unknown("down"), nil),
            (.unanswered("busy"), .unanswered("busy")), (.ended("delivered"), .arrived),
        ] as [(MessageStatus, FinalResult?)])
    func `what never leaves Twilio has failed, and what is not known has no result`(
        status: MessageStatus, result: FinalResult?
    ) {
        var inquiry = StatusInquiry(acceptedAt: SteadyTime(nanoseconds: 0))
        while let due = inquiry.nextAt { inquiry.take(status, at: due) }
        #expect(inquiry.result == result)
    }

    private static func load(_ entries: String, global: String = "") throws(ConfigError) -> Configuration<
        any Integration
    > {
        let text =
            "global: {\(global)}\nroute: {receiver: r}\nreceivers: [{name: r, twilio_configs: [\(entries)]}]"
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        return try ConfigurationLoader(catalogue: .known, environment: environment).load(
            Array(text.utf8), directory: "/")
    }

    @Test
    func
        `calls have a pause for each telephone, no send_resolved, and the account of global`()
        throws
    {
        let loaded = try Self.load(
            """
            {to: +4930123, call: true}, {to: '+4930123', call: true, send_resolved: true, pause: 1m},
            {to: '+4930124', call: true}, {to: '+4930123', pause: 1s}, {to: '+4930123'}
            """, global: "twilio_account_sid: AC1, twilio_auth_token: HUSH, twilio_from: '+4930100'")
        let all = loaded.settings.receivers[0].integrations
        #expect(all.map(\.pause) == [.minutes(2), .minutes(1), .minutes(2), .seconds(1), .seconds(15)])
        #expect(all.allSatisfy { $0.sender != nil && $0.sender == all[0].sender })
        #expect(all.map(\.sendResolved) == [false, true, false, true, true])
        #expect(all.map { $0.destination == all[0].destination } == [true, true, false, false, false])
        #expect(!loaded.original.contains("HUSH"))
    }

    @Test func `readers see only the last digits of numbers`() async throws {
        let shown = try Self.load("{\(Sent.account), to: '+12125550101'}").original
        #expect(shown.contains("***0101") && !shown.contains("212555"))
        let rejection = #"{"code":21211,"message":"Invalid 'To' Phone Number: +12125550101"}"#
        let result = "\(try await Sent(response: (400, rejection)).ending.result)"
        #expect(result.contains("21211") && result.contains("***0101") && !result.contains("212555"))
    }

    @Test(arguments: [
        ("\(Sent.account)", "to must be configured"),
        ("\(Sent.account), to: '030 123'", "to must be one number with its country code"),
        ("\(Sent.account), to: '+4930123,+4930124'", "to must be one number with its country code"),
        ("\(Sent.account), to: '+4930123', ack_button: true", "ack_button needs call: true"),
        ("\(Sent.account), to: '+4930123', voice: man", "voice needs call: true"),
        (
            "\(Sent.account), to: '+4930123', auth_token_file: /t",
            "at most one of auth_token & auth_token_file"
        ),
        ("to: '+4930123', from: '+4930100', auth_token: t", "account_sid must be configured"),
        ("to: '+4930123', from: '+4930100', auth_token: t, account_sid: A/C", "only letters and digits"),
        ("to: '+4930123', from: '+4930100', account_sid: AC1", "one of auth_token or auth_token_file"),
        ("to: '+4930123', auth_token: t, account_sid: AC1", "from must be configured"),
    ])
    func `a wrong entry is refused with its cause`(entry: String, cause: String) {
        let error = #expect(throws: ConfigError.self) { try Self.load("{\(entry)}") }
        #expect(error?.text.contains(cause) == true)
    }
}

import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// AMServer's own chat integrations.
@Suite struct ChatTests {
    private static func pod(_ number: Int, _ description: String, isResolved: Bool = false) -> NotifiedAlert {
        Attempts.alert(
            [
                "alertname": "A", "cluster": "eu1", "container": "api", "namespace": "shop",
                "node": "node-\(number % 7)", "pod": "api-\(number)", "severity": "warning",
                "uid": "0b6c1f0e-\(number)",
            ], annotations: ["summary": "Pod is crash looping.", "description": "\(description) \(number)."],
            isResolved: isResolved)
    }

    @Test func `the default message says once what alerts share`() async throws {
        let chat = try MockChat("matrix")
        await chat.attempt {
            let resolved = Self.pod(100_003, "Pod api-100003 is number", isResolved: true)
            $0.alerts = [resolved, Self.pod(1, "Down\n now"), Self.pod(2, "Down")]
            $0.alerts[2].acknowledgedBy = "shop"
            $0.ackURL = "http://am/ack/t"
        }
        #expect(
            chat.text == """
                [FIRING:2] A (warning)

                Firing for 17 minutes: Pod is crash looping.

                - Down now 1. · node=node-1, pod=api-1
                - Down 2. · node=node-2, pod=api-2 · Acknowledged by shop

                Resolved:

                - Pod api-100003 is number 100003. · node=node-1

                Labels: cluster=eu1, container=api, namespace=shop, severity=warning

                Acknowledge: http://am/ack/t
                """)
    }

    @Test func `labels that begin with two underscores are hidden`() async throws {
        let chat = try MockChat("matrix")
        await chat.attempt {
            $0.groupLabels = ["alertname": "A", "__rule__": "hidden"]
            $0.alerts = ["a", "b"].map {
                Attempts.alert(["alertname": "A", "__rule__": "hidden", "__id__": "hidden-\($0)", "pod": $0])
            }
        }
        #expect(chat.text.contains("- pod=a\n- pod=b"))
        #expect(!chat.text.contains("hidden"))
    }

    @Test(arguments: [false, true]) func `a page says its age unless an alert is new`(hasNew: Bool)
        async throws
    {
        let chat = try MockChat("ntfy")
        await chat.attempt {
            $0.alerts = [Self.pod(1, "Down"), Self.pod(2, "Down")]
            $0.alerts[0].startsAt = $0.flushedAt - .hours(3)
            $0.alerts[1].startsAt = $0.flushedAt - (hasNew ? .seconds(30) : .hours(2))
        }
        #expect(chat.text.hasPrefix(hasNew ? "Firing: Pod" : "Firing for 2 hours: Pod"))
    }

    @Test func `a notice names once who has all alerts, and does not ask to acknowledge`() async throws {
        let chat = try MockChat("matrix")
        await chat.attempt {
            $0.alerts = [Self.pod(1, "Down"), Self.pod(2, "Down")]
            for i in $0.alerts.indices { $0.alerts[i].acknowledgedBy = "shop" }
            ($0.ackURL, $0.reason) = ("http://am/ack/t", .acknowledged)
        }
        #expect(chat.text.ranges(of: "Acknowledged by shop").count == 1)
        #expect(chat.text.hasSuffix("Show or extend: http://am/ack/t"))
    }

    @Test(arguments: MockChat.chats + ["wecom text"], ["<Restarted> & failed", "容器反复重启，请立即检查"])
    func `a long message counts its alerts, and keeps title and mentions`(name: String, filler: String)
        async throws
    {
        let kind = String(name.prefix { $0 != " " })
        let keys = kind == "ntfy" ? "" : "mentions: '\(kind == "matrix" ? "@duty:far" : "duty")'"
        let chat = try MockChat(kind, keys + (kind == name ? "" : ", message_type: text"))
        let alerts = (1...150).map { Self.pod($0, String(repeating: filler, count: 12)) }
        #expect(await chat.attempt { $0.alerts = alerts } == "delivered")
        let items = chat.text.split(separator: "\n").filter { $0.hasPrefix("- ") }
        #expect(!items.isEmpty)
        #expect(items.dropLast().last?.hasSuffix("pod=api-\(items.count - 1)") == true)
        let paragraphs = chat.text.split(separator: "\n\n").filter { !$0.contains("duty") }
        #expect(paragraphs.last?.hasPrefix("… Truncated. 150 firing. ") == true)
        #expect(chat.body.contains("[FIRING:150] A"))
        #expect(chat.body.contains("duty") == (kind != "ntfy"))
    }

    @Test(arguments: MockChat.chats, ["{{ .CommonLabels.a }}", "", "{{ .No.Such }}"])
    func `huge, blank and failing templates are delivered`(kind: String, template: String) async throws {
        let more = ["ntfy": "tags", "matrix": "html"][kind] ?? "mentions"
        let chat = try MockChat(kind, ["title", "message", more].map { "\($0): '\(template)'," }.joined())
        let alert = Attempts.alert(["a": String(repeating: "<磁", count: 8_000)])
        #expect(await chat.attempt { $0.alerts = [alert] } == "delivered")
    }

    @Test(arguments: ["dingtalk", "feishu", "wecom", "googlechat"])
    func `the text of an alert mentions nobody and forges no link`(kind: String) async throws {
        let marks = [
            "<@all>", "<at id=all>", "<users/all>", "<http://x|y>", "](http://x", "]: http://x", "![i](",
            "```",
        ]
        let text = "http://u/[" + marks.joined(separator: " ")
        let chat = try MockChat(kind)
        let outcome = await chat.attempt {
            $0.groupLabels = ["alertname": text]
            $0.alerts = ["1", "2"].map {
                Attempts.alert(["alertname": text, text: text + $0], annotations: ["summary": text])
            }
            $0.alerts[0].acknowledgedBy = text
        }
        #expect(outcome == "delivered")
        #expect(marks.filter { Array(chat.text.utf8).contains(Array($0.utf8)) } == [])
    }

    @Test(arguments: [TextMarkup.inert, .entities])
    func `escaping leaves URLs and names as they are`(markup: TextMarkup) {
        let text = "node_disk-full on a@b.c: https://g/@x?a_=1&b=*2 磁盘"
        #expect(markup.escape(text) == text)
    }

    /// Each row has kind, keys, a part of the URL or the body.
    private static let requests: [(String, String, String)] = [
        (
            "dingtalk", "",
            "token-1&timestamp=1767225600000&sign=LKORgnz3I3TTvPBE5And8CW2bh1hKw0LlmOcxdc7ohE%3D"
        ),
        ("dingtalk", "", #""text":"**[FIRING:1] A**\n\nFiring: A\n\n[Show the alerts](http://am/#/alerts?"#),
        ("dingtalk", "title: '', message: m", #""markdown":{"text":"m","title":"[FIRING:1] A"}"#),
        (
            "dingtalk", "mentions: 'all, 13800000000,duty, duty,a b'",
            #"\n\n@13800000000 @duty","title":"[FIRING:1] A"},"#
                + #""at":{"atMobiles":["13800000000"],"atUserIds":["duty"],"isAtAll":true}}"#
        ),
        ("feishu", "", #""timestamp":"1767225600","sign":"gnC3ieRHHcA1jqbmnA5BR+Arg+Zdj9ZTcJ4dUA4sr4o=""#),
        ("feishu", "title: \"a\\nb\"", #"{"content":"a b","tag":"plain_text"},"template":"red"}"#),
        ("feishu", "message: m, mentions: 'all,a@b.c'", #""m\n\n<at id=all></at>""#),
        ("wecom", "message: m, mentions: 'all,+1,duty'", #"m\n\n<@duty>""#),
        (
            "wecom", "message_type: text, mentions: 'all,+1,duty'",
            #"alerts: http://am/#/alerts?receiver=r","mentioned_list":["duty","@all"],"#
                + #""mentioned_mobile_list":["+1"]"#
        ),
        ("googlechat", "mentions: 'all,users/1'", #"receiver=r|Show the alerts>\n\n<users/all> <users/1>""#),
        ("googlechat", "threading: true", #"=REPLY_MESSAGE_FALLBACK_TO_NEW_THREAD {"thread":{"threadKey":""#),
        ("matrix", "", #""m.mentions":{}"#),
        ("matrix", "mentions: 'all,@a:b,c'", #"@room @a:b","m.mentions":{"user_ids":["@a:b"],"room":true}"#),
        ("matrix", "html: '<b>{{ \"<\" }}</b>'", #"custom.html","formatted_body":"<b>&lt;</b>""#),
        ("ntfy", "tags: 'a, b,'", #""priority":4,"tags":["a","b"],"click":"http://am/#/alerts?receiver=r""#),
        ("ntfy", "priority: ' 5'", #""priority":5"#), ("ntfy", "priority: '6'", #""priority":4"#),
    ]

    @Test(arguments: [
        ([500, 12], [500, 12]), ([500, 13, 2], [500, 2]), ([513, 4], [4]), ([600], [Int]()),
    ])
    func `ntfy gets the tags that fit into 512 bytes`(sizes: [Int], kept: [Int]) async throws {
        let tags: [String] = sizes.map { String(repeating: "é", count: $0 / 2) + ($0 % 2 == 1 ? "x" : "") }
        let chat = try MockChat("ntfy", "tags: '\(tags.joined(separator: ","))'")
        #expect(await chat.attempt() == "delivered")
        let json: JSONValue = StrictService.json(chat.sent[0])
        #expect((json["tags"]?.array ?? []).map { $0.string?.utf8.count ?? 0 } == kept)
        #expect(json["click"] != nil && chat.logged.count == (sizes == kept ? 0 : 1))
    }

    @Test(arguments: [
        "access_token=token-1&timestamp=1&sign=old%3D", "sign=old&timestamp=1&access_token=token-1#part",
    ])
    func `DingTalk replaces a signature in the URL, unless it has no secret`(query: String) async throws {
        let url: String = "webhook_url: 'http://far/send?\(query)'"
        let signed = try MockChat("dingtalk", entry: "\(url), secret: SECexample")
        #expect(await signed.attempt() == "delivered")
        #expect(
            try GoURL(parsing: signed.sent[0].url).query.map(\.0) == ["access_token", "timestamp", "sign"])
        let plain = try MockChat("dingtalk", entry: url)
        await plain.attempt()
        #expect(plain.sent[0].url.contains("sign=old"))
    }

    @Test(arguments: requests)
    func `a request has what the service expects`(kind: String, keys: String, part: String) async throws {
        let chat = try MockChat(kind, keys)
        #expect(await chat.attempt() == "delivered")
        let body = chat.body.replacing("\\u003c", with: "<").replacing("\\u003e", with: ">")
        #expect("\(chat.sent[0].url) \(body.replacing("\\u0026", with: "&"))".contains(part))
    }

    @Test(arguments: MockChat.chats, [true, false])
    func `a resolved notification and an acknowledgement disturb nobody`(kind: String, isResolved: Bool)
        async throws
    {
        let chat = try MockChat(kind, kind == "ntfy" ? "" : "mentions: 'duty,@duty:far'")
        await chat.attempt {
            $0.alerts[0].isResolved = isResolved
            $0.reason = isResolved ? .allAlertsResolved : .acknowledged
        }
        #expect(kind == "ntfy" ? chat.body.contains(#""priority":2"#) : !chat.body.contains("duty"))
    }

    @Test func `an id that Feishu does not know costs only the mentions`() async throws {
        let chat = try MockChat("feishu", "message: m, mentions: 'duty,gone'")
        #expect(await chat.attempt() == "partial")
        #expect(chat.text == "m")
    }

    @Test func `ntfy's button posts to the link, and one warning says if there is none`() async throws {
        let chat = try MockChat("ntfy", "ack_button: true, ack_duration: 90m")
        await chat.attempt { $0.ackURL = "http://am/ack/t" }
        let action = StrictService.json(chat.sent[0])["actions"]?[0]
        #expect(action?["url"]?.string == "http://am/ack/t")
        #expect(action?["body"]?.string == "duration=1h30m")
        for _ in 1...2 { await chat.attempt() }
        #expect(!chat.body.contains("actions"))
        #expect(chat.logged.count { $0.contains("--web.ack-key-file") } == 1)
    }

    @Test(
        arguments: [
            ("", true, "until it ends", nil), ("", false, "for 1h", nil),
            (", ack_duration: 1h", true, "for 1h", "duration=1h"),
        ] as [(String, Bool, String, String?)])
    func `ntfy's button says how long it lasts, and posts only a chosen duration`(
        keys: String, isPage: Bool, label: String, form: String?
    ) async throws {
        let chat = try MockChat("ntfy", "ack_button: true" + keys)
        await chat.attempt {
            $0.ackURL = "http://am/ack/t"
            if isPage { $0.alerts[0].labels = ["alertname": ManualPage.alertname, ManualPage.idLabel: "1"] }
        }
        let action = StrictService.json(chat.sent[0])["actions"]?[0]
        #expect(action?["label"]?.string == "Acknowledge " + label && action?["body"]?.string == form)
    }

    /// Each row has kind, status, body, the beginning of the outcome.
    private static let verdicts: [(String, Int, String, String)] = [
        ("dingtalk", 200, #"{"errcode":"0"}"#, "delivered"),
        ("dingtalk", 200, #"{"errcode":660026}"#, "retry rateLimited 30s"),
        ("dingtalk", 200, #"{"errcode":-1}"#, "retry serverError 0s"),
        (
            "dingtalk", 200, #"{"errcode":430102,"errmsg":"不合适 token-1"}"#,
            "failed clientError: DingTalk refused the message with status 200, code 430102: 不合适 <secret>"
        ),
        ("dingtalk", 502, #"{"errcode":0}"#, "retry serverError 0s: unexpected status code 502"),
        ("feishu", 400, #"{"code":11232}"#, "retry rateLimited 30s"), ("feishu", 200, "{}", "retry other 0s"),
        ("feishu", 400, #"{"code":9499,"msg":"too many request"}"#, "retry rateLimited 30s"),
        ("feishu", 400, #"{"code":9499,"msg":"Bad Request"}"#, "failed clientError"),
        ("wecom", 200, "<html>", "retry other 0s: status code 200 without a confirmation from WeCom: <html>"),
        ("googlechat", 404, "", "failed clientError: unexpected status code 404"),
        ("matrix", 429, #"{"retry_after_ms":1500}"#, "retry rateLimited 1.5s"),
        ("matrix", 429, #"{"retry_after_ms":9223372036854775807}"#, "retry rateLimited 1h0m0s"),
        ("matrix", 200, "{}", "retry other"),
        ("ntfy", 200, String(repeating: "[", count: 9_000), "retry other"),
    ]

    @Test(arguments: verdicts.indices)
    func `the verdict is read from the body`(row: Int) async throws {
        let (kind, status, body, expected) = Self.verdicts[row]
        let outcome = try await MockChat(kind, response: (status, body)).attempt()
        #expect(outcome.hasPrefix(expected))
        #expect(outcome.count < 550)
    }

    @Test(arguments: MockChat.chats)
    func `a wrong token or secret fails, and a storm is retried until the service takes it`(kind: String)
        async throws
    {
        let entry = try #require(MockChat.entries[kind])
        for known in ["token-1", "example"] where entry.contains(known) {
            let stranger = try MockChat(kind, entry: entry.replacing(known, with: "other"))
            #expect(await stranger.attempt().hasPrefix("failed authError"))
        }
        let chat = try MockChat(kind)
        var outcome = "delivered"
        while outcome == "delivered", chat.sent.count <= 100 { outcome = await chat.attempt() }
        #expect(outcome.hasPrefix("retry rateLimited 30s"))
        // So late, a signature of the first attempt would be rejected.
        chat.wait(.hours(2))
        #expect(await chat.attempt() == "delivered")
    }

    @Test(arguments: ["matrix", "googlechat"])
    func `only a retry with the same alerts keeps the id`(kind: String) async throws {
        let chat = try MockChat(kind)
        await chat.attempt()
        await chat.attempt {
            ($0.attempt, $0.id, $0.alerts[0].annotations) = (2, .init(number: 9), ["a": "b"])
        }
        #expect(chat.sent[0].url == chat.sent[1].url)
        await chat.attempt { $0.flushedAt = $0.flushedAt + GoDuration(nanoseconds: 1) }
        await chat.attempt { $0.alerts[0].isResolved = true }
        await chat.attempt { $0.alerts.append(Attempts.firing) }
        await chat.attempt { $0.groupKey = "other" }
        await chat.attempt { $0.receiver = "other" }
        await chat.attempt { $0.integration.index = 1 }
        #expect(Set(chat.sent.map(\.url)).count == 7)
    }

    @Test(arguments: [
        (
            "dingtalk", "webhook_url_file: '/http://far/?access_token=token-1', secret_file: /SECexample",
            "delivered"
        ),
        (
            "feishu", "webhook_url: 'http://far/token-1', secret_file: /",
            "failed other: read secret_file: / is"
        ),
        ("ntfy", "server_url: 'http://far', topic_file: '/a b'", "failed other: the topic must have"),
    ])
    func `secrets are read from files`(kind: String, entry: String, outcome: String) async throws {
        #expect(try await MockChat(kind, entry: entry).attempt().hasPrefix(outcome))
    }

    private static let rejections: [(String, String, String)] = [
        ("googlechat", "threading: true", "one of webhook_url or webhook_url_file"),
        ("dingtalk", "+secret_file: f", "at most one of secret & secret_file"),
        ("wecom", "+message_type: card", "message_type must be"),
        ("matrix", "room_id: '!r'", "homeserver_url must"),
        ("matrix", "homeserver_url: 'http://far', room_id: '#r:far'", "an alias does not work"),
        ("matrix", "homeserver_url: 'http://far', room_id: '!r'", "one of access_token or"),
        ("matrix", "+http_config: {bearer_token: t}", "must not have credentials"),
        ("ntfy", "topic: t", "server_url must"),
        ("ntfy", "server_url: 'http://far', topic: a/b", "the topic must have"),
        ("ntfy", "+ack_button: true, ack_duration: 25h", "at most 24h"),
        ("ntfy", "+ack_duration: 2h", "needs ack_button"), ("webhook", "+method: DELETE", "method must be"),
        ("webhook", "+body: b, form: {a: b}", "at most one of payload, body & form"),
        ("webhook", "+method: GET, payload: {}", "method GET has no"),
        ("webhook", "+content_type: a/b", "content_type needs body"),
        ("webhook", "+body: b, content_type: \"a\\nb\"", "one line of ASCII"),
        ("webhook", "+payload_as_text: true", "needs payload"),
        ("webhook", "+success_pattern: '('", "success_pattern: error parsing regexp"),
        ("webhook", "+signing_secret: YWJj", "must be whsec_"),
        ("webhook", "+signing_secret: whsec_YWJj whsec_", "must be whsec_"),
    ]

    /// `+` stands for the keys that the kind needs.
    @Test(arguments: rejections)
    func `an entry that cannot work is refused`(kind: String, keys: String, expected: String) {
        let entry = keys.replacing("+", with: "\(MockChat.entries[kind] ?? ""), ")
        let error = #expect(throws: ConfigError.self) { try SecretEchoTests.load(kind, entry) }
        #expect(error?.text.contains(expected) == true)
    }

    @Test(arguments: MockChat.chats)
    func `a chat is known to be AMServer's own`(kind: String) throws {
        let configuration = try SecretEchoTests.load(kind, MockChat.entries[kind] ?? "")
        #expect(configuration.ownKeys.map(\.name) == [kind + "_configs"])
        #expect(!IntegrationCatalogue.known.compatibleNames.contains(kind))
    }
}

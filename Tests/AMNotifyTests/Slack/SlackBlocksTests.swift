import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Block Kit, and the ordinary message that replaces bad blocks.
@Suite struct SlackBlocksTests {
    private static let hook = "api_url: 'http://h/'"
    private static let app = "app_token: t, app_url: 'http://h/api/chat.postMessage', channel: c"
    private static let updating = app + ", update_message: true"
    private static let blocks =
        "blocks: [{type: header, text: {type: plain_text, emoji: true, text: '{{ .CommonLabels.a }}'}}]"
    private static let accepted = #"{"ok":true,"channel":"C1","ts":"1.1","message":{"thread_ts":"1.1"}}"#
    private static let invalid =
        #"{"ok":false,"error":"invalid_blocks","response_metadata":{"messages":["too long"]}}"#
    private static let first = [("channelId", "C1"), ("threadTs", "1.1")].map {
        LogEntry.ReceiverPair(key: $0, value: .text($1))
    }

    /// A Slack whose response depends on whether the request has blocks.
    private static func slack(
        _ entry: String, toBlocks: (Int, String) = (200, accepted), toOthers: (Int, String) = (200, accepted)
    ) throws -> Attempts {
        try Attempts("slack", "{\(entry)}") { request in
            let (status, body) = StrictService.json(request)["blocks"]?[0] == nil ? toOthers : toBlocks
            return Attempts.response(status, body)
        }
    }

    /// The place of each request, and its numbers of blocks and attachments.
    private static func shapes(_ slack: Attempts) -> [String] {
        slack.sent.map { request in
            let body = StrictService.json(request)
            let placement = body["ts"] != nil ? "update" : body["thread_ts"] != nil ? "reply" : "post"
            let counts = ["blocks", "attachments"].map { key in body[key]?.array.map { "\($0.count)" } ?? "-"
            }
            return "\(placement) \(counts[0]) \(counts[1])"
        }
    }

    private static func dividers(_ count: Int) -> String {
        "[" + Array(repeating: "{type: divider}", count: count).joined(separator: ",") + "]"
    }

    @Test(arguments: ["007", "true", "a: b", "\"quoted\"", "[1]", "one\ntwo \\"])
    func `strings stay strings in both forms`(value: String) async throws {
        let json = #"blocks: '[{"type":"header","text":{"emoji":true,"text":{{ toJson .CommonLabels.a }}}}]'"#
        for blocks in [Self.blocks, json] {
            let slack = try Self.slack("\(Self.hook), \(blocks)")
            #expect(await slack.attempt([Attempts.alert(["a": value])]) == "delivered")
            let text = StrictService.json(slack.sent[0])["blocks"]?[0]?["text"]
            #expect(text?["text"]?.string == value && text?["emoji"]?.bool == true)
            #expect(Self.shapes(slack) == ["post 1 0"] && slack.failures == [])
        }
    }

    @Test(arguments: [
        ("message_text: m, fallback: f", "m"), ("message_text: ' ', fallback: f", "f"),
        ("fallback: '', title: t", "t"),
        ("fallback: '', title: '{{ .CommonLabels.none }}'", "[FIRING:1] Disk"),
    ])
    func `the preview text is never empty`(texts: String, preview: String) async throws {
        let slack = try Self.slack("\(Self.hook), blocks: \(Self.dividers(50)), \(texts)")
        _ = await slack.attempt()
        #expect(Self.shapes(slack) == ["post 50 0"])
        #expect(StrictService.json(slack.sent[0])["text"]?.string == preview)
    }

    @Test(arguments: [
        ("[]", "not 0"), (dividers(51), "not 51"), ("[divider]", "blocks[0] is not"), ("''", "invalid JSON"),
        ("[{type: '{{ .Nope }}'}]", "Nope"), ("'{{ .Nope }}'", "Nope"),
        ("'[{type: divider}]'", "invalid JSON"),
        (#"'[{"type":"divider"},]'"#, "invalid JSON"), (#"'{"blocks":[]}'"#, "must be a list"),
        ("'{{ range 9999 }}[{{ end }}'", "invalid JSON"),
    ])
    func `blocks that do not render give exactly the ordinary message`(blocks: String, cause: String)
        async throws
    {
        let (slack, ordinary) = (try Self.slack("\(Self.hook), blocks: \(blocks)"), try Self.slack(Self.hook))
        #expect(await slack.attempt() == "delivered")
        _ = await ordinary.attempt()
        #expect(slack.sent.map(\.text) == ordinary.sent.map(\.text))
        #expect(slack.failures.map { $0.isBlocksFallback && $0.error.contains(cause) } == [true])
    }

    @Test(arguments: ["{type: divider}", "1"])
    func `blocks of another type are a configuration error`(blocks: String) {
        #expect(throws: ConfigError.self) { try Self.slack("\(Self.hook), blocks: \(blocks)") }
    }

    @Test(arguments: [
        (400, "invalid_blocks", "invalid_blocks"), (413, "", "413"),
        (200, invalid, "invalid_blocks; too long"),
    ])
    func `rejected blocks give the ordinary message`(status: Int, body: String, cause: String) async throws {
        let slack = try Self.slack("\(Self.app), \(Self.blocks)", toBlocks: (status, body))
        #expect(await slack.attempt() == "delivered")
        #expect(Self.shapes(slack) == ["post 1 0", "post - 1"])
        #expect(slack.failures.map { $0.error.hasSuffix(cause) } == [true])
    }

    @Test func `a retry sends only the ordinary message, and the next notification has blocks`() async throws
    {
        let slack = try Self.slack("\(Self.hook), \(Self.blocks)", toBlocks: (400, ""), toOthers: (503, ""))
        for _ in 1...2 { #expect(await slack.attempt().hasPrefix("retry")) }
        slack.wait(.minutes(5))
        _ = await slack.attempt()
        #expect(Self.shapes(slack) == ["post 1 0", "post - 1", "post - 1", "post 1 0", "post - 1"])
    }

    @Test func `a temporary failure causes no fallback`() async throws {
        let responses: [Result<IncomingResponse, TransportFailure>] = [
            .failure(TransportFailure(.timeout, "timeout")), Attempts.response(408), Attempts.response(429),
            Attempts.response(500), Attempts.response(200, #"{"ok":false,"error":"internal_error"}"#),
        ]
        for response in responses {
            let slack = try Attempts("slack", "{\(Self.app), \(Self.blocks)}") { _ in response }
            for _ in 1...2 { #expect(await slack.attempt() != "delivered") }
            #expect(Self.shapes(slack) == ["post 1 0", "post 1 0"] && slack.failures == [])
        }
    }

    @Test func `a deleted message is not blamed on the blocks`() async throws {
        let slack = try Attempts("slack", "{\(Self.updating), \(Self.blocks)}") { request in
            let gone = #"{"ok":false,"error":"message_not_found"}"#
            return Attempts.response(200, request.url.hasSuffix("update") ? gone : Self.accepted)
        }
        #expect(await slack.attempt(kept: Self.first) == "delivered")
        #expect(Self.shapes(slack).last == "post 1 0" && slack.failures == [])
    }

    @Test(arguments: ["", ", blocks: []", ", " + blocks])
    func `an update without blocks removes the old ones and their preview`(setting: String) async throws {
        let before = try Self.slack("\(Self.updating), \(Self.blocks)")
        _ = await before.attempt()
        let after = try Self.slack(Self.updating + setting, toBlocks: (200, Self.invalid))
        #expect(await after.attempt([Attempts.resolved], kept: before.kept ?? []) == "delivered")
        #expect(Self.shapes(after).last == "update 0 1")
        let text = after.sent.last.flatMap { StrictService.json($0)["text"]?.string }
        #expect(text?.hasPrefix("[RESOLVED]") == true)
    }

    @Test func `a thread has blocks everywhere but in the note that replaces an old message`() async throws {
        let entry =
            "\(Self.updating), \(Self.blocks), post_updates_to_thread: true, ack_button: true, socket_token: s"
        let slack = try Self.slack(entry)
        _ = await slack.attempt(kept: Self.first, reason: .newAlertsAdded)
        _ = await slack.attempt([Attempts.resolved], kept: slack.kept ?? [], reason: .allAlertsResolved)
        #expect(Self.shapes(slack) == ["post 1 0", "reply 1 0", "update 0 0", "update 1 0", "reply 1 0"])
        #expect(slack.kept == [])
        let rejecting = try Self.slack(entry, toBlocks: (200, Self.invalid))
        _ = await rejecting.attempt(kept: Self.first, reason: .repeatIntervalElapsed)
        #expect(Self.shapes(rejecting) == ["update 1 0", "update 0 1", "reply - 1"])
    }

    @Test func `a first message that could not be copied is quoted by the text of its blocks`() async throws {
        let entry = "{\(Self.updating), \(Self.blocks), post_updates_to_thread: true}"
        let slack = try Attempts("slack", entry) { request in
            Attempts.response(request.text.contains("thread_ts") ? 503 : 200, Self.accepted)
        }
        _ = await slack.attempt([Attempts.alert(["a": "<!here>"])])
        _ = await slack.attempt(kept: slack.kept ?? [], reason: .repeatIntervalElapsed)
        let reply = StrictService.json(try #require(slack.sent.last))
        #expect(reply["attachments"]?[0]?["text"]?.string == "&lt;!here&gt;")
    }
}

import AMConfig
import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

/// `after`, `notify_handover` and `announce`.
struct PagingKeysTests {
    private static let hook = "url: 'http://x/'"

    private static func file(_ receivers: [String]) -> String {
        "route: {receiver: a}\nreceivers:\n" + receivers.map { "- {\($0)}\n" }.joined()
    }

    private static let complete = file([
        "name: a, on_call: [{receivers: [b]}], announce: [c]",
        "name: b, webhook_configs: [{\(hook), notify_handover: true}, {\(hook), after: 5m}]",
        "name: c, webhook_configs: [{\(hook), notify_handover: true}]", "name: d",
    ])

    @Test func `they reach the engine, also from the printed configuration`() throws {
        let printed = try Loading.load(Self.complete).original.replacing("<secret>", with: "http://x/")
        for text in [Self.complete, printed] {
            let settings = try Loading.load(text).settings
            #expect(settings.receivers[1].integrations.map(\.after) == [.zero, .minutes(5)])
            #expect(settings.receivers[1].integrations.map(\.notifyHandover) == [true, false])
            #expect(settings.schedules.map(\.announce) == [["c"]])
        }
    }

    @Test func `announced receivers are built without a route, and the keys are ours`() throws {
        let loaded = try Loading.load(Self.complete)
        #expect(loaded.usedReceivers == ["a", "b", "c"])
        #expect(
            loaded.ownKeys.map(\.name) == [
                "on_call", "announce", "notify_handover", "after", "notify_handover",
            ])
    }

    @Test(arguments: [
        ("b@example.org", "b"), ("token:b@example.org", "b"), ("c", "c"), ("token:c", "c"),
        ("c (token:ops)", "c"), ("c (token:b@example.org)", "b"), ("b", ""), ("a", ""), ("", ""), ("()", ""),
    ])
    func `an author has the receiver with their user, or else with their name`(
        author: String, receiver: String
    ) throws {
        let file = Self.file([
            "name: a, on_call: [{receivers: [b]}]", "name: b, user: b@example.org", "name: c",
        ])
        #expect(try Loading.load(file).settings.receiver(ofAuthor: author) ?? "" == receiver)
    }

    private static let refused: [(String, String)] = [
        ("name: a, webhook_configs: [{\(hook), after: 1m}]", "every integration of receiver \"a\" has after"),
        ("name: a, webhook_configs: [{\(hook)}, {\(hook), after: -1m}]", "not a valid duration"),
        (
            "name: a, user: b",
            "user \"b\" is named twice: by receiver \"a\" and by receiver \"b\", which has no user"
        ),
        (
            "name: a, user: x}\n- {name: c, user: x",
            "user \"x\" is named twice: by receiver \"c\" and by receiver \"a\""
        ),
        ("name: a, user: x, on_call: [{receivers: [b]}]", "a receiver with on_call cannot have user"),
        ("name: a, notify_changes: true", "notify_changes needs a receiver with on_call"),
        ("name: a, announce: [a]", "announce needs a receiver with on_call"),
        ("name: a, on_call: [{receivers: [b]}], announce: [x]", "undefined receiver \"x\" used in announce"),
        ("name: a, on_call: [{receivers: [b]}], announce: [a]", "on-call receiver \"a\" used in announce"),
        ("name: a, pagerduty_configs: [{routing_key: k, notify_handover: true}]", "would open an incident"),
        ("name: a, opsgenie_configs: [{api_key: k, notify_handover: true}]", "would open an incident"),
        (
            "name: a, victorops_configs: [{api_key: k, routing_key: r, notify_handover: true}]",
            "would open an"
        ),
        (
            "name: a, incidentio_configs: [{\(hook), alert_source_token: t, notify_handover: true}]",
            "would open"
        ),
        (
            "name: a, jira_configs: [{api_url: 'http://x/', project: P, issue_type: B, notify_handover: true}]",
            "would open an incident"
        ),
    ]

    @Test(arguments: refused) func `what cannot work is refused`(receiver: String, cause: String) {
        let error = #expect(throws: ConfigError.self) { try Loading.load(Self.file([receiver, "name: b"])) }
        #expect(error?.text.contains(cause) == true, "\(error?.text ?? "")")
    }

    private static let told = "webhook_configs: [&told {\(hook), notify_handover: true}]"
    private static let reviewed: [(String, [String])] = [
        (
            file(["name: a, on_call: [{receivers: [b]}], announce: [c]", "name: b, \(told)", "name: c"]),
            ["announce-tells-nobody"]
        ),
        (
            file(["name: a, on_call: [{receivers: [b]}], notify_changes: true", "name: b"]),
            ["change-tells-nobody"]
        ),
        (file(["name: a, on_call: [{receivers: [b]}], notify_changes: true", "name: b, \(told)"]), []),
        (file(["name: a, \(told)"]), ["handover-never-sent"]),
        (
            file([
                "name: a, on_call: [{receivers: [b]}]", "name: b, \(told)",
                "name: c, webhook_configs: [*told]",
            ]), []
        ),
        (
            complete.replacing("receiver: a", with: "receiver: a, escalate: [{after: 5m, receiver: c}]"),
            ["after-behind-step"]
        ),
        (complete.replacing("receiver: a", with: "receiver: a, escalate: [{after: 6m, receiver: c}]"), []),
    ]

    @Test(arguments: [([true], ["change-tells-nobody"]), ([false], []), ([true, false], [])])
    func `a call reminds, but tells of no change`(calls: [Bool], codes: [String]) throws {
        let phones = calls.map { "{to: '+15550101', call: \($0), notify_handover: true}" }
        let text =
            "global: {twilio_account_sid: AC1, twilio_auth_token: secret, twilio_from: '+15550100'}\n"
            + Self.file([
                "name: a, on_call: [{receivers: [b]}], notify_changes: true, remind_before: 1d",
                "name: b, twilio_configs: [\(phones.joined(separator: ", "))]",
            ])
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let found = try Loading.load(text).review(ReviewOptions(looksForFiles: false), files: files)
        #expect(found.map(\.code).filter { $0.hasSuffix("tells-nobody") } == codes)
    }

    @Test(arguments: reviewed) func `the review finds what has no effect, or comes too late`(
        text: String, codes: [String]
    ) throws {
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let found = try Loading.load(text).review(ReviewOptions(looksForFiles: false), files: files)
        let ours = [
            "change-tells-nobody", "announce-tells-nobody", "handover-never-sent", "after-behind-step",
        ]
        #expect(found.map(\.code).filter(ours.contains) == codes)
    }
}

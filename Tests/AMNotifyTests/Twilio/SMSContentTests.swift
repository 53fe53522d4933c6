import AMCore
import AMTesting
import AMText
import Testing

@testable import AMNotify

/// What reaches Twilio when labels or annotations do not fit.
struct SMSContentTests {
    private static let link = " http://am/ack/TOKEN"

    /// Labels that do not fit with their names, because the first three use up the allowance.
    private static func overflowing(_ values: [String]) -> LabelSet {
        let first = ["a", "b", "c"].map { Label($0, String(repeating: $0 + "x", count: 30)) }
        let rest = values.enumerated().map { Label("further\(100 + $0)", $1) }
        return LabelSet([Label("alertname", "DiskFull")] + first + rest)
    }

    private static func body(_ labels: LabelSet, keys: String = "") async throws -> String {
        try await TwilioAttempt(keys) { $0.alerts[0].labels = labels }["Body"]
    }

    @Test(arguments: [("", "written"), ("call: true", "spoken")])
    func `the alerts of common senders say where the problem is`(keys: String, medium: String) async throws {
        for sender in try #require(try VectorFile.json("pages/senders.json").array) {
            let labels = LabelSet((sender["labels"]?.object ?? []).map { Label($0, $1.string ?? "") })
            let sent = try await TwilioAttempt(keys) { $0.alerts[0].labels = labels }
            let text = sent["Body"] + sent["Twiml"]
            for name in try #require(sender[medium]?.array) {
                let value = try #require(labels[name.string ?? ""])
                #expect(text.contains(" " + value), "\(text)")
            }
            #expect(text.count <= 4 * 153)
        }
    }

    @Test func `IDs, numbers and booleans are only counted`() async throws {
        let file = try VectorFile.json("pages/values.json")
        let counted = try #require(file["needName"]?.array).compactMap(\.string)
        let bare = try #require(file["standAlone"]?.array).compactMap(\.string)
        let body = try await Self.body(Self.overflowing(counted + bare))
        let end = "cx, also \(bare.joined(separator: ", ")). +\(counted.count) labels.\(Self.link)"
        #expect(body.hasSuffix(end), "\(body)")
    }

    @Test func `a value that the message has is neither repeated nor counted`() async throws {
        let values = ["eu", "eu", "DiskFull", "full", String(repeating: "ax", count: 30), "shop"]
        let body = try await Self.body(Self.overflowing(values))
        #expect(body.hasSuffix("cx, also eu, shop." + Self.link), "\(body)")
    }

    @Test(arguments: [20, 300]) func `bare values take 150 characters, and the rest are counted`(count: Int)
        async throws
    {
        let body = try await Self.body(Self.overflowing((0..<count).map { "value-\(100 + $0)" }))
        let without = try await Self.body(Self.overflowing([]))
        let (added, omitted) = (body.count - without.count, count - body.ranges(of: "value-").count)
        #expect((139...150).contains(added))
        #expect(body.hasSuffix(". +\(omitted) labels.\(Self.link)"), "\(body)")
    }

    @Test(arguments: [1_000, 1_200, 1_280]) func `bare values displace neither another alert nor a link`(
        length: Int
    ) async throws {
        let keys = "message: '\(String(repeating: "x", count: length)) {{ .Summary }} {{ .AckURL }} End'"
        let sent = try await TwilioAttempt(keys) {
            $0.alerts += $0.alerts
            $0.alerts[0].labels = Self.overflowing((0..<20).map { "value-\(100 + $0)" })
            $0.alerts[1].labels = LabelSet($0.alerts[0].labels.labels + [Label("alertname", "Slow")])
        }
        let body = sent["Body"]
        #expect(body.contains("Also firing: Slow.") && body.hasSuffix("\(Self.link) End"), "\(body)")
        #expect(body.contains("value-") == (length == 1_000))
    }

    @Test(arguments: [
        ("Restart the primary\nonly after the backup.", "Restart the primary..."),
        ("Full. \r\n\r\nDo not restart.", "Full..."), ("Full\n VALUE = 3\nCall us", "Full..."),
        ("Restart\nonly if lag = 0", "Restart..."), ("See https://r/1\nfirst", "See https://r/1 ..."),
        ("Full\n  VALUE = 3\n  LABELS = map[a:b c:d]", "Full"), ("\nFull.\n \n", "Full."),
    ])
    func `a dropped line is marked, unless it only lists a value`(summary: String, text: String) async throws
    {
        let body = try await TwilioAttempt(summary: summary)["Body"]
        #expect(body == "[FIRING:1] DiskFull \(text)\(Self.link)")
    }

    @Test func `the mark stays on a second alert, and repeats no summary`() {
        let lead = Attempts.alert(
            ["alertname": "A", "severity": "page"],
            annotations: ["summary": "Gone.", "description": "Gone.\nAct."])
        var new = Attempts.alert(["alertname": "B"], annotations: ["summary": "Restart\nlater"])
        new.isNew = true
        let text = TelephoneText([lead, new], groupLabels: [:], isSpoken: false, isSMS: true).text
        #expect(text == "A (page): Gone... New: B: Restart...")
    }

    @Test(arguments: [
        (":", true), ("[] - () | >", true), ("— «»：", true), ("🔥", false), ("1.", false), ("磁:", false),
    ])
    func `punctuation alone is blank`(message: String, isBlank: Bool) async throws {
        let body = try await TwilioAttempt("message: '\(message)'")["Body"]
        #expect(isBlank ? body.contains("DiskFull") : body == message, "\(body)")
    }
}

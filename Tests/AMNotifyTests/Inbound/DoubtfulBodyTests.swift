import AMBytes
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// What a sender gets wrong, or sends in another way, loses no alert.
struct DoubtfulBodyTests {
    private static let labels = "labels: {severity: page, host: '{{ .host }}'}"

    @Test(arguments: ["annotations: {a: X}", "resolved: X", "generator_url: X", "event_time: X", "notice: X"])
    func `a failing template beside the labels warns`(key: String) throws {
        let failing = key.split(separator: "X", omittingEmptySubsequences: false).joined(
            separator: "'{{ fromJson .host }}'")
        let post = try InboundScene.post("\(Self.labels), \(failing)", "host=db")
        #expect(
            post.alerts.map(\.labels) == [["host": "db", "severity": "page"]] && !post.events[0].isRecovery)
        #expect(post.warnings.count == 1 && post.warnings[0].hasPrefix(key.prefix(6)))
    }

    @Test(
        arguments: [
            labels, labels + #", resolved: '{{ ne .state "down" }}'"#, labels + ", for_each: checks",
            labels + ", for_each: text", "labels: {a: '{{ .a.b }}'}",
            #"labels: {a: b, c: '{{ index . "c-d" }}'}"#,
            "labels: {a: b, c: '{{ (fromJson .text).c }}'}",
            "labels: {a: '{{ if .a }}x{{ else }}y{{ end }}'}",
        ],
        [#"{"text": "disk full"}"#, #"{"text": "{\"b\": \"disk full\"}"}"#, "disk\nfull", #"["disk full"]"#])
    func `a body in which no label finds a field fires with its first lines`(keys: String, body: String)
        throws
    {
        let post = try InboundScene.post(keys, body)
        let event = try #require(post.events.first)
        #expect(!event.isRecovery && event.alert.labels["unknown_body"] != nil && post.warnings != [])
        #expect(event.alert.annotations["summary"]?.contains("disk full") == true)
    }

    @Test(arguments: [
        "fixed", "{{ if .object }}fixed{{ end }}", "{{ if gt .level 5 }}high{{ else }}fixed{{ end }}",
        #"{{ or .optional "fixed" }}"#,
    ])
    func `labels that need no field keep their meaning`(label: String) throws {
        for isUp in [true, false] {
            let post = try InboundScene.post(
                "labels: {a: '\(label)'}, resolved: '{{ .up }}'",
                #"{"object": {"a": 1}, "level": 1, "up": \#(isUp)}"#)
            #expect(post.alerts.map(\.labels) == [["a": "fixed"]] && post.events[0].isRecovery == isUp)
        }
    }

    @Test(
        arguments: ["", "for_each: .,", "for_each: checks,", #"resolved: '{{ ne .state "down" }}',"#],
        [
            #"{"text": "disk full", "load": NaN}"#, #"{"text": "the "disk full" check"}"#,
            #"{"text": "disk full"#,
            "{'text': 'disk full'}", #"{"a": 1} {"text": "disk full"}"#, "[ALERT] disk full",
            "--x\r\n\r\ndisk full",
        ])
    func `a body that cannot be parsed fires with its first lines, and the query routes it`(
        keys: String, body: String
    ) throws {
        let post = try InboundScene.webhook("\(keys) \(Self.labels)")
            .post(from: Array(body.utf8), query: "host=db", at: InboundScene.now)
        let event = try #require(post.events.first)
        #expect(
            !event.isRecovery && event.alert.labels["host"] == "db"
                && event.alert.labels["severity"] == "page")
        #expect(event.alert.annotations["summary"]?.contains("disk full") == true)
        #expect(post.warnings.first?.contains(body.hasPrefix("--") ? "boundary" : "read as JSON") == true)
    }

    @Test func `one wrong element loses no other, and two unknown ones are two alerts`() throws {
        let post = try InboundScene.post("for_each: ., " + Self.labels, #"[{"host": "db"}, "x", {"y": 1}]"#)
        #expect(Set(post.alerts.map(\.labels)).count == 3 && post.alerts[0].labels["host"] == "db")
    }

    @Test func `elements of one identity fire together, and a recovery may have none`() throws {
        let keys =
            "for_each: hosts, labels: {rule: '{{ $.rule }}', host: '{{ . }}'}, identified_by: [rule], resolved: '{{ $.ok }}'"
        let down = try InboundScene.post(keys, #"{"rule": 1, "hosts": ["a", "b"]}"#)
        let up = try InboundScene.post(keys, #"{"rule": 1, "hosts": [], "ok": true}"#)
        #expect(down.events.map(\.firing.count) == [2, 2])
        #expect(up.events.map(\.identity) == [["rule": "1"]] && up.events[0].isRecovery)
    }

    @Test(arguments: ["a\r\nb\tc\u{1}", #"C:\Windows\users"#])
    func `a text that was pasted into JSON is read`(text: String) throws {
        #expect(try InboundScene.text("{{ .a }}", "{\n\"a\": \"\\\"\(text)\"}") == "\"" + text)
    }

    @Test(arguments: [
        ("eq .one 1", true), ("eq 1.0 .one", true), ("eq .one 0 \"x\" 1", true), ("ne .one 1", false),
        ("eq .none 0", false),
        ("ne .word 1", true), ("lt .word 1", false), ("ge .none 0", false), ("gt .ten 9", true),
        ("gt .ten \"9\"", false),
        ("eq .big 9007199254740992", false), ("eq (len .word) 2", true),
    ])
    func `a field is compared with a number as a number`(comparison: String, result: Bool) throws {
        let body = #"{"one": 1, "ten": "10.5", "word": "up", "big": 9007199254740993}"#
        #expect(try InboundScene.text("{{ \(comparison) }}", body) == String(result))
    }

    @Test(arguments: [
        "2026-11-21T07:00:00Z", "2026-11-21 07:00:00", "2026-11-21T08:00:00.000+0100",
        "2026-11-21T06:00:00-01",
        "2026-11-21 08:30:00 +01:30", "2026-11-21 07:00:00 UTC", "1795244400", "1795244400000",
        "1795244400000000000",
    ])
    func `the time of an event has many spellings`(time: String) throws {
        #expect(try Self.post(time: time).events[0].time == InboundScene.now - .hours(1))
    }

    @Test func `a wrong time cannot hold back later posts`() throws {
        #expect(try Self.post(time: "2090-01-01T00:00:00Z").events[0].time == InboundScene.now)
        for time in ["yesterday", "0", "nan", "0001-01-01T00:00:00Z"] {
            let post = try Self.post(time: time)
            #expect(post.events[0].time == nil && post.warnings.count == 1)
        }
    }

    private static func post(time: String) throws -> InboundPost {
        try InboundScene.post("labels: {a: b}, event_time: '{{ .at }}'", #"{"at": "\#(time)"}"#)
    }

    @Test func `gzip is unpacked within a limit, and the query adds fields`() throws {
        let webhook = try InboundScene.webhook("labels: {a: '{{ .a }}{{ .b }}'}")
        let packed = Gzip.compress(Array(#"{"a": 1}"#.utf8))
        for (body, label) in [(packed, "13"), (Array("a=1".utf8), "13"), ([], "23")] {
            #expect(
                try webhook.post(from: body, query: "a=2&b=3", at: InboundScene.now).alerts[0].labels == [
                    "a": label
                ])
        }
        for body in [Array(packed.dropLast()), Gzip.compress(Array(repeating: 0x20, count: 17 << 20))] {
            let fault = #expect(throws: InboundFault.self) {
                try webhook.post(from: body, at: InboundScene.now)
            }
            #expect(fault?.text.contains("gzip") == true)
        }
    }
}

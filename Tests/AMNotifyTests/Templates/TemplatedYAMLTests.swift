import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Free-form values: templates whose results may be read as JSON or YAML.
@Suite struct TemplatedYAMLTests {
    private static let resources = IntegrationResources(
        files: FileAccess(
            read: { path throws(FileAccess.Failure) in throw FileAccess.Failure("open \(path)") },
            glob: { _ in [] }))

    private func rendered(_ value: YAMLValue) throws -> String {
        let result = try TemplatedYAML(value, Self.resources).rendered(NotificationFixture().rendering())
        var out: [UInt8] = []
        result.append(to: &out)
        return String(decoding: out, as: UTF8.self)
    }

    /// A setting that prints `output`, and has one line or several.
    private static func setting(printing output: String, hasSeveralLines: Bool = false) -> YAMLValue {
        .text((hasSeveralLines ? "{{/* a list */ -}}\n" : "") + "{{ \(Quote.quote(output)) }}")
    }

    @Test(
        arguments: [
            "#db-incidents", "## Disk full", "[FIRING:2] DiskFull", "{a: b} and more", "[a]\n[b]",
            "+12125550101",
            "007", "0x1F", "12e4567", "no", "~", "12 # c", "'quoted'", "---", "- Job failed: build #4711",
            "{host: db1, host: db2}", "- a: 1\n  a: 2", "host: db1\nhost: db2", "a: b\n---\nc: d",
            "# Heading\nhost: db1", "host: db1\n404: 17 requests", "- !urgent call", "- &more text", "[1, x",
        ], [false, true])
    func `output of which YAML would drop or change a part stays text`(output: String, hasSeveralLines: Bool)
        throws
    {
        let json: String = try rendered(Self.setting(printing: output, hasSeveralLines: hasSeveralLines))
        #expect(try JSONValue(parsing: Array(json.utf8)) == .string(output))
    }

    @Test(
        arguments: [
            ("97.50", "97.50"), ("12345678901234567890123", "12345678901234567890123"), (" \n", "null"),
            (
                #"{"b": [{"d": 1.10, "c": "no. #1"}], "a": null}"#,
                #"{"a":null,"b":[{"c":"no. #1","d":1.10}]}"#
            ),
            ("true", "true"), ("\n- a\n- b: 2\n", #"["a",{"b":2}]"#), (#"["a", "b",]"#, #"["a","b"]"#),
            ("{u: 'http://h/#/a', t: a#b}", #"{"t":"a#b","u":"http://h/#/a"}"#),
            (#"{t: "a \u0026 b"}"#, #"{"t":"a \u0026 b"}"#), ("[&a x, *a, !!str 7]", #"["x","x","7"]"#),
        ], [false, true])
    func `JSON keeps its digits, and a whole list or map is parsed`(
        row: (output: String, json: String), hasSeveralLines: Bool
    ) throws {
        #expect(
            try rendered(Self.setting(printing: row.output, hasSeveralLines: hasSeveralLines)) == row.json)
    }

    @Test(arguments: ["+4912345", "007", "0x1F", "1_000", "NO", "on", "~", ".5", ".inf"])
    func `a value in a list or map that YAML would change stays text`(value: String) throws {
        let output: String = "\(value): \(value)\nlist: [\(value), -1.5, true, null]\nnone:"
        let json: String = try rendered(Self.setting(printing: output, hasSeveralLines: true))
        let parsed = try JSONValue(parsing: Array(json.utf8))
        #expect(parsed[value] == .string(value) && parsed["none"] == JSONValue.null)
        #expect(json.contains(#""list":["\#(value)",-1.5,true,null]"#))
    }

    @Test func `a block map needs a setting with several lines`() throws {
        let output: String = "host: db1\nused: 97"
        #expect(try rendered(Self.setting(printing: output)) == #""host: db1\nused: 97""#)
        #expect(
            try rendered(Self.setting(printing: output, hasSeveralLines: true))
                == #"{"host":"db1","used":97}"#)
        // YAML's `|` ends even a single line with a line break.
        #expect(try rendered(.text("Disk full: 97%\n")) == #""Disk full: 97%\n""#)
    }

    @Test(arguments: [
        ("pagerduty", "routing_key: k, details"),
        ("jira", "api_url: 'http://h/', project: P, issue_type: T, description: d, fields"),
        ("webhook", "url: 'http://h/', payload"),
    ])
    func `a list of alerts arrives with all hosts`(kind: String, keys: String) async throws {
        let list: String = #"{firing: '{{ template "pagerduty.default.instances" .Alerts.Firing }}'}"#
        let attempts = try Attempts(kind, "{\(keys): \(list)}") { _ in Attempts.response(200, "{}") }
        let hosts: [String] = ["db1", "db2", "db3"]
        #expect(await attempts.attempt(hosts.map { Attempts.alert(["instance": $0]) }) == "delivered")
        #expect(hosts.filter { attempts.sent.last?.text.contains("instance = \($0)") == true } == hosts)
    }

    private static let values: [(value: YAMLValue, json: String)] = [
        (.text("{{ .Status }}"), #""firing""#), (.text("{{ len .Alerts }}"), "3"),
        (.text(#""{{ len .Alerts }}""#), #""3""#), (.int(-7), "-7"),
        (.uint(.max), "18446744073709551615"),
        (.float(0.5), "0.5"), (.bool(true), "true"), (.null, "null"), (.text(""), "null"),
        (.text(#"{"a": "12", b: 12}"#), #"{"a":"12","b":12}"#),
        (.list([.text("[.inf]"), .float(-.infinity), .float(.nan)]), #"[[".inf"],"-Inf","NaN"]"#),
        (.list([.text("a: b"), .text("[1, x"), .list([])]), #"["a: b","[1, x",[]]"#),
        (
            .map([
                .init(.text("{{ .Status }}"), .text("1")), .init(.text("a"), .text("null")),
                .init(.int(1), .text("gone")), .init(.text("12"), .text("x")),
            ]), #"{"12":"x","a":null,"firing":1}"#
        ),
    ]

    @Test func `keys and strings are templates, and other keys than strings are dropped`() throws {
        let faults = try Self.values.compactMap { value, json in
            let found = try rendered(value)
            return found == json ? nil : "\(found), expected \(json)"
        }
        #expect(faults == [])
    }

    private static let failures: [(value: YAMLValue, text: String)] = [
        (
            .map([.init(.text("a"), .text("{{ .Nope }}"))]),
            #"template: :1:3: executing "" at <.Nope>: can't evaluate field Nope in type *template.Data"#
        ),
        (.text("{{ nope }}"), #"template: :1: function "nope" not defined"#),
    ]

    @Test func `an invalid template fails`() {
        let faults = Self.failures.compactMap { value, text -> String? in
            do throws(DeliveryFailure) {
                let form = TemplatedYAML(value, Self.resources)
                return "\(try form.rendered(NotificationFixture().rendering())) in place of \(text)"
            } catch {
                return error == DeliveryFailure(text, mayRetry: false, isFromTemplate: true)
                    ? nil : error.text
            }
        }
        #expect(faults == [])
    }
}

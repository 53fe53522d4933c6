import AMNotify
import Testing

@testable import AMConfig

/// The location of an error, hidden characters there, and the advice.
struct ErrorReviewTests {
    private static func findings(_ source: [UInt8]) -> [ReviewFinding] {
        guard let error = Loading.rejection(source) else { return [] }
        return ErrorReview(of: error, in: source).findings
    }

    private static let used = "route: {receiver: a}\n"

    /// Each row has a file, the location of its error, a part of its text and a part of the advice.
    private static let table: [(source: String, location: String, text: String, advice: String)] = [
        // Hidden characters.
        (used + "receivers:\n- name: a\n\twebhook_configs: []\n", "4:1", "a tab", "spaces"),
        (
            "route:\n  receiver:\u{A0}a\nreceivers: [{name: a}]\n", "2:3",
            "a non-breaking space (U+00A0) stands in line 2, column 12", ""
        ),
        (used + "receivers: [{name: \u{200B}a}]\n", "1:19", "undefined receiver", ""),
        (used + "receivers: [{name: a, \u{FEFF}x: 1}]\n", "2:23", "a byte-order mark (U+FEFF)", ""),
        (used + "receivers:\n- name: a\n  webhook\u{AD}_configs: []\n", "4:3", "a soft hyphen", ""),
        ("route: {receiver: a}\nreceivers:\n-\tname: a\n", "3:2", "a tab", "spaces"),
        ("route: {re\u{441}eiver: a}\nreceivers: [{name: a}]\n", "1:9", "U+0441", "receiver"),
        ("route:\n  receiver\u{FF1A}a\nreceivers: [{name: a}]\n", "2:3", "U+FF1A", ""),
        // Keys.
        (used + "reciever: []\nreceivers: [{name: a}]\n", "2:1", "field reciever not found", "receivers"),
        ("route: {reciever: a}\nreceivers: [{name: a}]\n", "1:9", "field reciever not found", "receiver"),
        ("route: {receiver: a, group-by: [x]}\nreceivers: [{name: a}]\n", "1:22", "group-by", "group_by"),
        (
            used + "receivers:\n- name: a\n  email_configs:\n  - to: x@example.org\n    subject: x\n", "6:5",
            "field subject", "headers: {Subject: …}"
        ),
        (
            used + "receivers:\n- name: a\n  slack_configs:\n  - channel: x\n    slack_configs: []\n", "6:5",
            "field slack_configs", "less indentation"
        ),
        (
            "global: {smarthost: 'x:25'}\n" + used + "receivers: [{name: a}]\n", "1:10", "smarthost",
            "smtp_smarthost"
        ),
        // Checks across sections.
        ("route: {receiver: Team}\nreceivers: [{name: a}, {name: team}]\n", "1:19", "is it team?", ""),
        ("```yaml\nroute: {receiver: a}\n```\n", "1:1", "cannot start any token", "page"),
        ("route: {receiver: ghost}\nreceivers: [{name: a}]\n", "1:19", "undefined receiver", ""),
        (
            used + "receivers:\n- name: a\n  slack_configs:\n  - channel: x\n", "5:5",
            "no Slack API URL", ""
        ),
        (used + "receivers:\n- name: a\n- name: a\n", "4:9", "is not unique", ""),
        (
            "route:\n  receiver: a\n  routes:\n  - receiver: a\n    mute_time_intervals: [night]\n"
                + "receivers: [{name: a}]\n", "5:27", "undefined time interval", ""
        ),
        (
            "route:\n  receiver: a\n  matchers: [x=1]\nreceivers: [{name: a}]\n", "3:3", "must not have any",
            ""
        ),
        (
            used + "receivers: [{name: a}]\ninhibit_rules:\n- equal: ['1 2']\n  source_match: {'': x}\n", "",
            "", ""
        ),
        ("route:\n  receiver: a\n  continue: true\nreceivers: [{name: a}]\n", "3:13", "continue in root", ""),
        ("receivers: [{name: a}]\n", "1:1", "no route", ""),
        ("", "1:1", "no route", ""),
        // Invalid YAML.
        ("route:\n  receiver: a: b\n", "2:14", "mapping values are not allowed", "quotes"),
        ("route:\n  receiver: {{ receiver }}\nreceivers: []\n", "2", "", "placeholder"),
        ("route:\n  receiver: %RECEIVER%\nreceivers: []\n", "2", "", "placeholder"),
        ("route:\n  receiver: {{ .Status }}\nreceivers: []\n", "2", "", "quotes"),
        ("route:\n  receiver: *ghost\n", "2:13", "unknown anchor", ""),
    ]

    @Test func `each error has a location, names hidden characters there, and gives advice`() {
        var faults: [String] = []
        for (source, location, text, advice) in Self.table {
            let found = Self.findings(Array(source.utf8)).first
            let shown = found?.location.map { "\($0.line):\($0.column)" } ?? "none"
            if text.isEmpty && location.isEmpty { continue }
            let isRight =
                shown.hasPrefix(location) && (text.isEmpty || found?.message.contains(text) == true)
                && (advice.isEmpty || "\(found?.message ?? "") \(found?.suggestion ?? "")".contains(advice))
            if !isRight {
                faults.append(
                    "\(source.debugDescription):\n  \(shown) \(found?.message ?? "taken") | \(found?.suggestion ?? "")"
                )
            }
        }
        #expect(faults == [], "\(faults.joined(separator: "\n"))")
    }

    @Test func `only a matcher that YAML splits gets the advice to quote it`() {
        let split = [
            #"[a=~"db[0-9]+"]"#, #"[a="x,y"]"#, #"['b="c"', a !~ "x{2}"]"#, #"[a=~db[0-9]]"#,
            #"[a!="x: y"]"#, #"- a="x: y""#, #"- a="x #1""#,
        ]
        let others = [#"[a="b", c="d"]]"#, #"['a="b",c=~"[0-9]"']]"#, #"- a=~"[0-9""#]
        let advised = (split + others).filter { matchers in
            let source = "route:\n  receiver: a\n  routes:\n  - matchers:\n      \(matchers)\n"
            return Self.findings(Array((source + "receivers: [{name: a}]\n").utf8))
                .contains { $0.suggestion.contains("whole matcher") }
        }
        #expect(advised == split)
    }

    @Test func `each problem is a finding of its own`() {
        let source = Self.used + "receivers:\n- name: a\n  nope: 1\n- name: b\n  hidden: 2\ntemplates: 5\n"
        let locations = Self.findings(Array(source.utf8)).map { "\($0.location?.line ?? 0) \($0.code)" }
        #expect(locations == ["4 refused", "6 refused", "7 refused"])
    }

    @Test func `variables are reported where they cause the error`() {
        let source = "global: {slack_api_url: '${SLACK_WEBHOOK_URL}'}\n" + Self.used
        let found = Self.findings(Array((source + "receivers: [{name: a}]\n").utf8))
        #expect(found.map(\.code) == ["refused", "placeholder"])
        #expect(
            found.allSatisfy { $0.location?.line == 1 }
                && found.last?.message.contains("never filled in") == true)
    }

    @Test func `a rejected secret is not shown`() {
        let address = "hooks.example.org/services/T0/B0/s3cr3ts3cr3t"
        let source = "global:\n  slack_api_url: '\(address)'\n" + Self.used + "receivers: [{name: a}]\n"
        let found = Self.findings(Array(source.utf8))
        #expect(found.count == 1 && !found.contains { $0.message.contains("s3cr3t") }, "\(found)")
    }

    @Test func `a file in an old code page is rejected with the reason and the line`() {
        let source = Array((Self.used + "receivers: [{name: a}]\n# M").utf8) + [0xFC] + Array("de\n".utf8)
        let found = Self.findings(source).first
        #expect(
            found?.location == SourceLocation(line: 3, column: 1)
                && found?.message.contains("save it as UTF-8") == true,
            "\(found?.message ?? "taken")")
    }

    @Test func `every captured error has a location in its file`() throws {
        var faults: [String] = []
        for given in try ConfigCase.all() where Loading.rejection(given.source) != nil {
            let lines = FileTextLines.count(given.source)
            for finding in Self.findings(given.source) {
                guard let location = finding.location, (1...lines).contains(location.line),
                    location.column > 0
                else {
                    faults.append("\(given.name): \(finding)")
                    continue
                }
            }
        }
        #expect(faults == [], "\(faults.joined(separator: "\n"))")
    }
}

private enum FileTextLines {
    static func count(_ bytes: [UInt8]) -> Int { bytes.count { $0 == 0x0A } + 1 }
}

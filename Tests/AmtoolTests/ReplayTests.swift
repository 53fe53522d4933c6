import AMTesting
import AMText
import Testing

@testable import amtool

/// `amtool config diff --replay` and `--replay-file`. Times are minutes from a week before the machine's time.
@Suite struct ReplayTests {
    private static let week = 7 * 24 * 60
    private static let old = """
        route: {receiver: team, group_by: [alertname], group_wait: 30s, group_interval: 5m, repeat_interval: 4h}
        receivers:
        - {name: team, webhook_configs: [{url: 'http://h/team'}]}
        - {name: lead, webhook_configs: [{url: 'http://h/lead'}]}
        """

    private static func time(_ minute: Int) -> String {
        (FakeMachine.now + .minutes(Int64(minute - week))).apiText()
    }

    private static func record(_ minute: Int, _ kind: String, _ members: String) -> String {
        #"{"time":"\#(time(minute))","kind":"\#(kind)",\#(members)}"#
    }

    private static func started(_ minute: Int) -> String { record(minute, "config", #""action":"loaded""#) }

    private static func fired(_ name: String, _ minute: Int, _ labels: String = "") -> String {
        let alert = #""labels":{"alertname":"\#(name)"\#(labels)},"startsAt":"\#(time(minute))""#
        return record(minute, "alert", #""status":"firing",\#(alert)"#)
    }

    private static func resolved(
        _ name: String, _ from: Int, _ to: Int, at: Int? = nil, _ labels: String = ""
    )
        -> String
    {
        let times = #""startsAt":"\#(time(from))","endsAt":"\#(time(to))""#
        return record(
            at ?? to, "alert", #""status":"resolved","labels":{"alertname":"\#(name)"\#(labels)},\#(times)"#)
    }

    private static func incident(_ name: String, _ from: Int, _ to: Int, _ labels: String = "") -> [String] {
        [fired(name, from, labels), resolved(name, from, to, labels)]
    }

    private static func notified(_ name: String, _ minute: Int, _ reason: String) -> String {
        let alerts = #""alerts":[{"labels":{"alertname":"\#(name)"},"status":"firing"}]"#
        return record(minute, "notification", #""outcome":"delivered","reason":"\#(reason)",\#(alerts)"#)
    }

    private static func silence(_ name: String, _ from: Int, _ to: Int, _ annotations: String = "") -> String
    {
        #""id":"\#(name)","matchers":[{"name":"alertname","value":"\#(name)"}],"annotations":{\#(annotations)},"#
            + #""startsAt":"\#(time(from))","endsAt":"\#(time(to))""#
    }

    private static func run(
        _ export: String, old: String = old, new: String = old, _ flags: [String] = [],
        terminals: Set<Int32> = []
    ) async -> FakeMachine.Outcome {
        await FakeMachine(files: ["old.yml": old, "new.yml": new, "export": export], terminals: terminals)
            .run(["config", "diff", "old.yml", "new.yml", "--replay-file=export"] + flags)
    }

    private static func replay(_ run: FakeMachine.Outcome) throws -> JSONValue {
        try #require(try? JSONValue(parsing: Array(run.out.utf8))["replay"], "\(run)")
    }

    /// Plays records between a first one at the minute 0 and a last one at `end`.
    private static func play(
        _ records: [String], until end: Int = 200, old: String = old, new: String = old,
        _ flags: [String] = []
    ) async throws -> JSONValue {
        let export = ([started(0)] + records + [started(end)]).reversed().joined(separator: "\n")
        return try replay(await run(export, old: old, new: new, ["-o", "json"] + flags))
    }

    /// Plays the last hours of a server with these records and lists.
    private static func ask(_ records: [String], hours: Int, alerts: String = "", silences: String = "")
        async throws -> JSONValue
    {
        let machine = FakeMachine(files: ["old.yml": old]) { _, target, _ in
            guard let query = target.firstRange(of: "/history?") else {
                return (
                    200,
                    "[\(target.hasPrefix("/alerts") ? alerts : target.hasPrefix("/silences") ? silences : "")]"
                )
            }
            let given = Dictionary(URLQuery.parse(String(target[query.upperBound...])).parameters) { $1 }
            let selected = records.reversed().filter { line in
                let record = try? JSONValue(parsing: Array(line.utf8))
                let (time, kind) = (record?["time"]?.string ?? "", record?["kind"]?.string ?? "")
                return time >= given["start"] ?? "" && time < given["end"] ?? "9"
                    && given["kind"]?.contains(kind) == true
            }
            return (200, #"{"records":[\#(selected.joined(separator: ","))]}"#)
        }
        return try replay(
            await machine.run("config", "diff", "old.yml", "old.yml", "-o", "json", "--replay=\(hours)h"))
    }

    private static func counts(_ replay: JSONValue) -> [String] {
        (replay["receivers"]?.array ?? []).map {
            "\($0["name"]?.string ?? "") \($0["before"]?.integer ?? -1) \($0["after"]?.integer ?? -1)"
        }
    }

    @Test func `the gate fails for a lost alert and for a doubtful export, and not for a harmless change`()
        async
    {
        let whole = [Self.started(0)] + Self.incident("A", 10, 60) + [Self.fired("Last", 200)]
        let slower = Self.old.replacing("group_wait: 30s", with: "group_wait: 2m")
        let deaf = Self.old.replacing(", webhook_configs: [{url: 'http://h/team'}]", with: "")
        let cases: [(records: [String], new: String, flags: [String], code: Int32)] = [
            (whole, slower, [], 0), (whole, deaf, [], 1),
            (whole, slower, ["--replay=7d"], 2),
            (whole + [Self.notified("Gone", 100, "first notification")], slower, [], 2),
            (whole + [#"{"time":"#], slower, [], 2), ([Self.started(0)], slower, [], 2),
        ]
        for one in cases {
            let export = one.records.joined(separator: "\n")
            let outcome = await Self.run(export, new: one.new, ["--fail-on-unnotified"] + one.flags)
            #expect(outcome.code == one.code, "\(outcome)")
        }
        let alone = await FakeMachine(files: ["old.yml": Self.old])
            .run("config", "diff", "old.yml", "old.yml", "--no-live", "--fail-on-unnotified")
        #expect(alone.code == 2 && alone.errors.contains("needs --replay"))
    }

    @Test func `an alert that still waits for its flush at the end is not lost`() async throws {
        let slower = Self.old.replacing("group_wait: 30s", with: "group_wait: 5m")
        let replay = try await Self.play([Self.fired("A", 198)], new: slower)
        #expect(Self.counts(replay) == ["team 1 0"] && Self.unnotified(replay) == [])
    }

    private static func unnotified(_ replay: JSONValue) -> [String] {
        (replay["unnotified"]?.array ?? []).map { $0["alertname"]?.string ?? "" }
    }

    @Test func `the example of the guide prints what the guide shows`() async throws {
        let blocks = try VectorFile.text("../../docs/guides/replay.md").split(separator: "```")
        let new = String(blocks[1].dropFirst("yaml".count))
        let old = new.split(separator: "\n").filter { !$0.hasSuffix("# new") }.joined(separator: "\n")
        let records =
            [Self.started(0)] + Self.incident("BackupFailed", 10, 70, #","severity":"warning","team":"db""#)
            + Self.incident("DiskFull", 100, 130, #","team":"db""#) + Self.incident("Slow", 200, 230)
            + [Self.started(Self.week)]
        let run = await Self.run(records.joined(separator: "\n"), old: old, new: new)
        #expect(run.out.replacing(" of export", with: "").contains(blocks[3]), "\(run)")
        #expect(run.out.contains("from 2025-12-25 12:00:00 UTC to 2026-01-01 12:00:00 UTC"), "\(run)")
        #expect(run.out.contains("Assumed: every delivery succeeds") && run.code == 1 && run.errors.isEmpty)
    }

    @Test func `an alert is repeated while it fires, and an export is played to its last record`()
        async throws
    {
        let new = Self.old.replacing("4h", with: "1h")
        let replay = try await Self.play([Self.fired("A", 1)], until: 600, new: new)
        #expect(Self.counts(replay) == ["team 3 10"] && replay["to"]?.string == Self.time(600))
    }

    @Test func `an alert is unnotified only if none of its incidents is notified`() async throws {
        let records =
            Self.incident("Short", 1, 3) + Self.incident("Twice", 5, 7) + Self.incident("Twice", 20, 60)
        let replay = try await Self.play(records, new: Self.old.replacing("30s", with: "4m"))
        #expect(Self.counts(replay) == ["team 6 2"] && Self.unnotified(replay) == ["Short"])
        #expect(replay["alerts"]?.integer == 2 && replay["incidents"]?.integer == 3)
    }

    @Test func `an alert ends at its own end, unless it was notified as firing after that`() async throws {
        let new = Self.old.replacing("30s", with: "3m")
        let timedOut = [Self.fired("A", 1), Self.resolved("A", 1, 2, at: 6)]
        #expect(Self.unnotified(try await Self.play(timedOut, new: new)) == ["A"])
        let datedBack = [timedOut[0], Self.notified("A", 3, "first notification"), timedOut[1]]
        #expect(Self.unnotified(try await Self.play(datedBack, new: new)) == [])
        let beforeArrival = [Self.fired("A", 1), Self.resolved("A", 0, 0, at: 6)]
        #expect(Self.counts(try await Self.play(beforeArrival, new: new)) == ["team 2 2"])
    }

    @Test func `silences mute as they did, whatever the new policy says`() async throws {
        let created = { (name: String) in
            Self.record(1, "silence", #""action":"created","# + Self.silence(name, 1, 100))
        }
        let expired = { (name: String, start: Int) in
            Self.record(30, "silence", #""action":"expired","# + Self.silence(name, start, 30))
        }
        let records =
            [created("Muted"), created("Freed"), expired("Freed", 1), expired("Older", -5000)]
            + Self.incident("Muted", 5, 50) + Self.incident("Freed", 5, 50) + Self.incident("Older", 5, 20)
        let replay = try await Self.play(records, new: Self.old + "\nsilence_policy: {max_duration: 1m}")
        #expect(Self.counts(replay) == ["team 2 2"] && replay["silences"]?.integer == 3)
    }

    @Test func `an acknowledgement comes when it came`() async throws {
        func escalating(after: String) -> String {
            Self.old.replacing("4h}", with: "4h, escalate: [{receiver: lead, after: \(after)}]}")
        }
        let ack = Self.silence("A", 11, 300, #""amserver_ack":"\#(Self.time(1))""#)
        let records = [Self.fired("A", 1), Self.record(11, "silence", #""action":"created","# + ack)]
        let replay = try await Self.play(records, old: escalating(after: "15m"), new: escalating(after: "5m"))
        #expect(Self.counts(replay) == ["lead 0 1", "team 1 1"])
    }

    @Test func `alerts from before an export count as notified`() async throws {
        let records = [
            Self.resolved("Ended", -3000, 20), Self.resolved("Ended", -3000, 20, at: 21),
            Self.notified("Stays", 100, "repeat interval elapsed"),
        ]
        let replay = try await Self.play(
            records, until: 300, new: "route: {receiver: a}\nreceivers: [{name: a}]")
        #expect(Self.counts(replay) == ["team 2 0"] && Self.unnotified(replay) == ["Ended", "Stays"])
    }

    @Test func `only the last part of an export is counted if a duration is given`() async throws {
        let records = Self.incident("Before", 1, 20) + Self.incident("Across", 30, 170)
        let replay = try await Self.play(records, ["--replay=1h"])
        #expect(Self.counts(replay) == ["team 1 1"] && replay["alerts"]?.integer == 1)
        #expect(replay["from"]?.string == Self.time(140) && replay["warnings"]?.array == [])
    }

    @Test func `heartbeats are off`() async throws {
        let new = Self.old + "\nheartbeats: [{name: backup, timeout: 5m}]"
        #expect(Self.counts(try await Self.play([], new: new)) == [])
    }

    @Test func `what the history lacks is said`() async throws {
        let mute = #""action":"muted","labels":{"alertname":"A"},"silence":{"id":"older"}"#
        let records = [
            Self.fired("A", 1), Self.record(2, "mute", mute), Self.notified("B", 3, "first notification"),
            Self.fired("C", 4).replacing(#""alert""#, with: #""Alert""#),
            Self.fired("D", 5).replacing(#""status""#, with: #""fingerprint":"0123456789abcdef","status""#),
        ]
        let warnings = try await Self.play(records, ["--replay=7d"])["warnings"]?.array?.map(\.string)
        let expected = [
            "The history does not reach back 7 days.", "Left out for lack of records: 1 notified alert.",
            "Left out for lack of records: 1 muting silence.",
            #"Left out: records of unknown kinds, such as "Alert"."#,
            "The labels do not fit the fingerprint in 1 record.",
        ]
        #expect(warnings == expected)
    }

    @Test func `older records and the lists of the server tell what began before the window`() async throws {
        let end = Self.week
        let records =
            [Self.record(1, "silence", #""action":"created","# + Self.silence("Recorded", 1, end - 30))]
            + Self.incident("Recorded", end - 100, end - 60) + Self.incident("Listed", end - 50, end - 40)
        let alert =
            #"{"labels":{"alertname":"Old"},"startsAt":"\#(Self.time(5))","updatedAt":"\#(Self.time(end))"}"#
        let silence = #"{\#(Self.silence("Listed", 0, end + 60)),"updatedAt":"\#(Self.time(0))"}"#
        let replay = try await Self.ask(records, hours: 6, alerts: alert, silences: silence)
        // The one notification repeats the old alert.
        #expect(Self.counts(replay) == ["team 1 1"] && replay["from"]?.string == Self.time(end - 360))
        #expect(replay["alerts"]?.integer == 3 && replay["silences"]?.integer == 2)
    }

    private static func byPeer(_ record: String) -> String { record.dropLast() + #","byPeer":true}"# }

    /// What a node gets from its peers when it joins, with the original times.
    private static let ofPeers = [
        record(1, "silence", #""action":"created","# + silence("Muted", 1, week + 60)),
        record(2, "notification", #""outcome":"delivered""#),
        record(week - 500, "notification", #""outcome":"delivered""#),
    ].map(byPeer)

    @Test(arguments: [true, false])
    func `the history begins with the first record of the node itself`(isExport: Bool) async throws {
        let joined = Self.week - 120
        let records =
            Self.ofPeers + [Self.started(joined)] + Self.incident("Muted", joined + 5, joined + 50)
            + [Self.fired("A", joined + 70), Self.started(Self.week)]
        func replay(hours: Int) async throws -> JSONValue {
            guard isExport else { return try await Self.ask(records, hours: hours) }
            return try Self.replay(
                await Self.run(records.joined(separator: "\n"), ["-o", "json", "--replay=\(hours)h"]))
        }
        let long = try await replay(hours: 12)
        #expect(long["warnings"]?.array?.map(\.string) == ["The history does not reach back 12 hours."])
        #expect(long["from"]?.string == Self.time(joined))
        // The peer's silence still mutes.
        let whole = try await replay(hours: 2)
        #expect(whole["warnings"]?.array == [] && whole["silences"]?.integer == 1)
        #expect(Self.counts(whole) == ["team 1 1"])
    }

    @Test func `an old node is not taken for a new one because a peer has sent the notifications`()
        async throws
    {
        let records = Self.incident("Old", 0, 1) + Self.ofPeers + [Self.fired("A", Self.week - 10)]
        let replay = try await Self.ask(records, hours: 12)
        #expect(replay["warnings"]?.array == [] && replay["from"]?.string == Self.time(Self.week - 720))
    }

    @Test func `an export with only the records of peers is refused`() async {
        let run = await Self.run(Self.ofPeers.joined(separator: "\n"))
        #expect(run.code == 2 && run.errors.contains("export: it has only the records of peers"))
    }

    @Test func `an alert that the server has lost fires until its next start`() async throws {
        let begin = Self.week - 1000
        let replay = try await Self.ask([Self.fired("A", begin), Self.started(begin + 60)], hours: 48)
        #expect(Self.counts(replay) == ["team 2 2"] && replay["from"]?.string == Self.time(begin))
    }

    @Test(arguments: [
        (#"{"time":"2026-01-01T00:00:00Z","kind":"ale"#, ":2: the export is cut short"),
        ("{\"time\":\u{1}\u{1}}\n" + started(0), ":2: the export is damaged"),
        ("{\"time\":\u{0}\u{0}}\n" + started(0), ":2: the file has a NUL byte"),
        (#"{"error":"the history is damaged"}"#, ":2: the export is incomplete: the history is damaged"),
        (#""the history is off""#, ":2: the server has refused the export: the history is off"),
        (#"{"records":[]}"#, ":2: this is not a record of the history; export it with"),
        (#"{"kind":"config"}"#, ":2: the record is damaged: it lacks time"),
        (#"{"kind":"config","time":"yesterday"}"#, ":2: the record is damaged: "),
        (fired("A", 1).replacing("labels", with: "lapels"), ":2: the record is damaged: it lacks labels"),
        (fired("A", 1).replacing("firing", with: "resolved"), ":2: the record is damaged: it lacks endsAt"),
        (started(1).replacing("2025", with: "1025"), ": its records are from 1025-"),
        (notified("A", 1, "first notification"), ": it has notifications but no alerts"),
    ])
    func `a bad export is refused with its line`(line: String, expected: String) async {
        let run = await Self.run(Self.started(9) + "\n" + line)
        #expect(run.errors.hasPrefix("amtool: error: export" + expected), "\(run)")
        #expect(run.code == 2 && run.out.isEmpty)
    }

    @Test func `an empty export, a bad duration and a server without a history are refused`() async {
        #expect(await Self.run("\n").errors.contains("export: there is no record to play"))
        for span in ["", "week", "0s", "-1h", "401d"] {
            let run = await Self.run(Self.started(0), ["--replay=\(span)"])
            #expect(run.code == 2 && run.errors.contains("--replay must be a duration"), "\(run)")
        }
        let machine = FakeMachine(files: ["old.yml": Self.old]) { _, _, _ in (404, "") }
        let run = await machine.run("config", "diff", "old.yml", "old.yml", "--replay=1d")
        #expect(run.code == 2 && run.errors.contains("the server has no history"))
    }

    @Test func `an export may be saved on Windows, or have kinds of a later version`() async throws {
        let records = [Self.started(0)] + Self.incident("A", 1, 9) + [Self.record(20, "later", #""a":1"#)]
        let run = await Self.run("\u{FEFF}" + records.joined(separator: "\r\n\r\n"), ["-o", "json"])
        #expect(Self.counts(try Self.replay(run)) == ["team 2 2"] && run.code == 0)
    }

    @Test func `a terminal shows the progress, and then no more`() async {
        let run = await Self.run(Self.incident("A", 1, 90).joined(separator: "\n"), terminals: [2])
        #expect(run.errors.contains("Playing both files: 100%") && run.errors.hasSuffix("\r\u{1B}[K"))
    }
}

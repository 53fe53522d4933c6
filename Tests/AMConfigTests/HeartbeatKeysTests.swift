import AMCore
import AMNotify
import AMText
import Testing

@testable import AMConfig

struct HeartbeatKeysTests {
    private static func file(_ heartbeats: String) -> String {
        """
        route: {receiver: a, routes: [{matchers: [severity=none], receiver: 'null'}]}
        receivers: [{name: a, webhook_configs: [{url: 'http://127.0.0.1:9/'}]}, {name: 'null'}]
        heartbeats: [\(heartbeats)]
        """
    }

    @Test func `all keys are read, named as our own, and printed so that they read again`() throws {
        let entry = "{name: db_1.a-B, matchers: [a=b], timeout: 25h, labels: {c: d}, annotations: {e: f}}"
        let loaded = try Loading.load(Self.file(entry))
        let heartbeat = Heartbeat(
            name: "db_1.a-B", matchers: [try Matcher(name: "a", op: .equal, value: "b")], timeout: .hours(25),
            labels: ["c": "d"], annotations: ["e": "f"])
        #expect(loaded.settings.heartbeats == [heartbeat])
        #expect(loaded.ownKeys.count == 1)
        #expect(try Loading.load(loaded.original).settings.heartbeats == [heartbeat])
    }

    @Test(arguments: [
        ("null", "missing name"), ("{timeout: 1m}", "missing name"), ("{name: a}", "missing timeout"),
        ("{name: a, timeout: 9s}", "at least 10s"), ("{name: a, timeout: soon}", "not a valid duration"),
        ("{name: a/b, timeout: 1m}", "invalid heartbeat name"),
        ("{name: é, timeout: 1m}", "invalid heartbeat"),
        ("{name: .., timeout: 1m}", "invalid heartbeat name"),
        ("{name: \(String(repeating: "a", count: 201)), timeout: 1m}", "up to 200"),
        ("{name: a, timeout: 1m}, {name: a, timeout: 2m}", "is not unique"),
        ("{name: a, timeout: 1m, labels: {alertname: b}}", "label alertname is set by the server"),
        ("{name: a, timeout: 1m, labels: {heartbeat: b}}", "label heartbeat is set by the server"),
        ("{name: a, timeout: 1m, labels: {'': b}}", "in the labels of"),
        ("{name: a, timeout: 1m, annotations: {'': b}}", "in the annotations of"),
    ])
    func `a wrong entry is refused`(entry: String, text: String) {
        let error = #expect(throws: ConfigError.self) { try Loading.load(Self.file(entry)) }
        #expect(error?.text.contains(text) == true)
    }

    @Test(arguments: [
        ("timeout: 10s", []), ("timeout: 3m, matchers: [alertname=Watchdog]", []),
        ("timeout: 2m, matchers: [alertname=Watchdog]", ["heartbeat-timeout-short"]),
        ("timeout: 5m, matchers: [alertname!=Watchdog]", ["heartbeat-matches-any"]),
        ("timeout: 5m, labels: {severity: none}", ["heartbeat-unheard"]),
    ])
    func `the review finds heartbeats that would not work`(keys: String, codes: [String]) throws {
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let findings = try Loading.load(Self.file("{name: a, \(keys)}")).review(ReviewOptions(), files: files)
        #expect(findings.map(\.code).filter { $0.hasPrefix("heartbeat") } == codes)
    }

    @Test func `the files of teams add heartbeats, each under a name of its own`() throws {
        var added = ["db", "web"].reduce(into: [String: String]()) {
            $0["\($1).yml"] = "heartbeats: [{name: \($1), timeout: 1h}]"
        }
        #expect(try TeamFiles(added: added).load().settings.heartbeats.map(\.name) == ["db", "web"])
        added["web.yml"] = added["db.yml"]
        let error = #expect(throws: ConfigError.self) { try TeamFiles(added: added).load() }
        #expect(error?.text.contains("heartbeat \"db\" is already defined in") == true)
    }
}

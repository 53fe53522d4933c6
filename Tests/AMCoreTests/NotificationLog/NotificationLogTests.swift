import AMText
import Testing

@testable import AMCore

/// How long the log keeps its entries, and what it makes of foreign ones.
struct NotificationLogTests {
    private static let now = Timestamp(seconds: 1_800_000_000)
    private static let time = "2027-01-15T08:00:00Z"

    /// It has just expired.
    private static func entry(
        _ groupKey: String, to receiver: String = "team", kind: String = "webhook", age: Int64 = 10
    ) -> LogEntry {
        LogEntry(
            key: LogKey(groupKey: groupKey, receiver: receiver, integration: kind, index: 0),
            timestamp: now - .seconds(age), firing: [], resolved: [1], expiresAt: now - .seconds(1))
    }

    @Test func `a collected entry leaves nothing behind`() {
        var log = NotificationLog()
        let entries = [Self.entry("{}:{}"), Self.entry("inbound/a", to: "inbound")]
        for entry in entries { _ = log.put(entry) }
        let gone = log.collect(now: Self.now, except: [])
        #expect(Set(gone) == Set(entries.map(\.key)))
        #expect([log.count, log.inboundCount, log.receivers.count] == [0, 0, 0])
        #expect(entries.compactMap { log[$0.key] } == [])
    }

    @Test func `peers get the expired entry of a group for an hour`() {
        var entries = [
            Self.entry("{}:{}", age: 3_000), Self.entry("{}:{}", age: 3_600), Self.entry("heartbeat/a"),
        ]
        let recent = RecentEntries(EngineOptions(dispatchAt: EngineScene.epoch.steady), at: Self.now)
        #expect(entries.map(recent.contains) == [true, false, false])
        recent.extend(&entries)
        #expect(entries.map { ($0.expiresAt - Self.now).inSeconds } == [600, -1, -1])
    }

    @Test func `each replaced resolution is kept for its own time`() {
        var replaced = ReplacedResolutions()
        let (start, entry) = (EngineScene.epoch.steady, Self.entry("{}:{}"))
        for second in [0, 10] as [Int64] {
            replaced.add(entry, at: start + .seconds(second), keptFor: .seconds(60))
        }
        let counts = ([59, 61, 71] as [Int64]).map { second in
            replaced.removeExpired(at: start + .seconds(second))
            return replaced[entry.key].count
        }
        #expect(counts == [2, 1, 0])
    }

    @Test(
        arguments: [
            ("{}:{}", "webhook_status", "amserver_status", "failed"),
            ("oncall/rota", "webhook", "amserver_member", "one"),
            ("oncall/a-schedule/\(time)", "webhook", "other", ""),
            ("presses/source/node", "node", "amserver_fetching", "failed"),
            ("presses/source/node", "node", "amserver_fetching", "failed other"),
            ("{}:{}", "webhook", "amserver_groups", ""), ("{}:{}", "webhook", "amserver_webhook", "a"),
        ] as [(String, String, String, String)])
    func `a malformed entry is no record`(groupKey: String, kind: String, name: String, value: String) {
        var entry = Self.entry(groupKey, kind: kind)
        entry[text: name] = value
        #expect(LogRecord(entry) == nil)
    }

    @Test func `a malformed value triggers no escalation step`() {
        var entry = Self.entry("{}:{}", kind: "steps_status")
        entry[text: "amserver_advance_1"] = Self.time
        entry[text: "amserver_unknown_2"] = Self.time + " me"
        #expect(LogRecord(entry) == .advances([], groupKey: "{}:{}", route: 0))
    }
}

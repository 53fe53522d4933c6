import AMCore
import AMText
import Testing

@testable import AMStore

/// The history while a receiver is down.
extension HistoryTests {
    private func pods(_ group: Int, count: Int = 100) -> [LabelSet] {
        (0..<count).map {
            ["pod": "web-\(group)-\($0)", "uid": "\(group)-\($0)-0123456789abcdef0123456789abcdef"]
        }
    }

    private var smallest: HistoryOptions {
        var options = HistoryOptions()
        options.maxBytes = HistoryOptions.minBytes
        return options
    }

    @Test func `a series of failed attempts stores its alerts once, and each is found by them`() throws {
        let round = EventBatch((0..<10).map { notification("\($0)", pods($0), failure: "no") }, at: now)
        try file().append([round], at: now)
        let file = try file()
        let before = file.bounds.bytes
        try file.append(Array(repeating: round, count: 14), at: now)
        #expect(file.bounds.bytes - before < 140 * 100)
        let matcher = try Matcher(name: "pod", op: .equal, value: "web-3-99")
        let series = Array(repeating: "3", count: 15)
        #expect(try names(file) { $0.matchers = [matcher] } == series)
        #expect(try names(file) { $0.fingerprint = Fingerprint(of: pods(3)[7]) } == series)
        let listed = try file.page(HistoryQuery(), at: now) { false }.records.map { record -> [LabelSet] in
            if case .notification(let sent) = record.content { sent.alerts.map(\.labels) } else { [] }
        }
        #expect(listed.first == pods(9))
    }

    @Test(arguments: [(100, false), (25, true), (1, false)])
    func `failed attempts with ever new alerts displace nothing else`(size: Int, hasBurst: Bool) throws {
        let file = try file(smallest)
        let earlier = now - .hours(3)
        try file.append([EventBatch([.configuration(.loaded), notification("first")], at: earlier)], at: now)
        var evicted: [HistoryShare: Int] = [:]
        let padding = String.noise(30_000, seed: 1)
        for round in 0..<30 {
            let groups = (0..<(size == 1 ? 300 : 1000 / size)).map { round * 1000 + $0 }
            var events = groups.map { notification("down", pods($0, count: size), failure: "no") }
            if hasBurst { events.append(alert(["n": "burst", "p": "\(round)\(padding)"])) }
            let time = now - .seconds(Int64(30 - round))
            evicted.merge(try file.append([EventBatch(events, at: time)], at: now), uniquingKeysWith: +)
        }
        #expect(try names(file) { $0.isDelivered = true } == ["first"])
        #expect(try names(file) { $0.kinds = [.config] } == ["loaded"])
        #expect(evicted[.failures] != nil)
        #expect(evicted[.others] == nil)
        #expect(file.bounds.bytes <= smallest.maxBytes)
        #expect(file.bounds.oldestRecords[.others] == earlier)
        #expect(try #require(file.bounds.oldestRecords[.failures]) > now - .seconds(30))
        var all = HistoryQuery()
        (all.limit, all.maxAlerts, all.isDelivered) = (10_000, 1, false)
        let page = try file.page(all, at: now) { false }
        #expect(page.records.count > 20)
        #expect(page.missing == nil)
    }

    @Test func `a list of alerts is deleted with the last attempt that refers to it`() throws {
        var options = HistoryOptions()
        options.retention = .hours(4)
        let file = try file(options)
        let empty = file.bounds.bytes
        let failed = notification("down", pods(1), failure: "no")
        try file.append([3, 1].map { EventBatch([failed], at: now - .hours($0)) }, at: now)
        try file.append([], at: now + .hours(2))
        #expect(try names(file) { $0.fingerprint = Fingerprint(of: pods(1)[0]) } == ["down"])
        try file.append([], at: now + .hours(4))
        #expect(file.bounds.bytes == empty)
    }
}

import AMCore
import AMTesting
import AMText
import Testing

@testable import AMStore

extension HistoryTests {
    func shift(_ participant: String, at time: Timestamp, isHandover: Bool = true) -> ShiftRecord {
        var shift = ShiftRecord(
            receiver: "rota", participant: participant, startsAt: time, endsAt: time + .hours(1))
        shift.isHandover = isHandover
        return shift
    }

    @Test(
        arguments: [
            nil, .silence(id: "s", createdBy: "db", comment: "é"), .timeIntervals(["night", "weekend"]),
            .inhibition(rule: "", source: Fingerprint(rawValue: 7), ["n": "source"]),
        ] as [MuteCause?])
    func `a mute keeps its cause, and is found by its alert`(cause: MuteCause?) throws {
        let body = AlertBody(labels: ["n": "a"], annotations: [:], generatorURL: "")
        let file = try file()
        let muted = Event.muteChanged(EventAlert(body.fingerprint, body, times), receiver: "db", cause)
        try file.append([EventBatch([muted, .shift(shift("one", at: now))], at: now)], at: now)
        let alert = HistoryRecord.Alert(fingerprint: body.fingerprint, labels: ["n": "a"], isResolved: false)
        #expect(
            try file.page(HistoryQuery(), at: now) { false }.records.last?.content
                == .mute(alert, receiver: "db", cause))
        #expect(try names(file) { $0.fingerprint = body.fingerprint } == ["muted a"])
        for (value, expected) in [("a", ["muted a"]), ("source", [])] {
            #expect(
                try names(file) { $0.matchers = [try Matcher(name: "n", op: .equal, value: value)] }
                    == expected)
        }
    }

    @Test func `a shift keeps its override, and its renewals are listed only on request`() throws {
        var covered = shift("two", at: now)
        covered.cover = ShiftRecord.Cover(id: "s", replaces: "one", createdBy: "db", comment: "")
        let file = try file()
        try file.append(
            [EventBatch([.shift(shift("one", at: now, isHandover: false)), .shift(covered)], at: now)],
            at: now)
        #expect(try file.page(HistoryQuery(), at: now) { false }.records.map(\.content) == [.shift(covered)])
        #expect(try names(file) { $0.includesRenewals = true } == ["two", "one"])
    }

    @Test func `shifts outlast the retention and a full file`() throws {
        var options = HistoryOptions()
        options.maxBytes = HistoryOptions.minBytes
        let file = try file(options)
        for days in [402, 399, 40] as [Int64] {
            let time = now - .hours(24 * days)
            try file.append([EventBatch([.shift(shift("\(days)", at: time))], at: time)], at: now)
        }
        try file.append(
            [
                EventBatch(
                    (0..<300).map {
                        notification("\($0)", [["p": String.noise(10_000, seed: UInt64($0 + 1))]])
                    }, at: now)
            ],
            at: now)
        #expect(try !names(file).contains("0"))
        #expect(try names(file) { $0.kinds = [.shift] } == ["40", "399"])
    }

    @Test(arguments: [nil, "one number"], [false, true])
    func `a call is recorded as a call`(unreached: String?, isByPeer: Bool) throws {
        guard
            case .notification(var sent) = notification(
                "r", peerAt: isByPeer ? now : nil, unreached: unreached)
        else { return }
        sent.medium = "call"
        let file = try file()
        try file.append([EventBatch([.notification(sent)], at: now)], at: now)
        let kept = try file.page(HistoryQuery(), at: now) { false }.records.map { record -> [String?] in
            if case .notification(let one) = record.content {
                [one.medium, one.attempt?.unreached]
            } else {
                []
            }
        }
        #expect(kept == [["call", isByPeer ? nil : unreached]])
    }
}

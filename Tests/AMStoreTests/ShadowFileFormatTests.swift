import AMCore
import AMTesting
import AMText
import Testing

@testable import AMStore

/// The formats of `shadow.json`.
@Suite(.exclusive) struct ShadowFileFormatTests {
    /// Format 2, with more differences counted than listed.
    private static let text = """
        {"version":2,"since":"1970-01-01T00:00:01.000000005Z","comparedSeconds":90,"hasAlerts":true,"same":3,
        "only-theirs":7,"only-ours":0,"other-alerts":0,"would-fail":0,
        "causes":{"slower-timers":0,"alert-missing":0,"other-receiver":0,"muted":7,"template":0,
        "other-state":0,"not-due":0,"not-sent":0,"other-group":0,"unknown":0,
        "new-incident":1,"after-start":0},
        "receivers":[{"name":"db","theirs":10,"ours":4,"excused":2},
        {"name":"web","theirs":0,"ours":1,"excused":0}],
        "differences":[
        ["only-theirs","1970-01-01T00:00:00Z","db","slack[0]","{}:{}","why","muted","00000000000000ff","{}"],
        ["only-ours","1970-01-01T00:00:00Z","db","slack[0]","{}:{}","why","new-incident"]]}
        """

    private func difference(
        _ kind: ShadowDifference.Kind, _ cause: ShadowDifference.Cause, alert: ShadowDifference.Alert? = nil
    ) -> ShadowDifference {
        ShadowDifference(
            kind, cause, at: .epoch, receiver: "db", integration: "slack[0]", groupKey: "{}:{}",
            reason: "why", alert: alert)
    }

    private func json(_ text: String) throws -> JSONValue { try JSONValue(parsing: Array(text.utf8)) }

    /// Decodes `text` with another value for one member.
    private func decoded(_ key: String, _ value: JSONValue) throws -> ShadowResult? {
        guard case .object(let members) = try json(Self.text) else { return nil }
        return ShadowResultCodec.decode(.object(members.map { ($0.0, $0.0 == key ? value : $0.1) }))
    }

    @Test func `a result is read as it was written`() throws {
        var result = ShadowResult(since: Timestamp(seconds: 1, nanoseconds: 5))
        result.add(difference(.onlyTheirs, .muted, alert: .init(Fingerprint(rawValue: 255), labels: "{}")))
        result.add(difference(.onlyOurs, .newIncident))
        result.add(.init(theirs: 10, ours: 4, excused: 2), to: "db")
        result.add(.init(ours: 1), to: "web")
        (result.comparedFor, result.hasAlerts, result.same) = (.seconds(90), true, 3)
        (result.counts[.onlyTheirs], result.causes[.muted]) = (7, 7)
        #expect(ShadowResultCodec.decode(try json(Self.text)) == result)
        #expect(ShadowResultCodec.decode(try JSONValue(parsing: ShadowResultCodec.encode(result))) == result)
    }

    @Test(arguments: [
        (ShadowDifference.Muter.interval, "muted by night"), (.inhibition, "inhibited by {}"),
        (.silence, "only theirs has this alert: silenced by 1 of a"),
    ])
    func `what has muted an alert is stored, or taken from an earlier release's words`(
        muter: ShadowDifference.Muter, words: String
    ) throws {
        var (result, muted) = (ShadowResult(since: .epoch), difference(.onlyTheirs, .muted))
        muted.mutedBy = muter
        result.add(muted)
        let written = try JSONValue(parsing: ShadowResultCodec.encode(result))
        #expect(ShadowResultCodec.decode(written)?.differences == [muted])
        // The previous release rejects a row with another number of strings.
        #expect(written["differences"]?[0]?.array?.compactMap(\.string).count == 7)
        let earlier = ShadowResultCodec.decode(try json(Self.text.replacing("why", with: words)))
        #expect(earlier?.differences.map(\.mutedBy) == [muter] && earlier?.apart.map(\.mutedBy) == [nil])
    }

    @Test func `the differences of format 1 have an unknown cause`() throws {
        func read(same: Int, total: Int, _ rows: String) throws -> ShadowResult? {
            let text = """
                {"version":1,"since":"1970-01-01T00:00:00Z","same":\(same),"only-theirs":\(total),
                "only-ours":0,"other-alerts":0,"would-fail":0,"differences":[\(rows)]}
                """
            return ShadowResultCodec.decode(try json(text))
        }
        var result = ShadowResult(since: .epoch)
        #expect(try read(same: 0, total: 0, "") == result)
        result.add(difference(.onlyTheirs, .unknown))
        (result.same, result.hasAlerts, result.counts[.onlyTheirs], result.causes[.unknown]) = (3, true, 2, 2)
        let row = #"["only-theirs","1970-01-01T00:00:00Z","db","slack[0]","{}:{}","why"]"#
        #expect(try read(same: 3, total: 2, row) == result)
    }

    @Test func `a newer or damaged result is rejected`() throws {
        let receiver = #"{"name":"db","theirs":1,"ours":1,"excused":0}"#
        #expect(try decoded("receivers", json("[\(receiver)]")) != nil)
        for (key, value) in [
            ("version", "3"), ("comparedSeconds", "4294967296"), ("comparedSeconds", "9000000000000000"),
            ("same", "-1"), ("only-theirs", "0"), ("receivers", "[\(receiver),\(receiver)]"),
            ("differences", #"[["only-theirs","1970-01-01T00:00:00Z"]]"#),
        ] {
            #expect(try decoded(key, json(value)) == nil, "\(key): \(value)")
        }
    }

    @Test func `a result with more receivers than are listed keeps its total`() throws {
        let names = [""] + (0..<ShadowResult.maxReceivers).map { "\($0)" }
        let counts: [(String, JSONValue)] = ["theirs", "ours", "excused"].map { ($0, .number("1")) }
        let receivers = names.map { JSONValue.object([("name", .string($0))] + counts) }
        let result = try #require(try decoded("receivers", .array(receivers)))
        #expect(result.receivers.values.reduce(0) { $0 + $1.ours } == names.count)
    }
}

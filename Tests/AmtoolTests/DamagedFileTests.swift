import AMText
import Testing

@testable import AMConfig
@testable import amtool

/// Truncated and damaged input files.
@Suite struct DamagedFileTests {
    private static let suite = Array(
        """
        config: am.yml
        start: 2026-03-28 21:00
        time_zone: UTC
        resend_every: 30s
        definitions: &d {a: b}
        routes:
        - {labels: {alertname: Slow, team: "web"}, receivers: [team], at: sun 12:00}
        tests:
        - name: 'the team is notified'
          alerts: [{labels: {alertname: Slow}, fires: every 1h from 1m to 2h1m}]
          silences: [{matchers: ['a="b"', c=~d.*], from: 0s to 1m}]
          until: 20m
          expect:
          - {at: 30s, receiver: team, firing: [Slow], fields: {title: {matches: '^\\[1', lacks: [x]}}}

        """.utf8)
    private static let silences = Array(
        #"""
        [{"id":"a","comment":"\u00fc","createdBy":"b","startsAt":"2026-01-01T10:00:00Z",
        "endsAt":"2026-01-02T10:00:00Z","matchers":[{"isEqual":true,"isRegex":false,"name":"a","value":"b"}]}]
        """#.utf8)

    /// Every prefix of a string, and the string with each byte replaced.
    private static func damaged(_ text: [UInt8]) -> [[UInt8]] {
        var all = text.indices.map { Array(text[..<$0]) }
        for index in text.indices {
            for byte in [0, 0x0A, 0x22, 0x2A, 0x7B] as [UInt8] {
                all.append(text)
                all[all.count - 1][index] = byte
            }
        }
        return all
    }

    private static func problems(_ bytes: [UInt8]) -> [String]? {
        do throws(SuiteProblems) {
            _ = try TestSuite.read(bytes, path: "t.yml", zones: ZoneDatabase { _ in nil })
            return nil
        } catch {
            return error.all.map(\.text)
        }
    }

    @Test func `a damaged suite is accepted or refused with an error text`() {
        let results = Self.damaged(Self.suite).map(Self.problems)
        #expect(results.allSatisfy { $0.map { !$0.isEmpty && !$0.contains("") } ?? true })
        #expect(results.count { $0 != nil } > Self.suite.count)
    }

    @Test func `a damaged list of silences is read up to the damage`() {
        let lists = Self.damaged(Self.silences).map(ImportedSilences.init)
        #expect(ImportedSilences(Self.silences).failure == nil)
        #expect(lists.allSatisfy { $0.silences.count <= 1 && $0.failure != "" })
        #expect(lists.count { $0.failure != nil } > Self.silences.count)
    }
}

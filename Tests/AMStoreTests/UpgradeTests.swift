import AMCore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Glibc
import Testing

@testable import AMStore

@Suite(.exclusive) struct UpgradeTests {
    @Test(arguments: 1..<Schema.version)
    func `a directory of an earlier version opens whole and takes new rows`(version: Int64) throws {
        let directory = TestDirectory()
        OpeningTests.sql(directory, try VectorFile.text("storage/version-\(version).sql"))
        let journal = try directory.open()
        var contents = try journal.load()
        var group = try #require(contents.groups[1])
        var entry = try #require(contents.logEntries.values.first)
        let labels = ["db1", "db2"].map { ["alertname": "DiskFull", "instance": $0] as LabelSet }
        #expect(
            Set(contents.alerts.values.map(\.body.fingerprint)) == Set(labels.map { Fingerprint(of: $0) }))
        #expect(
            contents.alerts.values.allSatisfy {
                "\($0.times.endsAt) \($0.groups)" == "2099-01-01T00:00:00Z [1]"
            })
        #expect(group.isFlushing)
        #expect(
            group.missed == [IntegrationID(receiver: version < 4 ? "" : "team", kind: "webhook", index: 1)])
        #expect((group.watch != nil) == (version >= 3))
        #expect(entry.openAlerts == labels.map { AlertHash.hash(of: $0) })
        #expect(contents.silences.values.map(\.annotations) == [["ticket": "42"]])

        (group.watch, entry.stillOpen) = (GroupWatch(), [7])
        group.missed.append(IntegrationID(receiver: "backup", kind: "sns", index: 0))
        let gap = Gap(begin: .zero, end: entry.timestamp, resolveTimeout: .minutes(5))
        let changes: [Change] = [.group(group), .logEntry(entry), .gaps([gap, gap])]
        try journal.commit(changes)
        journal.close()
        for change in changes { contents.apply(change) }
        #expect(try directory.recovered() == contents && journal.damagedFiles == 0)
    }

    /// A directory of format 4, and its contents.
    private static func earlier() throws -> (TestDirectory, JournalContents) {
        let (directory, copy) = (TestDirectory(), TestDirectory())
        OpeningTests.sql(
            directory, try VectorFile.text("storage/version-4.sql") + "PRAGMA journal_mode = WAL")
        directory.copyAll(to: copy)
        return (directory, try copy.recovered())
    }

    @Test func `an upgrade that fails at any write loses nothing, and the server starts`() throws {
        let (source, whole) = try Self.earlier()
        let layer = FaultLayer("upgrade")
        var failed = 0
        for budget in stride(from: 0, to: 100, by: 3) {
            let (directory, killed) = (TestDirectory(), TestDirectory())
            source.copyAll(to: directory)
            layer.failWrites(after: budget)
            let journal = try directory.start(layer.options)
            #expect(try journal.load() == whole)
            directory.copyAll(to: killed)
            #expect(try killed.recovered() == whole)
            if journal.isHealthy { break }
            failed += 1
        }
        #expect((3..<30).contains(failed))
    }

    /// SQLite rolls the transaction back after the first of these errors, and keeps it after the second.
    @Test(arguments: [SQLiteFailure.readCode, SQLITE_PERM])
    func `a read that fails once during an upgrade loses nothing`(code: CInt) throws {
        let (source, whole) = try Self.earlier()
        let layer = FaultLayer("upgrade-read-\(code)")
        for failing in 1... {
            let (directory, reads) = (TestDirectory(), ConditionLock(0))
            source.copyAll(to: directory)
            layer.intercept { call, path in
                guard case .read = call, path.hasSuffix("/amserver.db") else { return nil }
                let isFailing = reads.withLock { count in
                    count += 1
                    return count == failing
                }
                guard isFailing else { return nil }
                errno = ETIMEDOUT
                return code
            }
            try directory.start(layer.options).close()
            #expect(try directory.recovered() == whole, "read \(failing)")
            if reads.withLock({ $0 }) < failing { break }
        }
    }

    /// Times at the epoch: the flags say that each is the same as before.
    private static let epochTimes: [UInt8] = [0x1C]

    /// SQL that changes columns of the second alert, and gives it the right checksum.
    private static func update(
        _ body: AlertBody, sequence: UInt64 = 1, cut: UInt64 = 33, times: [UInt8] = epochTimes
    ) -> String {
        var sum = RowSum(1)
        sum.add(sequence)
        sum.add(cut)
        times.withUnsafeBytes { sum.add($0) }
        body.bytes.withUnsafeBytes { sum.add($0) }
        let hex = times.map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
        let columns = "sequence = \(sequence), cut = \(cut), times = x'\(hex)', sum = \(sum.value)"
        return "UPDATE alert SET \(columns) WHERE slot = 1"
    }

    @Test func `a refresh of an earlier version applies unless the alert's row is newer`() throws {
        let (source, whole) = try Self.earlier()
        let alert = try #require(whole.alerts[1])
        // The last refresh has the sequence number 258.
        for (sequence, end) in [(258, alert.times.endsAt), (259, .epoch)] as [(UInt64, Timestamp)] {
            let directory = TestDirectory()
            source.copyAll(to: directory)
            OpeningTests.sql(directory, Self.update(alert.body, sequence: sequence))
            #expect(try directory.recovered().alerts[1]?.times.endsAt == end)
        }
    }

    @Test func `a damaged row of an earlier version costs only that row`() throws {
        let (source, whole) = try Self.earlier()
        let body = try #require(whole.alerts[1]).body
        var expected = whole
        (expected.alerts[1], expected.stateFiles) = (nil, SnapshotFileStamps())
        for sql in [
            "UPDATE alert SET body = x'01' WHERE slot = 1", "UPDATE alert SET times = x'1C' WHERE slot = 1",
            Self.update(body, times: Self.epochTimes + [0]), Self.update(body, cut: 32),
        ] {
            let directory = TestDirectory()
            source.copyAll(to: directory)
            OpeningTests.sql(directory, sql)
            let journal = try directory.start()
            #expect(try journal.load() == expected, "\(sql)")
            #expect(journal.failure == nil)
            #expect(journal.damagedFiles == 1)
            journal.close()
            #expect(try directory.recovered() == expected)
        }
    }
}

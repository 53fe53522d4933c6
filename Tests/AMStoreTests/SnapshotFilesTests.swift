import AMCore
import AMStore
import AMTesting
import AMText
import Glibc
import Testing

/// The two state files of Alertmanager: reading, writing and detecting changes.
@Suite(.exclusive) struct SnapshotFilesTests {
    private static let snapshots: [(entries: String, silences: String)] = [
        ("033-alpha", "033-alpha"), ("034-alpha", "034-alpha"), ("s2-033-alpha", "s2-033-bravo"),
        ("hash", "s2-034-bravo"), ("legacy", "legacy"),
    ]

    private static func directory(_ entries: String, _ silences: String) throws -> TestDirectory {
        let directory = TestDirectory()
        directory.write("nflog", try VectorFile.read("gossip/snapshot-\(entries)-nflog.bin"))
        directory.write("silences", try VectorFile.read("gossip/snapshot-\(silences)-silences.bin"))
        return directory
    }

    @Test func `files of Alertmanager are read, and written with the same content`() throws {
        var wrong: [String] = []
        for (entries, silences) in Self.snapshots {
            let directory = try Self.directory(entries, silences)
            let before = directory.read("nflog") + directory.read("silences")
            guard
                let found = SnapshotFiles(directory: directory.path + "/").read(
                    known: SnapshotFileStamps(), at: .epoch)
            else {
                wrong.append("nothing found of \(entries)")
                continue
            }
            if directory.read("nflog") + directory.read("silences") != before { wrong.append("touched") }
            let other = TestDirectory()
            let files = SnapshotFiles(directory: other.path)
            let marks = SnapshotFileStamps(
                silences: try files.write(found.state.silences.map { $0.silence() }),
                entries: try files.write(found.state.entries))
            let again = files.read(known: SnapshotFileStamps(), at: .epoch)
            #expect(found.names == ["nflog", "silences"], "\(entries)")
            #expect(other.names == ["nflog", "silences"], "\(entries)")
            #expect(again?.state.silences == found.state.silences, "\(entries)")
            #expect(again?.state.entries == found.state.entries, "\(entries)")
            #expect(again?.files == marks, "\(entries)")
            #expect(found.state.entries.count > 0, "\(entries)")
            #expect(found.state.silences.count > 0, "\(entries)")
        }
        #expect(wrong == [])
    }

    @Test func `a file is new until it is known, and again after a change`() throws {
        let directory = try Self.directory("033-alpha", "033-alpha")
        let files = SnapshotFiles(directory: directory.path)
        let first = files.read(known: SnapshotFileStamps(), at: .epoch)
        let known = first?.files ?? SnapshotFileStamps()
        let second = files.read(known: known, at: .epoch)
        // A copy with another modification time is the same file.
        let bytes = directory.read("silences")
        unlink(directory.path + "/silences")
        directory.write("silences", bytes)
        let copied = files.read(known: known, at: .epoch)
        directory.write("silences", try VectorFile.read("gossip/snapshot-034-alpha-silences.bin"))
        let other = files.read(known: known, at: .epoch)
        unlink(directory.path + "/silences")
        unlink(directory.path + "/nflog")
        let gone = files.read(known: known, at: .epoch)
        let nowhere = SnapshotFiles(directory: directory.path + "/none").read(
            known: SnapshotFileStamps(), at: .epoch)
        #expect(first?.names == ["nflog", "silences"])
        #expect(second == nil)
        #expect(copied == nil)
        #expect(other?.names == ["silences"])
        #expect(other?.state.entries == [])
        #expect(other?.files.entries == known.entries)
        #expect(gone?.names == [])
        #expect(gone?.files == SnapshotFileStamps())
        #expect(nowhere == nil)
    }

    @Test func `a failed write names the file and keeps the old one`() throws {
        let directory = try Self.directory("033-alpha", "033-alpha")
        let before = directory.read("silences")
        mkdir(directory.path + "/silences.amserver-new", 0o755)
        var text = ""
        do throws(SnapshotFiles.Failure) {
            _ = try SnapshotFiles(directory: directory.path).write([Silence]())
        } catch {
            text = error.text
        }
        #expect(
            text == "open \(directory.path)/silences.amserver-new: is a directory"
                && directory.read("silences") == before)
    }

    @Test func `a journal of the first format is upgraded`() throws {
        let directory = TestDirectory()
        var random = RandomChanges(seed: 51)
        OpeningTests.sql(directory, try VectorFile.text("storage/version-1.sql"))
        let marks = random.stateFiles()
        let again = try directory.open()
        let recovered = try again.load()
        try again.commit([.stateFiles(marks)])
        again.close()
        #expect(recovered.alerts.count == 2)
        #expect(try directory.recovered().stateFiles == marks)
        #expect(again.damagedFiles == 0)
    }
}

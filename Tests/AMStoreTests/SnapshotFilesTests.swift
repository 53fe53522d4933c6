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

    private static func folder(_ entries: String, _ silences: String) throws -> TestFolder {
        let folder = TestFolder()
        folder.write("nflog", try VectorFile.read("gossip/snapshot-\(entries)-nflog.bin"))
        folder.write("silences", try VectorFile.read("gossip/snapshot-\(silences)-silences.bin"))
        return folder
    }

    @Test func `files of Alertmanager are read, and written with the same content`() throws {
        var wrong: [String] = []
        for (entries, silences) in Self.snapshots {
            let folder = try Self.folder(entries, silences)
            let before = folder.read("nflog") + folder.read("silences")
            guard
                let found = SnapshotFiles(directory: folder.path + "/").read(
                    known: SnapshotFileStamps(), at: .epoch)
            else {
                wrong.append("nothing found of \(entries)")
                continue
            }
            if folder.read("nflog") + folder.read("silences") != before { wrong.append("touched") }
            let other = TestFolder()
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
        let folder = try Self.folder("033-alpha", "033-alpha")
        let files = SnapshotFiles(directory: folder.path)
        let first = files.read(known: SnapshotFileStamps(), at: .epoch)
        let known = first?.files ?? SnapshotFileStamps()
        let second = files.read(known: known, at: .epoch)
        // A copy with another modification time is the same file.
        let bytes = folder.read("silences")
        unlink(folder.path + "/silences")
        folder.write("silences", bytes)
        let copied = files.read(known: known, at: .epoch)
        folder.write("silences", try VectorFile.read("gossip/snapshot-034-alpha-silences.bin"))
        let other = files.read(known: known, at: .epoch)
        unlink(folder.path + "/silences")
        unlink(folder.path + "/nflog")
        let gone = files.read(known: known, at: .epoch)
        let nowhere = SnapshotFiles(directory: folder.path + "/none").read(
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
        let folder = try Self.folder("033-alpha", "033-alpha")
        let before = folder.read("silences")
        mkdir(folder.path + "/silences.amserver-new", 0o755)
        var text = ""
        do throws(SnapshotFiles.Failure) {
            _ = try SnapshotFiles(directory: folder.path).write([Silence]())
        } catch {
            text = error.text
        }
        #expect(
            text == "open \(folder.path)/silences.amserver-new: is a directory"
                && folder.read("silences") == before)
    }

    @Test func `a journal of the first format is upgraded`() throws {
        let folder = TestFolder()
        var random = RandomChanges(seed: 51)
        OpeningTests.sql(folder, try VectorFile.text("storage/version-1.sql"))
        let marks = random.stateFiles()
        let again = try folder.open()
        let recovered = try again.load()
        try again.commit([.stateFiles(marks)])
        again.close()
        #expect(recovered.alerts.count == 2)
        #expect(try folder.recovered().stateFiles == marks)
        #expect(again.damagedFiles == 0)
    }
}

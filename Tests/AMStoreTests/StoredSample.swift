import AMCore
import AMText

@testable import AMStore

/// A small state with rows in every table. Its silences fill several pages.
enum StoredSample {
    static func group(_ number: UInt64) -> Change {
        .group(GroupRow(number: number, route: "{}", labels: [:], dueAt: .epoch, wasFlushed: true))
    }

    static func key(_ index: Int) -> LogKey {
        LogKey(groupKey: "{}:{}", receiver: "team", integration: "webhook", index: index)
    }

    static func entry(_ index: Int) -> Change {
        .logEntry(LogEntry(key: key(index), timestamp: .epoch, firing: [1], resolved: [], expiresAt: .epoch))
    }

    static let changes: [Change] = {
        let stamp = SnapshotFileStamps.Mark(
            size: 1, modifiedAt: .epoch, digest: Array(repeating: 1, count: 32))
        var all: [Change] = [.startOver, group(2), group(4), group(6), entry(0), entry(1)]
        all += (0..<80).map { Change.silence(id: "s\($0)") }
        all += Change.alerts(0..<4)
        all.append(.gaps([Gap(begin: .zero, end: .epoch, resolveTimeout: .minutes(5))]))
        return all + [.stateFiles(SnapshotFileStamps(silences: stamp, entries: stamp)), .alive(.epoch)]
    }()

    static let contents = JournalContents(changes)

    /// What a salvage without losses returns. It omits the stamps, so that the state files are merged.
    static let salvaged = JournalContents(changes + [.stateFiles(SnapshotFileStamps())])

    /// Writes the sample. After a kill, the log holds only the row that says when the node last ran.
    static func write(to directory: TestDirectory, killed: Bool = false) throws {
        let source = TestDirectory()
        let journal = try source.open()
        try journal.commit(Array(changes.dropLast()))
        try journal.checkpoint()
        try journal.commit(Array(changes.suffix(1)))
        if !killed { journal.close() }
        source.copy(to: directory)
        withExtendedLifetime(journal) {}
    }
}

/// The pages of one table or index of a journal that is not open, for damage that SQL cannot cause.
/// Source: SQLite's file format, section 1.6.
struct TablePages {
    private let directory: TestDirectory
    var bytes: [UInt8]
    /// The offsets of the leaves, in the order of their keys.
    private(set) var leaves: [Int] = []

    init(_ name: String, in directory: TestDirectory) throws {
        let database = try Database(reading: directory.path + "/amserver.db", hasLog: false, vfs: "unix-none")
        let page = try database.integer("SELECT rootpage FROM sqlite_schema WHERE name = '\(name)'") ?? 1
        let root = Int(page - 1) * 4096
        (self.directory, bytes) = (directory, directory.read("amserver.db"))
        guard bytes[root] == 5 else {
            leaves = [root]
            return
        }
        let pointers = (0..<rows(in: root)).map { root + number(at: root + 12 + 2 * $0) } + [root + 8]
        leaves = pointers.map { (number(at: $0 + 2) - 1) * 4096 }
    }

    private func number(at offset: Int) -> Int { Int(bytes[offset]) << 8 | Int(bytes[offset + 1]) }

    func rows(in page: Int) -> Int { number(at: page + 3) }

    /// The offset of the key of a row in the first leaf. The row's header follows it.
    func keyOffset(ofRow row: Int) -> Int {
        var offset = leaves[0] + number(at: leaves[0] + 8 + 2 * row)
        while bytes[offset] >= 0x80 { offset += 1 }
        return offset + 1
    }

    /// Overwrites a page with another one, or with zeros.
    mutating func overwrite(_ page: Int, with other: Int? = nil) {
        let new = other.map { Array(bytes[$0..<$0 + 4096]) } ?? Array(repeating: 0, count: 4096)
        bytes.replaceSubrange(page..<page + 4096, with: new)
    }

    func save() { directory.write("amserver.db", bytes) }
}

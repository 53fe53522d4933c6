import AMCore
import AMTesting
import AMText
import Testing

@testable import AMStore

/// The count of startups after which the process soon crashed.
@Suite(.exclusive) struct StartCountTests {
    private let directory = TestDirectory()

    /// A process that starts at a minute, writes for so many minutes, and is killed or stops.
    /// - Returns: The short starts before it.
    private func run(at minute: Int64, for minutes: Int64 = 1, stops: Bool = false) throws -> Int {
        let start = Timestamp(seconds: 1_800_000_000) + .minutes(minute)
        let journal = try SQLiteJournal.start(directory: directory.path, at: start)
        let count = journal.countStart(lasting: .minutes(10))
        if minutes > 0 { try journal.commit([.alive(start + .minutes(minutes))]) }
        if !stops { journal.hasCountedStart = false }
        journal.close()
        return count
    }

    @Test func `kills count, also before the first commit and however long the pauses are`() throws {
        #expect(try [run(at: 0), run(at: 2, for: 0), run(at: 500), run(at: 900)] == [0, 1, 2, 3])
    }

    @Test func `a long run and a stop in order end the count`() throws {
        let counts = try [
            run(at: 0), run(at: 2, for: 11), run(at: 20), run(at: 22, stops: true), run(at: 24),
        ]
        #expect(counts == [0, 1, 0, 1, 0])
    }

    @Test func `a command that opens the journal leaves the count as it is`() throws {
        _ = try run(at: 0)
        try directory.open().close()
        #expect(try run(at: 2) == 1)
    }

    @Test func `a server that has lost the directory does not reset the count of its successor`() throws {
        let journal = try directory.open()
        _ = journal.countStart(lasting: .minutes(10))
        directory.removeAll()
        _ = try run(at: 0)
        journal.close()
        #expect(try run(at: 2) == 1)
    }

    @Test(arguments: ["", "3", "x y", "1 2 3", "9223372036854775807 9223372036854775807", "\u{0}\u{7F}"])
    func `a damaged file counts no start, and is replaced`(text: String) throws {
        directory.write("amserver.starts", text.utf8)
        #expect(try [run(at: 0), run(at: 2)] == [0, 1])
    }
}

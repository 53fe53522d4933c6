import AMCore
import AMStore
import AMTesting
import AMText
import Testing

/// A restart restores the result of all changes, the same that `JournalContents.apply` makes.
@Suite(.exclusive) struct FoldTests {
    private static var frequentFolds: JournalOptions {
        var options = JournalOptions()
        options.foldBytes = 300
        options.foldChanges = 3
        options.recentPages = 4
        options.sparePages = 4
        return options
    }

    @Test(arguments: 0..<12 as Range<UInt64>)
    func `a restart restores the result of random changes`(seed: UInt64) throws {
        let directory = TestDirectory()
        let other = TestDirectory()
        var random = RandomChanges(seed: seed)
        var expected = JournalContents()
        var journal = try directory.open(Self.frequentFolds)
        var wrong: [String] = []
        for step in 0..<60 {
            let batch = random.batch()
            try journal.commit(batch)
            for change in batch { expected.apply(change) }
            switch random.number(0...9) {
            case 0...2: while journal.isUpkeepDue { try journal.upkeep() }
            case 3: try journal.checkpoint()
            case 4:
                journal.close()
                journal = try directory.open(Self.frequentFolds)
            case 5:
                directory.copy(to: other)
                if try other.recovered() != expected { wrong.append("step \(step): killed") }
            case 6, 7: if try journal.load() != expected { wrong.append("step \(step): loaded again") }
            default: break
            }
        }
        journal.close()
        if try directory.recovered() != expected { wrong.append("at the end") }
        #expect(wrong == [])
    }

    @Test func `a truncated log leaves the state after one of the commits`() throws {
        let directory = TestDirectory()
        var random = RandomChanges(seed: 99)
        let journal = try directory.open()
        var states = [JournalContents()]
        for _ in 0..<12 {
            let batch = random.batch(upTo: 4)
            try journal.commit(batch)
            var next = states[states.count - 1]
            for change in batch { next.apply(change) }
            states.append(next)
        }
        let length = directory.read("amserver.db-wal").count
        // The tables are in the log, too: a cut before their end leaves a new journal.
        var cuts = (0..<90).map { _ in random.number(0...length) }.sorted()
        cuts.append(length)
        var reached = 0
        for cut in cuts {
            let other = TestDirectory()
            directory.copy(to: other, cut: cut)
            // Two commits may leave the same state.
            reached = try #require(states[reached...].firstIndex(of: try other.recovered()), "cut at \(cut)")
        }
        #expect(states[reached] == states.last)
        journal.close()
    }

    /// Power fails while a commit overwrites pages of an earlier round: any of its sectors may be on disk.
    @Test func `a torn commit in a log that has started again leaves the state before or after it`() throws {
        let directory = TestDirectory()
        var random = RandomChanges(seed: 98)
        let journal = try directory.open()
        for _ in 0..<20 { try journal.commit(random.batch()) }
        try journal.checkpoint()
        try journal.commit([.alive(.zero)])
        for _ in 0..<4 {
            let (before, old) = (try journal.load(), directory.read("amserver.db-wal"))
            try journal.commit(random.batch(upTo: 4))
            let (after, new) = (try journal.load(), directory.read("amserver.db-wal"))
            try #require(new.count == old.count)
            for lostOneIn in [1, 2, 10, 100] {
                var torn = new
                for start in stride(from: 0, to: new.count, by: 512) where random.number(1...lostOneIn) == 1 {
                    let sector = start..<min(start + 512, new.count)
                    torn[sector] = old[sector]
                }
                let other = TestDirectory()
                directory.copy(to: other)
                other.write("amserver.db-wal", torn)
                #expect(try other.recovered() == (torn == new ? after : before))
            }
        }
    }

    @Test func `alerts, patches and refreshes keep their order within a commit and across commits`() throws {
        let directory = TestDirectory()
        let journal = try directory.open()
        var random = RandomChanges(seed: 5)
        var all: [Change] = []
        for _ in 0..<30 {
            var batch: [Change] = []
            for _ in 0..<random.number(1...8) {
                let slot = AlertSlot(ordinal: random.number(0...1))
                switch random.number(0...6) {
                case 0, 1: batch.append(.refresh([.init(slot: slot, times: random.times())]))
                case 2: batch.append(random.alert(slot))
                case 4, 5: batch.append(random.details(slot))
                case 3: batch.append(.dropAlert(slot: slot))
                default:
                    batch.append(
                        .refresh([
                            .init(slot: slot, times: random.times()),
                            .init(slot: slot, times: random.times()),
                        ]))
                }
            }
            all += batch
            try journal.commit(batch)
        }
        let loaded = try journal.load()
        #expect(loaded == JournalContents(all))
    }

    @Test func `many alerts, refreshes and drops in one commit each`() throws {
        let directory = TestDirectory()
        let journal = try directory.open(Self.frequentFolds)
        var random = RandomChanges(seed: 7)
        let row = AlertRow(
            body: AlertBody(labels: ["a": "b"], annotations: [:], generatorURL: ""), times: random.times(),
            groups: [1])
        let count: AlertSlot = 20_000
        var all: [Change] =
            (0..<count).map { .alert(slot: $0, row) } + Change.alerts(count.rawValue..<count.rawValue + 2000)
        try journal.commit(all)
        let moved: [Change.Refresh] = (0..<count).shuffled(using: &random.generator).map { slot in
            .init(
                slot: slot,
                times: AlertTimes(
                    startsAt: Timestamp(seconds: Int64(slot.rawValue)), endsAt: .zero,
                    updatedAt: Timestamp(seconds: 7)
                ))
        }
        let second: [Change] = [.refresh(moved), .alive(Timestamp(seconds: 9))]
        try journal.commit(second)
        let third = (0..<count).filter { $0.ordinal % 3 > 0 }.map { Change.dropAlert(slot: $0) }
        try journal.commit(third)
        while journal.isUpkeepDue { try journal.upkeep() }
        all += second + third
        let expected = JournalContents(all)
        let loaded = try journal.load()
        #expect(loaded == expected)
        try journal.checkpoint()
        let pages = directory.read("amserver.db").count
        let anew: [Change] = [.startOver, .alive(Timestamp(seconds: 10)), .alert(slot: 5, row)]
        try journal.commit(anew)
        while journal.isUpkeepDue { try journal.upkeep() }
        try journal.checkpoint()
        let last = try journal.load()
        #expect(last == JournalContents(anew) && directory.read("amserver.db").count < pages / 10)
    }

    @Test func `a state that is written in pieces replaces the old one`() throws {
        let directory = TestDirectory()
        let journal = try directory.open()
        var random = RandomChanges(seed: 8)
        try journal.commit(random.batch())
        let pieces = (0..<20).map { _ in random.batch() }
        try journal.rewrite { put in for piece in pieces { put(piece) } }
        let loaded = try journal.load()
        #expect(loaded == JournalContents(pieces.flatMap { $0 }))
    }
}

import AMCore
import AMTesting
import AMText
import Testing

/// Changes of the schedules do what they showed, in whichever order they start.
struct OverridePlannerTests {
    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `random changes have the effect of their previews and of the documented rules`(seed: UInt64) throws {
        var run = RandomChanges(seed: seed)
        try run.check(steps: 25)
    }

    @Test(.long) func `so do many longer sequences`() throws {
        for seed in 5...100 as ClosedRange<UInt64> {
            var run = RandomChanges(seed: seed)
            try run.check(steps: 40)
        }
    }

    /// A takeover from 20 to 100 that needs a copy at 50.
    private static func sceneWithCopy() -> (EngineScene, id: String) {
        var scene = EngineScene(.rotating())
        scene.set(.override(by: "two", 50...60), at: 0)
        let id = scene.set(.override(by: "team", 20...100), at: 0)
        return (scene, id)
    }

    @Test(
        arguments: [(40, ["two", "one"]), (70, ["team", "one"]), (200, ["team", "team"])]
            as [(Int64, [String?])])
    func `copies follow an edit at a peer that does not know them`(end: Int64, expected: [String?]) {
        var (scene, id) = Self.sceneWithCopy()
        scene.merge(.override(by: "team", 20...end, id: id), at: 10)
        #expect(scene.participants(at: 55, 80) == expected)
    }

    /// The absence must not begin before the copy of the takeover, which outranks it from 30.5 on.
    @Test(arguments: [false, true])
    func `an edit at a peer that truncates the start pages nobody`(dropsAnnotations: Bool) {
        var scene = EngineScene(.rotating(), firing: "A")
        scene.set(.override(by: "two", 0...9_000), at: 0)
        var absence = SilenceDraft.override(by: "team", of: nil, for: "one", 30...200)
        absence.id = scene.set(absence, at: 30.5)
        if dropsAnnotations { absence.annotations = [:] }
        scene.merge(absence, at: 60)
        #expect(scene.participants(at: 30.25) == ["two"])
        #expect(scene.pages(until: 290) == [])
    }

    @Test func `a node that only knew the truncated start accepts the repair`() {
        var scene = EngineScene(.rotating())
        var takeover = SilenceDraft.override(by: "two", 30...200, id: "7")
        scene.merge(takeover, at: 60)
        takeover.startsAt = scene.wall(30.5)
        scene.merge(takeover, at: 61)
        #expect(scene.participants(at: 30.25, 30.75) == ["one", "two"])
    }

    @Test func `the ID of a copy stands for the whole override`() throws {
        var (scene, id) = Self.sceneWithCopy()
        let copy = try #require(scene.disk.silences.values.first { $0.annotations["override_copy_of"] == id })
        #expect(scene.set(.override(by: "team", 50...200, id: copy.id), at: 1) == id)
        #expect(scene.participants(at: 20, 55, 150) == ["team", "team", "team"])
        scene.expire(copy.id, at: 2)
        #expect(scene.participants(at: 20, 55, 150) == ["one", "two", "one"])
    }

    @Test func `an absence in a shift that was given away pages nobody, and leaves no copy behind`() {
        var scene = EngineScene(.rotating(), firing: "A")
        let id = scene.set(.override(by: "two", 0...9_000), at: 0)
        scene.expire(scene.set(.override(by: "team", of: nil, for: "one", 30...200), at: 30), at: 60)
        #expect(scene.pages(until: 290) == [])
        #expect(scene.disk.silences.values.filter { $0.endsAt > scene.wall(60) }.map(\.id) == [id])
    }

    @Test func `a takeover wins over an override of an earlier release, or is rejected`() {
        var scene = EngineScene(.rotating())
        scene.merge(.override(by: "two", 20...30, id: "fffffff0-ffff-4fff-bfff-ffffffffffff"), at: 0)
        scene.merge(.override(by: "two", 40...50, id: "ffffffff-ffff-4fff-bfff-ffffffffffff"), at: 0)
        scene.set(.override(by: "team", 20...30), at: 0)
        #expect(scene.set(.override(by: "team", 30...50), at: 0).contains("end that one first"))
        #expect(scene.participants(at: 20, 30) == ["team", "one"])
    }

    @Test func `a change whose copy exceeds the limit of silences stores nothing`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.maxSilences = 2
        var scene = EngineScene(.rotating(), options: options)
        scene.set(.override(by: "two", 50...60), at: 0)
        #expect(scene.set(.override(by: "team", 20...100), at: 0).contains("maximum number of silences"))
        #expect(scene.disk.silences.count == 1)
    }

    @Test func `a swap is rejected if a shift changes hands before it is stored`() throws {
        var scene = EngineScene(.rotating())
        let ranges = ["one", "two"].map {
            ShiftSwap.Shift(
                schedule: "rota", participant: $0, startsAt: scene.wall(100), endsAt: scene.wall(500))
        }
        let swap = try ShiftSwap(
            ranges[0], ranges[1], by: "one", comment: "", .standard, in: scene.value.view(), at: scene.wall(0)
        )
        scene.set(.override(by: "team", 150...160), at: 0)
        scene.set(swap.draft, at: 0)
        #expect(scene.disk.silences.count == 1)
    }
}

/// Makes random changes, and compares the engine with a list of the changes in their order.
private struct RandomChanges {
    private struct Change {
        var id = ""
        var standIn: String
        var schedule: String?
        var absent: String?
        var span: Range<Int64>
        var isSwap = false

        var draft: SilenceDraft {
            .override(by: standIn, of: schedule, for: absent, span.lowerBound...span.upperBound, id: id)
        }
    }

    private static let people = ["one", "two", "team", "all"]
    private static let schedules = ["rota", "second"]
    /// All times are multiples of this, so that many are equal. The configured shifts change at 300.
    private static let slot: Int64 = 50
    private static let seconds = Array(stride(from: 0, to: 700, by: Int(slot))).map { Int64($0) }

    private var scene = EngineScene(.rotating(steps: [.to("second", after: 50), .to("all", after: 150)]))
    private var changes: [Change] = []
    private var now: Int64 = 0
    private var random: SeededRandom
    private let seed: UInt64

    init(seed: UInt64) { (self.seed, random) = (seed, SeededRandom(seed: seed)) }

    mutating func check(steps: Int) throws {
        for step in 1...steps {
            if step % 8 == 0 { now += Self.slot }
            let (standIn, schedule) = (pick(Self.people), pick(Self.schedules))
            switch pick(Array(0..<9)) {
            case 0, 1: try add(Change(standIn: standIn, schedule: schedule, span: span()))
            case 2, 3:
                let absent = pick(Self.people)
                try add(
                    Change(
                        standIn: standIn, schedule: pick([nil, nil, schedule]), absent: absent, span: span()))
            case 4, 5: try swap()
            case 6: moveEnd()
            default: if !changes.isEmpty { undo(pick(changes).id) }
            }
            try #require(calendar == table(expected), "seed \(seed), step \(step): \(changes)")
        }
        scene.restart()
        #expect(calendar == table(expected))
        for change in changes { undo(change.id) }
        #expect(scene.disk.silences.values.allSatisfy { $0.endsAt <= wall(now) })
    }

    private func expected(_ schedule: String, at second: Int64) -> String {
        let active = changes.filter { $0.span.contains(second) && $0.schedule ?? schedule == schedule }
        let configured = (second < 300) == (schedule == "rota") ? "one" : "two"
        var (holder, visited) = (active.last { $0.absent == nil }?.standIn ?? configured, Set<String>())
        while let next = active.last(where: { $0.absent == holder })?.standIn {
            guard visited.insert(holder).inserted else { return next }
            holder = next
        }
        return holder
    }

    private mutating func add(_ new: Change) throws {
        var change = new
        let preview = try OverridePreview(change.draft, in: scene.value.view(), at: wall(now))
        change.id = try store(change.draft, promising: preview.transfers.map(\.shift))
        changes.append(change)
    }

    private mutating func swap() throws {
        let sides = (0..<2).map { _ in (schedule: pick(Self.schedules), span: span()) }
        let owners = sides.map { expected($0.schedule, at: $0.span.lowerBound) }
        guard owners[0] != owners[1] else { return }
        var (ranges, parts) = ([ShiftSwap.Shift](), [Change]())
        for (i, (schedule, span)) in sides.enumerated() {
            ranges.append(
                .init(
                    schedule: schedule, participant: owners[i], startsAt: wall(span.lowerBound),
                    endsAt: wall(span.upperBound)))
            for second in Self.seconds
            where span.contains(second) && expected(schedule, at: second) == owners[i] {
                parts.append(
                    Change(
                        standIn: owners[1 - i], schedule: schedule, span: second..<second + Self.slot,
                        isSwap: true))
            }
        }
        guard
            let swap = try? ShiftSwap(
                ranges[0], ranges[1], by: "", comment: "", .standard, in: scene.value.view(), at: wall(now))
        else {
            let isAway = parts.contains { part in
                changes.contains { $0.absent == part.standIn && $0.span.overlaps(part.span) }
            }
            #expect(isAway)
            return
        }
        let id = try store(swap.draft, promising: swap.result)
        for i in parts.indices { parts[i].id = id }
        changes += parts
    }

    private mutating func store(_ draft: SilenceDraft, promising shifts: [ShiftSwap.Shift]) throws -> String {
        let promised = table { schedule, second in
            shifts.first { $0.schedule == schedule && ($0.startsAt..<$0.endsAt).contains(wall(second)) }?
                .participant
                ?? expected(schedule, at: second)
        }
        let id = scene.set(draft, at: Double(now))
        try #require(UUIDText.isValid(id) && calendar == promised, "seed \(seed): \(id)")
        return id
    }

    private mutating func moveEnd() {
        let running = changes.filter { !$0.isSwap && $0.span.upperBound > now }
        guard !running.isEmpty else { return }
        var change = pick(running)
        let spans = changes.filter { $0.id == change.id }.map(\.span)
        let (start, oldEnd) = (spans[0].lowerBound, spans[spans.count - 1].upperBound)
        let end = max(start, now) + Self.slot * pick([1, 3, 6])
        change.span = start..<end
        #expect(scene.set(change.draft, at: Double(now)) == change.id)
        guard end > oldEnd else { return cut(change.id, at: end) }
        change.span = oldEnd..<end
        changes.append(change)
    }

    private mutating func undo(_ id: String) {
        scene.expire(id, at: Double(now))
        cut(id, at: now)
    }

    private mutating func cut(_ id: String, at end: Int64) {
        for i in changes.indices where changes[i].id == id {
            changes[i].span = changes[i].span.clamped(to: 0..<end)
        }
        changes.removeAll(where: \.span.isEmpty)
    }

    /// Who the engine has on call, in the past too.
    private var calendar: [[String]] {
        let settings = scene.value.view().settings
        return table { settings.asSchedule($0).participant(at: wall($1)) }
    }

    private func table(_ participant: (String, Int64) -> String) -> [[String]] {
        Self.schedules.map { schedule in Self.seconds.map { participant(schedule, $0) } }
    }

    private func wall(_ second: Int64) -> Timestamp { scene.wall(Double(second)) }

    private mutating func pick<Value>(_ values: [Value]) -> Value {
        values[Int(random.next() % UInt64(values.count))]
    }

    private mutating func span() -> Range<Int64> {
        let start = now + Self.slot * pick([0, 1, 2, 3, 4])
        return start..<start + Self.slot * pick([1, 2, 3, 5])
    }
}

internal import AMCore
internal import AMText

/// Who really has a shift, from the plan and from what users have asked for, without the engine's rules.
/// All times are in seconds of the run.
struct ShiftTruth {
    struct Entry {
        var id: String
        var standIn: String
        var receiver: String?
        var replaced: String?
        var span: Range<Double>

        var draft: SilenceDraft {
            let matchers = [("amserver_on_call", receiver), ("amserver_member", replaced)].compactMap {
                name, value in
                value.map { SilenceDraft.DraftMatcher(name: name, value: $0, op: .equal) }
            }
            return SilenceDraft(
                id: id, matchers: matchers, startsAt: World.moment(span.lowerBound),
                endsAt: World.moment(span.upperBound),
                createdBy: standIn, annotations: ["amserver_override": standIn])
        }
    }

    private(set) var overrides: [Entry] = []
    /// Each creation and extension in order, with the time from which it applies.
    private var changes: [(index: Int, from: Double)] = []

    mutating func add(_ entry: Entry) {
        changes.append((overrides.count, entry.span.lowerBound))
        overrides.append(entry)
    }

    mutating func extend(_ index: Int, to end: Double) {
        changes.append((index, overrides[index].span.upperBound))
        overrides[index].span = overrides[index].span.lowerBound..<end
    }

    mutating func end(_ index: Int, at second: Double) {
        overrides[index].span = min(overrides[index].span.lowerBound, second)..<second
    }

    func participant(of receiver: String, at second: Double) -> String {
        let shift = Int(second / OverridePlan.shift) + (receiver == OverridePlan.backup ? 1 : 0)
        let named = OverridePlan.participants[shift % OverridePlan.participants.count]
        let matching = changes.filter { $0.from <= second }.map { overrides[$0.index] }.filter {
            $0.span.contains(second) && $0.receiver ?? receiver == receiver
        }
        /// Returns the current stand-in for a participant.
        func substitute(_ person: String) -> String? { matching.last { $0.replaced == person }?.standIn }
        var holders = [matching.last { $0.replaced == nil }?.standIn ?? named]
        while let next = holders.last.flatMap(substitute) {
            // The stand-ins form a cycle, as when two participants swap their shifts.
            if let again = holders.firstIndex(of: next) { return substitute(holders[again]) ?? next }
            holders.append(next)
        }
        return holders.last ?? named
    }

    /// When overrides begin or end, and when the time of an extension begins.
    var edges: [Double] {
        let bounds = overrides.flatMap { [$0.span.lowerBound, $0.span.upperBound] }
        return bounds + changes.map(\.from).filter { !bounds.contains($0) }
    }

    /// Who has the shift at the start of a span, and after each handover in it.
    func participants(of receiver: String, in span: ClosedRange<Double>) -> [String] {
        let changes = edges + stride(from: 0, to: TroublePlan.phases.end, by: OverridePlan.shift)
        let all = ([span.lowerBound] + changes.filter(span.contains).sorted()).map {
            participant(of: receiver, at: $0 + 1e-6)
        }
        return all.indices.filter { $0 == 0 || all[$0] != all[$0 - 1] }.map { all[$0] }
    }

    /// Whether the backup participant at the end of a span has already been on call during the span.
    func wasBackupOnCall(in span: ClosedRange<Double>) -> Bool {
        participants(of: OverridePlan.onCall, in: span).contains(
            participant(of: OverridePlan.backup, at: span.upperBound))
    }
}

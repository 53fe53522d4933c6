/// Who is on call for `PagingFeature`, computed without the engine. Unit of all times: seconds of the run.
struct Roster {
    struct Cover {
        var standIn: String
        var span: Range<Double>
    }

    struct Turn {
        var member: String
        var span: Range<Double>
    }

    let name: String
    let members: [String]
    /// A handover to the first member, and the length of the turns. Shape: whole seconds.
    let start: Double
    let length: Double
    /// Shape: whole seconds, without overlap.
    var covers: [Cover] = []

    func member(at second: Double) -> String {
        if let cover = covers.first(where: { $0.span.contains(second) }) { return cover.standIn }
        let turn = Int(((second - start) / length).rounded(.down))
        return members[(turn % members.count + members.count) % members.count]
    }

    /// Shape: in order, without gaps, from well before the run until well after it.
    var turns: [Turn] {
        let regular = stride(from: start - 4 * length, to: TroublePlan.phases.end + 2 * length, by: length)
        let edges = Set(regular + covers.flatMap { [$0.span.lowerBound, $0.span.upperBound] }).sorted()
        let handovers = edges.filter { member(at: $0) != member(at: $0 - 0.5) }
        return zip(handovers, handovers.dropFirst()).map { Turn(member: member(at: $0), span: $0..<$1) }
    }
}

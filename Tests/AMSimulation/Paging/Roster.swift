/// Who is on call for `PagingFeature`, computed without the engine. All times are in seconds of the run.
struct Roster {
    struct Cover {
        var standIn: String
        var span: Range<Double>
    }

    struct Shift {
        var participant: String
        var span: Range<Double>
    }

    let name: String
    let participants: [String]
    /// The start of one of the first participant's shifts, and the length of each shift. Both are whole
    /// seconds.
    let start: Double
    let length: Double
    /// The overrides. They begin and end at whole seconds, and do not overlap.
    var covers: [Cover] = []

    func participant(at second: Double) -> String {
        if let cover = covers.first(where: { $0.span.contains(second) }) { return cover.standIn }
        let shift = Int(((second - start) / length).rounded(.down))
        return participants[(shift % participants.count + participants.count) % participants.count]
    }

    /// In order, without gaps, from well before the run until well after it.
    var shifts: [Shift] {
        let regular = stride(from: start - 4 * length, to: TroublePlan.phases.end + 2 * length, by: length)
        let edges = Set(regular + covers.flatMap { [$0.span.lowerBound, $0.span.upperBound] }).sorted()
        let handovers = edges.filter { participant(at: $0) != participant(at: $0 - 0.5) }
        return zip(handovers, handovers.dropFirst()).map {
            Shift(participant: participant(at: $0), span: $0..<$1)
        }
    }
}

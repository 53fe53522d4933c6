package import AMText

/// How a new configuration changes the meaning of a stored override. An override keeps its times while the
/// shifts move, so it may replace somebody else, or get a warning that its author has never seen.
package struct OverrideComparison: Sendable {
    /// A time in which the stand-in replaces another person than before.
    package struct Change: Sendable {
        package let schedule: String
        package fileprivate(set) var span: Range<Timestamp>
        /// Whom the stand-in replaces with each configuration, or nil if the override moves no shift.
        package let old: String?
        package let new: String?
    }

    /// The limit on how much of an override is compared.
    private static let comparedTime: GoDuration = .hours(366 * 24)

    /// By schedule, and then in order.
    package private(set) var changes: [Change] = []
    /// Whole sentences.
    package let addedWarnings: [String]
    package let removedWarnings: [String]

    /// Both settings must have all overrides applied.
    /// - Parameter stored: An original, not one of its copies.
    package init(of stored: Override, from old: Settings, to new: Settings, at now: Timestamp) {
        let (before, after): ([String], [String]) = (
            old.warnings(about: stored, at: now), new.warnings(about: stored, at: now)
        )
        addedWarnings = after.filter { !before.contains($0) }
        removedWarnings = before.filter { !after.contains($0) }
        let start: Timestamp = max(stored.startsAt, now)
        let range: Range<Timestamp> = start..<max(start, min(stored.endsAt, start + Self.comparedTime))
        let names: [String] = (old.schedules + new.schedules).filter(stored.concerns).map(\.name)
        for name in Set(names).sorted() {
            let schedules: [Schedule] = [old.asSchedule(name), new.asSchedule(name)]
            for span in Schedule.divide(range, by: schedules) {
                let replaced: [String?] = schedules.map { $0.replaced(by: stored, at: span.lowerBound) }
                if replaced[0] == replaced[1] { continue }
                add(Change(schedule: name, span: span, old: replaced[0], new: replaced[1]))
            }
        }
    }

    private mutating func add(_ change: Change) {
        guard let last = changes.last, last.span.upperBound == change.span.lowerBound,
            (last.schedule, last.old, last.new) == (change.schedule, change.old, change.new)
        else { return changes.append(change) }
        changes[changes.count - 1].span = last.span.lowerBound..<change.span.upperBound
    }
}

extension Schedule {
    /// The person from whom an override, or one of its copies, takes the shift.
    fileprivate func replaced(by stored: Override, at moment: Timestamp) -> String? {
        guard chain(at: moment).contains(where: { $0.originalID == stored.id }) else { return nil }
        return stored.replaced ?? participantInFile(at: moment)
    }
}

extension Settings {
    /// What the author of a stored override would be told if they entered it now.
    fileprivate func warnings(about stored: Override, at now: Timestamp) -> [String] {
        let range: Range<Timestamp> = ShiftTransfer.examinedRange(
            from: stored.startsAt, to: stored.endsAt, at: now)
        let conflicts: [String] = schedules.filter(stored.concerns).compactMap { schedule in
            schedule.absenceConflicts(from: range.lowerBound, to: range.upperBound)
                .first { $0.absenceID == stored.id }?.warning
        }
        if let cause = fault(of: stored, among: possibleStandIns) {
            return ["The override is ignored: \(cause)."] + conflicts
        }
        return conflicts
            + [namedStepWarning(about: stored, in: range), warning(about: stored, in: range)].compactMap(
                \.self)
    }
}

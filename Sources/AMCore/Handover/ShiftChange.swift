internal import AMText

/// What one request does to the shifts, as the people concerned are told.
struct ShiftChange {
    enum Action: String { case created, edited, ended }

    /// How many sentences a notice has about shifts, and how many shifts a sentence lists. Others are counted.
    private static let maxListed = (sentences: 6, shifts: 3)
    /// In Unicode scalars.
    private static let maxAuthorLength = 100

    private let headline: String
    private let before: [Schedule]
    private let now: Timestamp
    private var ranges: [Range<Timestamp>] = []
    /// The end of the change, if it lasts longer than `ranges`.
    private var distantEnd: Timestamp?

    /// - Parameters:
    ///   - author: Nil or empty if it is not known.
    ///   - tables: The state before `writes` are stored.
    init(_ action: Action, by author: String?, writes: [Silence], _ tables: Tables, at now: Timestamp) {
        let written = Set(writes.map(\.id))
        // A copy changes shifts only where an original does.
        let entered = writes.filter { silence in
            guard let id = silence.annotations[SilenceAnnotation.copyOf] else { return true }
            return !written.contains(id) && tables.silences[id] == nil
        }
        let isSwap = entered.contains { $0.annotations[SilenceAnnotation.swap] != nil }
        let name = PageSummary.line(author ?? "", limit: Self.maxAuthorLength)
        headline = "\(isSwap ? "Swap" : "Override") \(action.rawValue)\(name.isEmpty ? "" : " by " + name)."
        (before, self.now) = (tables.settings.schedules, now)
        for new in entered {
            let old = tables.silences[new.id]
            if let old, old.startsAt == new.startsAt {
                examine(from: min(old.endsAt, new.endsAt), to: max(old.endsAt, new.endsAt))
            } else {
                if let old { examine(from: old.startsAt, to: old.endsAt) }
                examine(from: new.startsAt, to: new.endsAt)
            }
        }
    }

    private mutating func examine(from start: Timestamp, to end: Timestamp) {
        let range = ShiftTransfer.examinedRange(from: start, to: end, at: now)
        ranges.append(range)
        if range.upperBound < end { distantEnd = max(distantEnd ?? end, end) }
    }

    /// One notice for each person who gains or loses a shift in the schedules with `notify_changes`.
    /// - Parameter settings: With the change applied.
    func notices(_ settings: Settings) -> [HandoverNotice] {
        let transfers = zip(before, settings.schedules).filter {
            $1.notifiesChanges && $0.overrides != $1.overrides
        }
        .flatMap { ShiftTransfer.all(from: $0, to: $1, in: ranges) }.sorted {
            $0.shift.startsAt < $1.shift.startsAt
        }
        var byPerson: [ByteKey: [ShiftTransfer]] = [:]
        for transfer in transfers {
            for person in [transfer.previous, transfer.shift.participant] {
                byPerson[ByteKey(person), default: []].append(transfer)
            }
        }
        return settings.receivers.compactMap { person in
            byPerson[ByteKey(person.name)].map { own in
                HandoverNotice(
                    onCall: own[0].shift.schedule, participant: person.name, previous: "", since: now,
                    kind: .change(summary: summary(of: own, settings)))
            }
        }
    }

    /// For example:
    ///
    ///     Override created by one.
    ///     two takes rota from one: Mon 19 Jan 09:00 CET to Mon 26 Jan 09:00 CET.
    ///     Changed on Fri 16 Jan 14:30:05 CET.
    private func summary(of transfers: [ShiftTransfer], _ settings: Settings) -> String {
        let openings = transfers.map {
            "\($0.shift.participant) takes \($0.shift.schedule) from \($0.previous)"
        }
        var seen = Set<String>()
        var (sentences, unlisted) = ([headline], transfers.count)
        for opening in openings.filter({ seen.insert($0).inserted }).prefix(Self.maxListed.sentences) {
            let shifts = transfers.indices.filter { openings[$0] == opening }.map { transfers[$0].shift }
            sentences.append("\(opening): \(times(of: shifts, in: settings.asSchedule(shifts[0].schedule))).")
            unlisted -= shifts.count
        }
        if unlisted > 0 {
            sentences.append("\(unlisted) more \(unlisted == 1 ? "shift changes" : "shifts change") hands.")
        }
        let zone = settings.asSchedule(transfers[0].shift.schedule).zone(at: transfers[0].shift.startsAt)
        if let distantEnd {
            sentences.append("Only 90 days are listed; the change lasts until \(text(distantEnd, in: zone)).")
        }
        // With seconds, because a correction through another node may overtake the notice that it corrects.
        sentences.append("Changed on \(GoTimeLayout("Mon 2 Jan 15:04:05 MST").format(now, in: zone)).")
        return sentences.joined(separator: "\n")
    }

    private func times(of shifts: [ShiftSwap.Shift], in schedule: Schedule) -> String {
        let zone = schedule.zone(at: shifts[0].startsAt)
        guard shifts.count > Self.maxListed.shifts else {
            return shifts.map { "\(text($0.startsAt, in: zone)) to \(text($0.endsAt, in: zone))" }.joined(
                separator: "; ")
        }
        let (start, end) = (shifts[0].startsAt, shifts[shifts.count - 1].endsAt)
        return "\(shifts.count) shifts between \(text(start, in: zone)) and \(text(end, in: zone))"
    }

    private func text(_ time: Timestamp, in zone: Zone) -> String {
        GoTimeLayout(time > now + Schedule.horizon ? "Mon 2 Jan 2006 15:04 MST" : HandoverSummary.timeLayout)
            .format(time, in: zone)
    }
}

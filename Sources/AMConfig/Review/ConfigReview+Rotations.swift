internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds rotations whose participants, order or intervals probably do not work as intended.
    mutating func reviewRotations() {
        var zoneless = Set<ConfigPath>()
        var yearless = Set<String>()
        for receiver in written.document.receivers {
            guard let rotations = receiver.rotations else { continue }
            let outlook = ScheduleOutlook(settings.asSchedule(receiver.name), in: options.year)
            reviewStartOfLastRotation(outlook)
            for (index, rotation) in rotations.enumerated() {
                reviewShifts(ofRotation: index, outlook)
                if rotation.zoneInterval == nil { reviewMissingZone(ofRotation: index, in: outlook.schedule) }
                // Stop at a rotation without intervals. It replaces the rotations after it, which `reviewOnCall`
                // reports.
                if rotation.activeTimeIntervals.isEmpty { break }
                // A rotation with one participant has no handovers, so it may have no time zone. Use the
                // first time zone of the other rotations then.
                let zoneInterval =
                    rotation.zoneInterval
                    ?? (rotation.receivers.count > 1 ? nil : rotations.compactMap(\.zoneInterval).first)
                for (interval, path) in intervals(of: rotation) {
                    if let zone = zoneInterval?.zone, !zone.isAlwaysUTC {
                        reviewZone(of: interval, at: path, meant: zone, reported: &zoneless)
                    }
                    guard let element = interval.elements.firstIndex(where: \.isDateWithoutYear),
                        yearless.insert(interval.name).inserted
                    else { continue }
                    add(
                        rotation.receivers.count > 1 ? .note : .warning, "shift-interval-without-year",
                        at: path.index(element),
                        "time interval \(Quote.quote(interval.name)) has dates but no years, so its rotation in "
                            + "\(Quote.quote(receiver.name)) returns every year",
                        suggestion: "Add years. If it is meant to return, name a range of years.")
                }
            }
        }
    }

    func path(ofRotation index: Int, in schedule: Schedule) -> ConfigPath {
        let receiverIndex = written.document.receivers.firstIndex { $0.name == schedule.name } ?? 0
        return ConfigPath().key("receivers").index(receiverIndex).key("on_call").index(index)
    }

    /// The intervals that a rotation names, with the paths of their lists of elements.
    private func intervals(of rotation: RotationSettings) -> [(NamedTimeInterval, ConfigPath)] {
        namedIntervals.flatMap { key, list in
            list.indices.filter { rotation.activeTimeIntervals.contains(list[$0].name) }
                .map { (list[$0], ConfigPath().key(key).index($0).key("time_intervals")) }
        }
    }

    private mutating func reviewZone(
        of interval: NamedTimeInterval, at path: ConfigPath, meant zone: Zone, reported: inout Set<ConfigPath>
    ) {
        guard let element = interval.elements.firstIndex(where: { $0.zone == nil }),
            reported.insert(path).inserted
        else { return }
        add(
            .warning, "shift-interval-in-utc", at: path.index(element),
            "time interval \(Quote.quote(interval.name)) has no location, so its days and times are those of "
                + "UTC, although its rotation is in \(zone.name)",
            suggestion:
                "Add location: \(zone.name) to each of its entries, or location: UTC if that is meant.")
    }

    /// Somebody must be on call, so the last rotation does not wait for its start.
    private mutating func reviewStartOfLastRotation(_ outlook: ScheduleOutlook) {
        let index: Int = outlook.schedule.rotations.count - 1
        let rotation: Rotation = outlook.schedule.rotations[index]
        guard let now = options.now, rotation.hasHandovers else { return }
        let early: [String] = outlook.participants(beforeStartOf: index, from: now)
        guard !early.isEmpty else { return }
        add(
            .warning, "shift-start-in-future", at: path(ofRotation: index, in: outlook.schedule).key("start"),
            "this rotation of \(Quote.quote(outlook.schedule.name)) applies before its start, because the last "
                + "rotation is always active: until \(rotation.start.text) (\(rotation.zone.name)), it puts "
                + "\(early.map { Quote.quote($0) }.joined(separator: ", then ")) on call",
            suggestion: "Add the new rotation above the old one, which then applies until that start.")
    }

    private mutating func reviewMissingZone(ofRotation index: Int, in schedule: Schedule) {
        let rotation: Rotation = schedule.rotations[index]
        guard rotation.hasHandovers,
            let zone = rotation.intervals?.compactMap(\.zone).first(where: { !$0.isAlwaysUTC })
        else { return }
        add(
            .warning, "shift-start-in-utc", at: path(ofRotation: index, in: schedule).key("start"),
            "this rotation of \(Quote.quote(schedule.name)) has no location, so its start and its handovers are "
                + "in UTC, although its time interval is in \(zone.name)",
            suggestion: "Add location: \(zone.name) to the rotation, or location: UTC if that is meant.")
    }

    private mutating func reviewShifts(ofRotation index: Int, _ outlook: ScheduleOutlook) {
        let schedule = outlook.schedule
        let path = path(ofRotation: index, in: schedule)
        func subject(_ participants: [String]) -> String {
            participants.map { Quote.quote($0) }.joined(separator: ", ")
                + (participants.count == 1 ? " is" : " are")
        }
        guard let problem = outlook.problem(of: index) else { return }
        // Somebody else is on call, so no page is lost, and time alone must not fail `--strict`.
        let isReplaced: Bool = outlook.isReplaced(index)
        let severity: ReviewFinding.Severity = isReplaced || outlook.workedAtFirst(index) ? .note : .warning
        switch problem {
        case .startsTooLate:
            add(
                .warning, "shift-unreachable", at: path.key("start"),
                "this rotation never applies: its time intervals are active only before its start",
                suggestion: "Set start to the beginning of its first shift.")
        case .omits where isReplaced: break
        case .omits(let participants):
            add(
                severity, "member-never-on-call", at: path.key("receivers"),
                "\(subject(participants)) never on call in this rotation of \(Quote.quote(schedule.name)): shifts are "
                    + "counted also while the rotation does not apply, and all of theirs fall into such times",
                suggestion:
                    "Change every or the number of participants, and look at the shifts with amtool oncall."
            )
        case .covered where index < schedule.rotations.count - 1:
            add(
                severity, "shift-unreachable", at: path,
                "this rotation never applies: whenever its time intervals are active, so are those of a rotation "
                    + "before it",
                suggestion: "Put it in front of the rotations that it is to replace.")
        case .covered:
            // The earlier rotations cover all times, so this last one is never in effect. That is no mistake,
            // because a schedule must end with an always-active rotation. Report only the participants who
            // get no shift in any other rotation.
            let participants = outlook.ownParticipants(of: index)
            if participants.isEmpty { break }
            add(
                isReplaced || participants.count == 1 ? .note : .warning, "member-never-on-call",
                at: path.key("receivers"),
                "\(subject(participants)) never on call for \(Quote.quote(schedule.name)): the rotations before this "
                    + "one leave no time for it")
        }
    }
}

extension Zone {
    fileprivate var isAlwaysUTC: Bool {
        // January and July of 2026.
        [1_767_225_600, 1_782_864_000].allSatisfy { offset(at: Timestamp(seconds: $0)) == 0 }
    }
}

extension TimeInterval {
    /// Whether the interval names days of some months, or a single month, but no year. Seasons and rules such
    /// as "the fourth Thursday of November" are meant to recur, and do not count.
    fileprivate var isDateWithoutYear: Bool {
        func count(_ ranges: [Range]?) -> Int { (ranges ?? []).reduce(0) { $0 &+ $1.end &- $1.begin &+ 1 } }
        guard years == nil, months != nil else { return false }
        if daysOfMonth == nil { return count(months) == 1 }
        return allowedWeekdays.count != 1 || count(daysOfMonth) != 7
    }
}

internal import AMCore
internal import AMText

extension ConfigReview {
    /// Finds shifts that do not mean what they seem to: by their members, their order or their intervals.
    mutating func reviewShifts() {
        var zoneless = Set<ConfigPath>()
        var yearless = Set<String>()
        for receiver in written.document.receivers {
            guard let shifts = receiver.shifts else { continue }
            let outlook = RotationOutlook(settings.asRotation(receiver.name), in: options.year)
            for (index, shift) in shifts.enumerated() {
                reviewTurns(ofShift: index, outlook)
                // Later ones are reported as unreachable.
                if shift.activeTimeIntervals.isEmpty { break }
                // A shift with one member needs no location, and is meant in that of the others.
                let place =
                    shift.place ?? (shift.receivers.count > 1 ? nil : shifts.compactMap(\.place).first)
                for (interval, path) in intervals(of: shift) {
                    if let zone = place?.zone, !zone.isAlwaysUTC {
                        reviewZone(of: interval, at: path, meant: zone, reported: &zoneless)
                    }
                    guard let element = interval.elements.firstIndex(where: \.isDateWithoutYear),
                        yearless.insert(interval.name).inserted
                    else { continue }
                    add(
                        shift.receivers.count > 1 ? .note : .warning, "shift-interval-without-year",
                        at: path.index(element),
                        "time interval \(Quote.quote(interval.name)) has dates but no years, so its shift in "
                            + "\(Quote.quote(receiver.name)) returns every year",
                        suggestion: "Add years. If it is meant to return, name a range of years.")
                }
            }
        }
    }

    func path(ofShift index: Int, in rotation: Rotation) -> ConfigPath {
        let place = written.document.receivers.firstIndex { $0.name == rotation.name } ?? 0
        return ConfigPath().key("receivers").index(place).key("on_call").index(index)
    }

    /// The intervals that a shift names, with the paths of their lists of elements.
    private func intervals(of shift: ShiftSettings) -> [(NamedTimeInterval, ConfigPath)] {
        namedIntervals.flatMap { key, list in
            list.indices.filter { shift.activeTimeIntervals.contains(list[$0].name) }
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
                + "UTC, although its shift is in \(zone.name)",
            suggestion:
                "Add location: \(zone.name) to each of its entries, or location: UTC if that is meant.")
    }

    private mutating func reviewTurns(ofShift index: Int, _ outlook: RotationOutlook) {
        let rotation = outlook.rotation
        let path = path(ofShift: index, in: rotation)
        func subject(_ members: [String]) -> String {
            members.map { Quote.quote($0) }.joined(separator: ", ") + (members.count == 1 ? " is" : " are")
        }
        switch outlook.fate(of: index) {
        case nil: break
        case .omits(let members)?:
            add(
                .warning, "member-never-on-call", at: path.key("receivers"),
                "\(subject(members)) never on call in this shift of \(Quote.quote(rotation.name)): turns are "
                    + "counted also while the shift does not count, and all of theirs fall into such times",
                suggestion: "Change every or the number of members, and look at the turns with amtool oncall."
            )
        case .covered? where index < rotation.shifts.count - 1:
            add(
                .warning, "shift-unreachable", at: path,
                "this shift never counts: whenever its time intervals are active, so are those of a shift "
                    + "before it",
                suggestion: "Put it in front of the shifts that it is to replace.")
        case .covered?:
            // The last shift is required even if the others leave no gap.
            let members = outlook.ownMembers(of: index)
            if members.isEmpty { break }
            add(
                members.count == 1 ? .note : .warning, "member-never-on-call", at: path.key("receivers"),
                "\(subject(members)) never on call for \(Quote.quote(rotation.name)): the shifts before this "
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
    /// Whether it names days of some months, or one month, and no year. A season and a rule such as "the
    /// fourth Thursday of November" are meant to return.
    fileprivate var isDateWithoutYear: Bool {
        func count(_ ranges: [Range]?) -> Int { (ranges ?? []).reduce(0) { $0 &+ $1.end &- $1.begin &+ 1 } }
        guard years == nil, months != nil else { return false }
        if daysOfMonth == nil { return count(months) == 1 }
        return count(weekdays) != 1 || count(daysOfMonth) != 7
    }
}

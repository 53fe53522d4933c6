internal import AMModel
internal import AMText

/// An entry of a receiver's `on_call` as it is written.
struct RotationSettings: Sendable {
    var receivers: [String] = []
    var start: LocalTime?
    var every: GoDuration?
    /// The time zone, stored as an interval that has only a location.
    var zoneInterval: TimeInterval?
    var activeTimeIntervals: [String] = []

    /// When daylight saving time begins, the clock skips an hour. If shifts were shorter than an hour, a
    /// later shift could then begin before an earlier one.
    private static let minShiftLength = GoDuration.hours(1)

    static let section = Section(
        "config.Rotation", zero: RotationSettings(),
        fields: [
            Field("receivers", \.receivers, .list(.string)),
            Field("start", \.start, .localTime),
            Field("every", \.every, .optional(.duration)),
            Field("location", \.zoneInterval, .location),
            Field("active_time_intervals", \.activeTimeIntervals, .list(.string)),
        ])

    /// - Parameter isOnCall: For each receiver of the file, whether it has rotations.
    fileprivate func check(isOnCall: [ByteKey: Bool], intervals: Set<String>, isLast: Bool)
        throws(ConfigError)
    {
        if receivers.isEmpty { throw ConfigError("missing receivers in rotation") }
        for (index, name) in receivers.enumerated() where isOnCall[ByteKey(name)] != false {
            let problem = isOnCall[ByteKey(name)] == nil ? "undefined" : "on-call"
            throw ConfigError(
                "\(problem) receiver \(Quote.quote(name)) used in rotation",
                at: ConfigPath().key("receivers").index(index))
        }
        if receivers.count > 1, start == nil {
            throw ConfigError("missing start in rotation with several receivers")
        }
        if let every,
            every < Self.minShiftLength || every.nanoseconds % GoDuration.minutes(1).nanoseconds != 0
        {
            throw ConfigError(
                "every must be whole minutes and at least 1h, such as 12h, 1d or 2w",
                at: ConfigPath().key("every"))
        }
        let path = ConfigPath().key("active_time_intervals")
        for (index, name) in activeTimeIntervals.enumerated() where !intervals.contains(name) {
            throw ConfigError(
                "undefined time interval \(Quote.quote(name)) used in rotation", at: path.index(index))
        }
        if isLast, !activeTimeIntervals.isEmpty {
            throw ConfigError(
                "the last rotation must not have active_time_intervals: nobody would be on call outside them. "
                    + "For working hours, set them on the route",
                at: path)
        }
    }

    fileprivate func rotation(_ intervals: [NamedTimeInterval]) -> Rotation {
        var rotation = Rotation(participants: receivers)
        if let start { rotation.start = start }
        if let every {
            let (days, seconds) = Int(every.inSeconds.rounded())
                .quotientAndRemainder(dividingBy: LocalTime.secondsPerDay)
            (rotation.days, rotation.seconds) = (days, seconds)
        }
        if let zone = zoneInterval?.zone { rotation.zone = zone }
        if !activeTimeIntervals.isEmpty {
            rotation.intervals = intervals.filter { activeTimeIntervals.contains($0.name) }.flatMap(
                \.elements)
        }
        return rotation
    }
}

extension FieldType where Value == LocalTime? {
    fileprivate static let localTime = FieldType.text(
        zero: nil, isEmpty: { $0 == nil }, print: { .text($0?.text ?? "") }
    ) { (text, value, _) throws(ConfigError) in
        guard let time = LocalTime(text, layouts: LocalTime.layouts) else {
            let advice = Timestamp(rfc3339: text) == nil ? "" : ": the time zone goes into location"
            throw ConfigError(
                "start \(Quote.quote(text)) is not a time of the form YYYY-MM-DD HH:MM\(advice)")
        }
        value = time
    }
}

extension EscalationStep {
    /// An entry of the `escalate` of a route or a receiver.
    static let section = Section(
        "config.EscalationStep", zero: EscalationStep(receiver: "", after: .zero),
        fields: [
            Field("receiver", \.receiver, .string), Field("after", \.after, .duration),
            Field("if", \.condition, conditionType),
        ])

    private static let conditionType = FieldType<Condition>.text(
        zero: .unacknowledged, isEmpty: { $0 == .unacknowledged }, print: { .text($0.rawValue) }
    ) { (text, value, _) throws(ConfigError) in
        guard let condition = Condition(rawValue: text) else {
            throw ConfigError("if must be unacknowledged or failed, not \(Quote.quote(text))")
        }
        value = condition
    }

    fileprivate func check(_ receivers: [ByteKey: Bool], own: String) throws(ConfigError) {
        if receiver.isEmpty { throw ConfigError("missing receiver in escalation step") }
        let (name, path) = (Quote.quote(receiver), ConfigPath().key("receiver"))
        if receivers[ByteKey(receiver)] == nil {
            throw ConfigError("undefined receiver \(name) used in escalation step", at: path)
        }
        if receiver.sameBytes(as: own) {
            throw ConfigError("escalation step names the route's own receiver \(name)", at: path)
        }
        if after <= .zero { throw ConfigError("escalation step needs after, greater than zero") }
    }
}

extension DocumentSettings {
    /// Checks the rotations of all receivers and the escalation steps of all receivers and routes.
    func checkOnCall(intervals: Set<String>) throws(ConfigError) {
        let isOnCall = Dictionary(receivers.map { (ByteKey($0.name), $0.rotations != nil) }) { first, _ in
            first
        }
        for (receiverIndex, receiver) in receivers.enumerated() {
            for (index, step) in receiver.escalation.enumerated() {
                let path = ConfigPath().key("receivers").index(receiverIndex).key("escalate").index(index)
                try Self.within(path) { () throws(ConfigError) in try step.check(isOnCall, own: receiver.name)
                }
            }
            try Self.within(ConfigPath().key("receivers").index(receiverIndex).key("announce")) {
                () throws(ConfigError) in try receiver.checkAnnounce(isOnCall)
            }
            try Self.within(ConfigPath().key("receivers").index(receiverIndex).key("remind_before")) {
                () throws(ConfigError) in try receiver.checkReminder()
            }
            if receiver.notifiesChanges, receiver.rotations == nil {
                throw ConfigError(
                    "notify_changes needs a receiver with on_call",
                    at: ConfigPath().key("receivers").index(receiverIndex).key("notify_changes"))
            }
            guard let rotations = receiver.rotations else { continue }
            let path = ConfigPath().key("receivers").index(receiverIndex).key("on_call")
            if !receiver.entries.isEmpty {
                throw ConfigError("a receiver cannot have both on_call and integrations", at: path)
            }
            if rotations.isEmpty { throw ConfigError("on_call needs at least one rotation", at: path) }
            for (index, rotation) in rotations.enumerated() {
                try Self.within(path.index(index)) { () throws(ConfigError) in
                    try rotation.check(
                        isOnCall: isOnCall, intervals: intervals, isLast: index == rotations.count - 1)
                }
            }
        }
        try Self.within(ConfigPath().key("route")) { () throws(ConfigError) in
            try route?.checkSteps(isOnCall, inherited: "")
        }
    }

    /// The on-call receivers for the engine.
    func schedules(_ intervals: [NamedTimeInterval]) -> [Schedule] {
        receivers.compactMap { receiver in
            guard let rotations = receiver.rotations else { return nil }
            var schedule = Schedule(name: receiver.name, rotations: rotations.map { $0.rotation(intervals) })
            schedule.announce = receiver.announce
            schedule.remindBefore = receiver.remindBefore
            schedule.notifiesChanges = receiver.notifiesChanges
            return schedule
        }
    }
}

extension ReceiverSettings {
    fileprivate func checkReminder() throws(ConfigError) {
        guard let remindBefore else { return }
        if rotations == nil { throw ConfigError("remind_before needs a receiver with on_call") }
        guard remindBefore >= .hours(1), remindBefore <= .hours(14 * 24) else {
            throw ConfigError("remind_before must be between 1h and 14d")
        }
    }

    fileprivate func checkAnnounce(_ isOnCall: [ByteKey: Bool]) throws(ConfigError) {
        if rotations == nil, !announce.isEmpty { throw ConfigError("announce needs a receiver with on_call") }
        for (index, name) in announce.enumerated() where isOnCall[ByteKey(name)] != false {
            let problem = isOnCall[ByteKey(name)] == nil ? "undefined" : "on-call"
            throw ConfigError(
                "\(problem) receiver \(Quote.quote(name)) used in announce", at: ConfigPath().index(index))
        }
    }
}

extension RouteSettings {
    fileprivate func checkSteps(_ receivers: [ByteKey: Bool], inherited: String) throws(ConfigError) {
        let own = receiver.isEmpty ? inherited : receiver
        for (index, step) in (escalation ?? []).enumerated() {
            try DocumentSettings.within(ConfigPath().key("escalate").index(index)) { () throws(ConfigError) in
                try step.check(receivers, own: own)
            }
        }
        try eachChild { (child) throws(ConfigError) in try child?.checkSteps(receivers, inherited: own) }
    }
}

internal import AMCore
internal import AMText

/// An entry of a receiver's `on_call` as it is written.
struct ShiftSettings: Sendable {
    var receivers: [String] = []
    var start: LocalTime?
    var every: GoDuration?
    /// An element that has nothing but a location.
    var place: TimeInterval?
    var activeTimeIntervals: [String] = []

    /// A change of the clocks skips an hour, and must not change the order of the turns.
    private static let shortestTurn = GoDuration.hours(1)

    static let section = Section(
        "config.Shift", zero: ShiftSettings(),
        fields: [
            Field("receivers", \.receivers, .list(.string)),
            Field("start", \.start, .localTime),
            Field("every", \.every, .optional(.duration)),
            Field("location", \.place, .location),
            Field("active_time_intervals", \.activeTimeIntervals, .list(.string)),
        ])

    /// - Parameter isOnCall: for each receiver of the file, whether it has shifts.
    fileprivate func check(isOnCall: [[UInt8]: Bool], intervals: Set<String>, isLast: Bool)
        throws(ConfigError)
    {
        if receivers.isEmpty { throw ConfigError("missing receivers in shift") }
        for (index, name) in receivers.enumerated() where isOnCall[Array(name.utf8)] != false {
            let problem = isOnCall[Array(name.utf8)] == nil ? "undefined" : "on-call"
            throw ConfigError(
                "\(problem) receiver \(Quote.quote(name)) used in shift",
                at: ConfigPath().key("receivers").index(index))
        }
        if receivers.count > 1, start == nil {
            throw ConfigError("missing start in shift with several receivers")
        }
        if let every, every < Self.shortestTurn || every.nanoseconds % GoDuration.minutes(1).nanoseconds != 0
        {
            throw ConfigError(
                "every must be whole minutes and at least 1h, such as 12h, 1d or 2w",
                at: ConfigPath().key("every"))
        }
        let path = ConfigPath().key("active_time_intervals")
        for (index, name) in activeTimeIntervals.enumerated() where !intervals.contains(name) {
            throw ConfigError(
                "undefined time interval \(Quote.quote(name)) used in shift", at: path.index(index))
        }
        if isLast, !activeTimeIntervals.isEmpty {
            throw ConfigError(
                "the last shift must not have active_time_intervals: nobody would be on call outside them",
                at: path)
        }
    }

    fileprivate func shift(_ intervals: [NamedTimeInterval]) -> Rotation.Shift {
        var shift = Rotation.Shift(members: receivers)
        if let start { shift.start = start }
        if let every {
            let (days, seconds) = Int(every.inSeconds.rounded())
                .quotientAndRemainder(dividingBy: LocalTime.secondsPerDay)
            (shift.days, shift.seconds) = (days, seconds)
        }
        if let zone = place?.zone { shift.zone = zone }
        if !activeTimeIntervals.isEmpty {
            shift.intervals = intervals.filter { activeTimeIntervals.contains($0.name) }.flatMap(\.elements)
        }
        return shift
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

    fileprivate func check(_ receivers: [[UInt8]: Bool], own: String) throws(ConfigError) {
        if receiver.isEmpty { throw ConfigError("missing receiver in escalation step") }
        let (name, path) = (Quote.quote(receiver), ConfigPath().key("receiver"))
        if receivers[Array(receiver.utf8)] == nil {
            throw ConfigError("undefined receiver \(name) used in escalation step", at: path)
        }
        if receiver.sameBytes(as: own) {
            throw ConfigError("escalation step names the route's own receiver \(name)", at: path)
        }
        if after <= .zero { throw ConfigError("escalation step needs after, greater than zero") }
    }
}

extension DocumentSettings {
    /// Checks the shifts of all receivers and the escalation steps of all receivers and routes.
    func checkOnCall(intervals: Set<String>) throws(ConfigError) {
        let isOnCall = Dictionary(receivers.map { (Array($0.name.utf8), $0.shifts != nil) }) { first, _ in
            first
        }
        for (place, receiver) in receivers.enumerated() {
            for (index, step) in receiver.escalation.enumerated() {
                let path = ConfigPath().key("receivers").index(place).key("escalate").index(index)
                try Self.within(path) { () throws(ConfigError) in try step.check(isOnCall, own: receiver.name)
                }
            }
            try Self.within(ConfigPath().key("receivers").index(place).key("announce")) {
                () throws(ConfigError) in try receiver.checkAnnounce(isOnCall)
            }
            guard let shifts = receiver.shifts else { continue }
            let path = ConfigPath().key("receivers").index(place).key("on_call")
            if receiver.entries.contains(where: { !$0.isEmpty }) {
                throw ConfigError("a receiver cannot have both on_call and integrations", at: path)
            }
            if shifts.isEmpty { throw ConfigError("on_call needs at least one shift", at: path) }
            for (index, shift) in shifts.enumerated() {
                try Self.within(path.index(index)) { () throws(ConfigError) in
                    try shift.check(
                        isOnCall: isOnCall, intervals: intervals, isLast: index == shifts.count - 1)
                }
            }
        }
        try Self.within(ConfigPath().key("route")) { () throws(ConfigError) in
            try route?.checkSteps(isOnCall, inherited: "")
        }
    }

    /// The on-call receivers for the engine.
    func rotations(_ intervals: [NamedTimeInterval]) -> [Rotation] {
        receivers.compactMap { receiver in
            guard let shifts = receiver.shifts else { return nil }
            var rotation = Rotation(name: receiver.name, shifts: shifts.map { $0.shift(intervals) })
            rotation.announce = receiver.announce
            return rotation
        }
    }
}

extension ReceiverSettings {
    fileprivate func checkAnnounce(_ isOnCall: [[UInt8]: Bool]) throws(ConfigError) {
        if shifts == nil, !announce.isEmpty { throw ConfigError("announce needs a receiver with on_call") }
        for (index, name) in announce.enumerated() where isOnCall[Array(name.utf8)] != false {
            let problem = isOnCall[Array(name.utf8)] == nil ? "undefined" : "on-call"
            throw ConfigError(
                "\(problem) receiver \(Quote.quote(name)) used in announce", at: ConfigPath().index(index))
        }
    }
}

extension RouteSettings {
    fileprivate func checkSteps(_ receivers: [[UInt8]: Bool], inherited: String) throws(ConfigError) {
        let own = receiver.isEmpty ? inherited : receiver
        for (index, step) in (escalation ?? []).enumerated() {
            try DocumentSettings.within(ConfigPath().key("escalate").index(index)) { () throws(ConfigError) in
                try step.check(receivers, own: own)
            }
        }
        try eachChild { (child) throws(ConfigError) in try child?.checkSteps(receivers, inherited: own) }
    }
}

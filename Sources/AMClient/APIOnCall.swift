package import AMText

/// Who is on call for an on-call receiver. Only AMServer provides it.
public struct APIOnCall: Sendable, Hashable {
    /// A period in which one participant is on call.
    public struct Shift: Sendable, Hashable {
        /// The name of the participant's receiver. Empty for a past period of which the server has no record.
        public var member: String
        /// When the shift starts, or nil if it starts more than 90 days before the requested range.
        public var startsAt: APITime?
        /// When the shift ends, or nil if it ends more than 90 days after the requested range.
        public var endsAt: APITime?
        /// The override that assigns the shift, or nil if the configuration assigns it.
        public var override: Override?

        package init(member: String, startsAt: APITime?, endsAt: APITime?) {
            self.member = member
            self.startsAt = startsAt
            self.endsAt = endsAt
        }
    }

    /// The name of the on-call receiver.
    public var receiver: String
    /// In order, without gaps.
    public var shifts: [Shift]
    /// The participants who may take over a shift, in configuration order.
    public var members: [String]
    /// The conflicts in the 90 days from the start of the range, or from now if that is later.
    public var conflicts: [Conflict] = []

    package init(receiver: String, shifts: [Shift], members: [String]) {
        self.receiver = receiver
        self.shifts = shifts
        self.members = members
    }

    init(_ members: ResponseMembers) throws(ClientError) {
        receiver = try members.text("receiver")
        self.members = try members.texts("members")
        conflicts = try members.objects("conflicts").map(Conflict.init)
        shifts = try members.objects("shifts").map { (shift) throws(ClientError) in
            var read = Shift(
                member: try shift.text("member"),
                startsAt: shift.has("startsAt") ? try shift.time("startsAt") : nil,
                endsAt: shift.has("endsAt") ? try shift.time("endsAt") : nil)
            if shift.has("override") { read.override = try Override(try shift.object("override")) }
            return read
        }
    }

    /// In the server's JSON format.
    package var json: JSONObject {
        var out = JSONObject()
        out.text("receiver", receiver)
        out.objects(
            "shifts",
            shifts.map { shift in
                var out = JSONObject()
                out.text("member", shift.member)
                out.value("startsAt", shift.startsAt.map { .string($0.description) } ?? .null)
                out.value("endsAt", shift.endsAt.map { .string($0.description) } ?? .null)
                if let details = shift.override { out.object("override", details.json) }
                if shift.member.isEmpty { out.bool("unknown", true) }
                return out
            })
        out.texts("members", members)
        if !conflicts.isEmpty { out.objects("conflicts", conflicts.map(\.json)) }
        return out
    }
}

/// The running escalation of a group.
public struct APIEscalation: Sendable, Hashable {
    /// A step that is still to come.
    public struct Step: Sendable, Hashable {
        /// The receiver that the step names.
        public var receiver: String
        /// The participant who is on call at that time, or empty if the receiver is not a schedule.
        public var member: String
        /// When it is due.
        public var at: APITime
        /// `unacknowledged` or `failed`.
        public var condition: String
        /// Set if the step notifies only one integration, which is delayed by its `after` setting. It names
        /// that integration, such as `webhook[1]`. Empty if the step notifies the whole receiver.
        public var integration = ""
        /// `call` or `text message`, if the integration is one of these; otherwise empty.
        public var medium = ""
    }

    /// The time from which the delays of the steps are measured.
    public var since: APITime
    /// In the order in which they are due.
    public var next: [Step]
    /// The receivers of the steps that have been taken. For a schedule, this is the participant on call.
    public var taken: [String]

    init(_ members: ResponseMembers) throws(ClientError) {
        since = try members.time("since")
        taken = try members.texts("taken")
        next = try members.objects("next").map { (step) throws(ClientError) in
            Step(
                receiver: try step.text("receiver"), member: try step.text("member"), at: try step.time("at"),
                condition: try step.text("if"), integration: try step.text("integration"),
                medium: try step.text("medium"))
        }
    }

    var json: JSONObject {
        var out = JSONObject()
        out.text("since", since.description)
        out.objects(
            "next",
            next.map { step in
                var out = JSONObject()
                out.text("receiver", step.receiver)
                out.textIfAny("member", step.member)
                out.textIfAny("integration", step.integration)
                out.textIfAny("medium", step.medium)
                out.text("at", step.at.description)
                out.text("if", step.condition)
                return out
            })
        if !taken.isEmpty { out.texts("taken", taken) }
        return out
    }
}

extension AlertmanagerClient {
    /// Returns the shifts of all schedules that overlap a range of at most 90 days. `start` defaults to now,
    /// and `end` to `start`. Other Alertmanagers reject the request.
    public func onCall(from start: APITime? = nil, to end: APITime? = nil) async throws(ClientError)
        -> [APIOnCall]
    {
        let parameters = [("start", start), ("end", end)].compactMap { name, time in
            time.map { (name, $0.description) }
        }
        return try ResponseMembers.list(try await sendJSON(.onCall, parameters: parameters)).map(
            APIOnCall.init)
    }
}

package import AMText

/// The caller's shifts over all schedules.
public struct APIOwnShifts: Sendable, Hashable {
    public struct Shift: Sendable, Hashable {
        /// The schedule.
        public var receiver: String
        /// Nil if the shift began more than 90 days ago.
        public var startsAt: APITime?
        /// Nil if no later handover was found.
        public var endsAt: APITime?
        /// Whether the caller is on call now.
        public var isCurrent: Bool

        package init(receiver: String, startsAt: APITime?, endsAt: APITime?, isCurrent: Bool) {
            (self.receiver, self.startsAt, self.endsAt, self.isCurrent) = (
                receiver, startsAt, endsAt, isCurrent
            )
        }
    }

    /// The name of the user or the token. Without authentication, it is the name given in the request.
    public var user: String
    /// The receiver that stands for the caller in schedules, or empty if the caller has none.
    public var member: String
    /// The current shifts and the shifts of the next 90 days, sorted by start time.
    public var shifts: [Shift]
    /// The signed URL of a calendar with these shifts, or empty without `--web.ack-key-file`.
    public var calendarURL: String
    /// When the caller is on call during their own absence, within the next 90 days.
    public var conflicts: [APIOnCall.Conflict] = []

    package init(user: String, member: String, shifts: [Shift], calendarURL: String) {
        (self.user, self.member, self.shifts, self.calendarURL) = (user, member, shifts, calendarURL)
    }

    /// In the server's JSON format.
    package var json: JSONObject {
        var out = JSONObject()
        out.text("user", user)
        out.text("member", member)
        out.objects(
            "shifts",
            shifts.map { shift in
                var out = JSONObject()
                out.text("receiver", shift.receiver)
                out.textIfAny("startsAt", shift.startsAt?.description ?? "")
                out.textIfAny("endsAt", shift.endsAt?.description ?? "")
                out.bool("current", shift.isCurrent)
                return out
            })
        if !conflicts.isEmpty { out.objects("conflicts", conflicts.map(\.json)) }
        out.textIfAny("calendarURL", calendarURL)
        return out
    }
}

/// The result of a swap.
public struct APISwap: Sendable, Hashable {
    /// A time in which one member is on call for a schedule.
    public struct Shift: Sendable, Hashable {
        public var receiver: String
        public var member: String
        public var startsAt: APITime
        public var endsAt: APITime

        public init(receiver: String, member: String, startsAt: APITime, endsAt: APITime) {
            (self.receiver, self.member, self.startsAt, self.endsAt) = (receiver, member, startsAt, endsAt)
        }

        init(_ members: ResponseMembers) throws(ClientError) {
            self.init(
                receiver: try members.text("receiver"), member: try members.text("member"),
                startsAt: try members.time("startsAt"), endsAt: try members.time("endsAt"))
        }

        var json: JSONObject {
            JSONObject(sorting: [
                ("receiver", receiver), ("member", member), ("startsAt", startsAt.description),
                ("endsAt", endsAt.description),
            ])
        }
    }

    /// Expiring the silence with this ID undoes the swap. Empty after a dry run.
    public var id: String
    /// The shifts, each with its new participant. Parts that are already in the past are cut off.
    public var shifts: [Shift]
    /// Warnings as whole sentences, for example that one person is now both on call and their own backup.
    public var warnings: [String]

    package var json: JSONObject {
        var out = JSONObject()
        if !id.isEmpty { out.text("id", id) }
        out.objects("shifts", shifts.map(\.json))
        out.texts("warnings", warnings)
        return out
    }
}

extension Operation {
    fileprivate static let ownShifts = Operation(
        method: "GET", path: "/api/amserver/v1/oncall/me", name: "getOwnShifts", documented: [400],
        isOwn: true)
    fileprivate static let swap = Operation(
        method: "POST", path: "/api/amserver/v1/oncall/swap", name: "swapShifts", documented: [400],
        isOwn: true)
}

extension AlertmanagerClient {
    /// Returns the caller's shifts.
    /// - Parameter createdBy: The caller's name. It is used without authentication, or if the caller's token
    ///   has no receiver.
    public func ownShifts(createdBy: String? = nil) async throws(ClientError) -> APIOwnShifts {
        let response = try ResponseMembers(
            try await sendJSON(.ownShifts, parameters: createdBy.map { [("createdBy", $0)] } ?? []), path: ""
        )
        let shifts = try response.objects("shifts").map { (shift) throws(ClientError) in
            APIOwnShifts.Shift(
                receiver: try shift.text("receiver"),
                startsAt: shift.has("startsAt") ? try shift.time("startsAt") : nil,
                endsAt: shift.has("endsAt") ? try shift.time("endsAt") : nil,
                isCurrent: try shift.bool("current", absent: false))
        }
        var own = APIOwnShifts(
            user: try response.text("user"), member: try response.text("member"), shifts: shifts,
            calendarURL: try response.text("calendarURL"))
        own.conflicts = try response.objects("conflicts").map(APIOnCall.Conflict.init)
        return own
    }

    /// Lets two members exchange all shifts that they have in the given times. The server responds with 409 if
    /// one has none.
    /// - Parameter isDryRun: Whether to return the result without changing anything.
    public func swap(
        _ first: APISwap.Shift, with second: APISwap.Shift, createdBy: String, comment: String = "",
        isDryRun: Bool = false
    )
        async throws(ClientError) -> APISwap
    {
        var request = JSONObject()
        request.objects("shifts", [first.json, second.json])
        request.text("createdBy", createdBy)
        request.text("comment", comment)
        request.bool("dryRun", isDryRun)
        let response = try ResponseMembers(try await sendJSON(.swap, body: request.body()), path: "")
        let shifts = try response.objects("shifts").map(APISwap.Shift.init)
        return APISwap(id: try response.text("id"), shifts: shifts, warnings: try response.texts("warnings"))
    }
}

internal import AMCore
internal import AMMessages
internal import AMText

/// GET /api/amserver/v1/oncall/me: the receiver that represents the caller in schedules, with its shifts and
/// its calendar URL.
enum OwnShiftsEndpoint {
    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let (caller, given, base) = (call.caller, try call.query.givenName(), call.options.ackBaseURL)
        return .read { context in
            let (settings, now) = (context.view.settings, context.now.wall)
            let member = settings.receiver(ofAuthor: caller.author(naming: given))
            var out = JSONObject()
            out.text("user", caller.token ?? caller.name ?? given ?? "")
            out.text("member", member ?? "")
            out.objects(
                "shifts",
                (member.map { settings.shifts(of: $0, at: now) } ?? []).map {
                    object($0.period, of: $0.schedule, at: now)
                })
            let own = settings.schedules.filter { $0.participantsAndStandIns.contains(member ?? "") }
            out.conflicts(
                own.flatMap { $0.absenceConflicts(from: now) }.filter { $0.shift.participant == member })
            let filter = ShiftFilter(receiver: "", participant: member ?? "")
            if member != nil, let keys = settings.ackKeys, filter.unknownName(in: settings) == nil {
                out.text("calendarURL", CalendarEndpoint.url(of: filter, base: base, keys))
            }
            return Responses.json(200, out.body())
        }
    }

    private static func object(_ period: Schedule.Period, of schedule: String, at now: Timestamp)
        -> JSONObject
    {
        var out = JSONObject()
        out.text("receiver", schedule)
        out.time("startsAt", period.startsAt)
        out.time("endsAt", period.endsAt)
        out.bool("current", period.startsAt ?? now <= now)
        return out
    }
}

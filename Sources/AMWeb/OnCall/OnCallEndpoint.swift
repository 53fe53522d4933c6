internal import AMCore
internal import AMMessages
internal import AMText

/// GET /api/amserver/v1/oncall: who is on call for each schedule, now or in a range of time.
enum OnCallEndpoint {
    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let (start, end) = (try call.query.time("start"), try call.query.time("end"))
        let filter = ShiftFilter(call.query)
        let format = try call.query.value("format", "json or ics") {
            ["json", "ics"].contains($0) ? $0 : nil
        }
        if format == "ics" {
            guard start == nil, end == nil else {
                throw APIError(text: "format=ics has the next 90 days, and takes neither start nor end")
            }
            return CalendarEndpoint.calendar(filter)
        }
        let (history, permission) = (call.app.storage.history, call.caller.silences)
        return .read { context in
            let first = start ?? context.now.wall
            let last = end ?? first
            if let text = Schedule.rangeError(from: first, to: last) { return Responses.problem(400, text) }
            let past = RecordedShifts(in: first...last, history, at: context.now.wall)
            return response(filter, first...last, past, permission, context)
        }
    }

    /// - Parameter past: The recorded shifts, or nil if the range does not begin in the past.
    private static func response(
        _ filter: ShiftFilter, _ range: ClosedRange<Timestamp>, _ past: RecordedShifts?,
        _ permission: SilencePermission, _ context: ResponseContext
    ) -> HTTPResponse {
        let settings = context.view.settings
        if let text = filter.unknownName(in: settings), past?.has(filter) != true {
            return Responses.problem(404, text)
        }
        let (participants, standIns) = (settings.participantsWhoMayStandIn, permission.standIns(settings))
        let former = past?.receivers.filter { settings.schedule(named: $0) == nil } ?? []
        var (body, hasGap) = (Array("[".utf8), false)
        for (i, name) in (settings.schedules.map(\.name) + former).enumerated() where filter.includes(name) {
            let schedule = i < participants.count ? settings.schedules[i] : nil
            let sheet =
                past.map { ShiftSheet(schedule, $0[name], in: range, at: context.now.wall) }
                ?? schedule.map { ShiftSheet($0, in: range) }
            guard let rows = sheet?.rows, schedule != nil || rows.contains(where: { $0.participant != nil })
            else {
                continue
            }
            hasGap = hasGap || rows.contains { $0.participant == nil }
            if body.count > 1 { body.append(UInt8(ascii: ",")) }
            var out = JSONObject()
            out.text("receiver", name)
            out.objects("shifts", rows.filter { filter.includes(participant: $0.participant) }.map(object))
            out.texts("members", schedule == nil ? [] : participants[i])
            if let standIns, schedule != nil { out.texts("standIns", standIns[i]) }
            if let schedule, context.now.wall <= range.upperBound {
                let conflicts = schedule.absenceConflicts(from: max(range.lowerBound, context.now.wall))
                out.conflicts(conflicts.filter { filter.includes(participant: $0.shift.participant) })
            }
            out.append(to: &body)
        }
        let response = Responses.json(200, body + "]\n".utf8)
        guard hasGap, let past else { return response }
        return Responses.warning(
            "Who was on call is not known for all of this time: \(past.gapCause).", beside: response)
    }

    private static func object(_ row: ShiftSheet.Row) -> JSONObject {
        var out = JSONObject()
        out.text("member", row.participant ?? "")
        for (key, time) in [("startsAt", row.startsAt), ("endsAt", row.endsAt)] {
            if let time { out.text(key, time.apiText()) } else { out.null(key) }
        }
        if let cover = row.cover { out.object("override", JSONObject(cover)) }
        out.boolIfTrue("unknown", row.participant == nil)
        return out
    }
}

extension JSONObject {
    /// Adds the key `conflicts`, unless there are none.
    mutating func conflicts(_ all: [AbsenceConflict]) {
        guard !all.isEmpty else { return }
        objects(
            "conflicts",
            all.map { conflict in
                var out = JSONObject(conflict.shift)
                out.text("absenceID", conflict.absenceID)
                return out
            })
    }

    init(_ shift: ShiftSwap.Shift) {
        self.init()
        text("receiver", shift.schedule)
        text("member", shift.participant)
        time("startsAt", shift.startsAt)
        time("endsAt", shift.endsAt)
    }

    init(_ cover: ShiftRecord.Cover) {
        self.init()
        text("id", cover.id)
        text("replaces", cover.replaces)
        text("createdBy", cover.createdBy)
        text("comment", cover.comment)
    }
}

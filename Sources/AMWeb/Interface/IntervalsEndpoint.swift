internal import AMCore
internal import AMMessages
internal import AMText

/// GET /api/amserver/v1/intervals: the time intervals, each with a calendar of a week.
enum IntervalsEndpoint {
    /// The length of the calendar: seven days and one hour. The week in which daylight saving time ends is an
    /// hour longer than other weeks.
    private static let week = GoDuration.hours(7 * 24 + 1)

    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let from = try call.query.time("from")
        return .read { context in
            let now = context.now.wall
            let start = from ?? now
            let muted = routeIDs(by: \.muteTimeIntervals, context.view)
            let activated = routeIDs(by: \.activeTimeIntervals, context.view)
            return ObjectList(context.view.settings.timeIntervals) { interval in
                let location = interval.elements.first?.location ?? ""
                var out = JSONObject()
                out.text("name", interval.name)
                out.bool("active", interval.contains(now))
                out.time("nextChange", interval.nextChange(after: now))
                out.text("location", location.isEmpty ? "UTC" : location)
                out.integers("mutes", muted[interval.name] ?? [])
                out.integers("activates", activated[interval.name] ?? [])
                out.objects("definition", interval.elements.map(definition))
                out.objects("calendar", interval.activePeriods(in: start..<start + week).map(period))
                return out
            }.response
        }
    }

    /// The routes that name each time interval.
    private static func routeIDs(by names: (Route) -> [String], _ view: AlertmanagerView) -> [String: [Int]] {
        var ids: [String: [Int]] = [:]
        for (id, entry) in view.routes.entries.enumerated() {
            for name in names(entry.route) { ids[name, default: []].append(id) }
        }
        return ids
    }

    private static func definition(_ element: TimeInterval) -> JSONObject {
        var out = JSONObject()
        func add(_ key: String, _ ranges: [TimeInterval.Range]?, _ text: (TimeInterval.Range) -> String) {
            if let ranges { out.texts(key, ranges.map(text)) }
        }
        add("times", element.times) {
            TimeInterval.clockText($0.begin) + "-" + TimeInterval.clockText($0.end)
        }
        add("weekdays", element.weekdays, TimeInterval.weekdayText)
        add("daysOfMonth", element.daysOfMonth, TimeInterval.numberText)
        add("months", element.months, TimeInterval.numberText)
        add("years", element.years, TimeInterval.numberText)
        out.textIfAny("location", element.location)
        return out
    }

    private static func period(_ range: Range<Timestamp>) -> JSONObject {
        var out = JSONObject()
        out.time("startsAt", range.lowerBound)
        out.time("endsAt", range.upperBound)
        return out
    }
}

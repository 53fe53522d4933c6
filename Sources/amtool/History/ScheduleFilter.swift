import AMClient
import AMCore
import AMText

/// Selects the notifications for a `--receiver` that matches the name of a schedule.
///
/// A record names only the person who was notified. It belongs to a schedule if that person held its shift at
/// the time, and the group's route leads to the schedule. Primary and backup schedules usually have the same
/// participants, so the name alone would show each the pages of the other.
struct ScheduleFilter {
    struct Shift {
        let schedule: String
        let participant: String
        let start: Timestamp
        let end: Timestamp
    }

    private let pattern: Regexp
    private let shifts: [String: [Shift]]
    /// How the group keys of each route begin, and the receivers that the route and its steps name.
    private var routes: [(keyPrefix: String, addressees: [String])] = []

    /// - Parameter shifts: Those of the schedules that match `pattern`.
    init(_ pattern: Regexp, shifts: [Shift], roots: [APIRoute]) throws(RegexpError) {
        self.pattern = pattern
        self.shifts = Dictionary(grouping: shifts, by: \.participant)
        for root in roots { try add(root, below: nil) }
    }

    private mutating func add(_ route: APIRoute, below parent: String?) throws(RegexpError) {
        let key: String = GroupKey.routeKey(parent: parent, matchers: try route.matchers.map(Matcher.init))
        routes.append((key + ":", route.addressees))
        for child in route.children { try add(child, below: key) }
    }

    /// The regular expression for the server, which also matches everybody who held a shift.
    var receivers: String {
        (["(?:\(pattern.pattern))"] + shifts.keys.sorted().map(Regexp.quoteMeta)).joined(separator: "|")
    }

    func selects(_ record: APIHistoryRecord) -> Bool {
        guard case .notification(let sent) = record.content else { return false }
        if pattern.matchesWhole(sent.receiver) { return true }
        let time: Timestamp = record.time.moment
        return shifts[sent.receiver, default: []].contains { shift in
            shift.start <= time && time < shift.end && leads(sent.groupKey, to: shift.schedule)
        }
    }

    /// If a route of the tree has been changed or removed since, nothing says where it led, so the shift alone
    /// decides. Otherwise an edit of its matchers would hide last night's pages.
    private func leads(_ groupKey: String, to schedule: String) -> Bool {
        let own = routes.filter { groupKey.utf8.starts(with: $0.keyPrefix.utf8) }
        return own.isEmpty ? groupKey.hasPrefix("{}/") : own.contains { $0.addressees.contains(schedule) }
    }
}

extension Tool {
    /// Returns nil unless the query's receiver matches a schedule that had a shift in the query's period.
    func scheduleFilter(for query: APIHistoryQuery, _ client: AlertmanagerClient) async throws(ToolError)
        -> ScheduleFilter?
    {
        // The request for the history reports an invalid pattern.
        guard !query.receiver.isEmpty, let pattern = try? Regexp(query.receiver) else { return nil }
        let shifts: [ScheduleFilter.Shift] = try await recordedShifts(during: query, client).filter {
            pattern.matchesWhole($0.schedule)
        }
        if shifts.isEmpty { return nil }
        let roots: [APIRoute] = try await ask { () async throws(ClientError) in try await client.routes() }
        do throws(RegexpError) {
            return try ScheduleFilter(pattern, shifts: shifts, roots: roots)
        } catch {
            throw ToolError(error.text)
        }
    }

    /// A request covers at most `Schedule.horizon`, so a longer period is read backwards, until the records end.
    func recordedShifts(during query: APIHistoryQuery, _ client: AlertmanagerClient)
        async throws(ToolError) -> [ScheduleFilter.Shift]
    {
        // The server's clock may be ahead.
        let latest: Timestamp = system.now() + .hours(1)
        let first: Timestamp = query.start?.moment ?? .zero
        var end: Timestamp = min(query.end?.moment ?? latest, latest)
        var shifts: [ScheduleFilter.Shift] = []
        while first < end {
            let start: Timestamp = max(first, end - Schedule.horizon)
            let schedules: [APIOnCall]
            do throws(ClientError) {
                schedules = try await client.onCall(from: APITime(start), to: APITime(end))
            } catch {
                // Alertmanager has no schedules. The request for the history reports that it has no history.
                if error.isMissingRoute { break }
                throw ToolError(error.description)
            }
            let found: [ScheduleFilter.Shift] = schedules.flatMap { schedule in
                schedule.shifts.filter { !$0.member.isEmpty }.map {
                    ScheduleFilter.Shift(
                        schedule: schedule.receiver, participant: $0.member,
                        start: $0.startsAt?.moment ?? start, end: $0.endsAt?.moment ?? end)
                }
            }
            if found.isEmpty { break }
            shifts += found
            end = start
        }
        return shifts
    }
}

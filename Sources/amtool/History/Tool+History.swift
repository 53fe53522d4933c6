import AMClient
import AMCore
import AMText

/// The flags of `amtool history`.
struct HistoryFlags {
    var since = ""
    var until = ""
    var kinds: [String] = []
    var fingerprint = ""
    var outcome = ""
    var limit = 0
    var showsSummary = false
}

extension ToolCommand {
    static var history: ToolCommand {
        let help = """
            Show who was notified, and what happened to alerts and silences. Needs an AMServer.

                amtool history --since=18:00 severity=critical
                amtool history --outcome=failed
                amtool history DiskFull instance=db1
                amtool history --summary --since=7d

            A time is a duration before now (90m, 7d), the last such local time of day (18:00), a local date \
            (2026-01-05, "2026-01-05 18:00"), or RFC 3339. Tables show local times, the newest record last.
            """
        let flags: [ToolFlag] = [
            .string("since", \.history.since, default: "24h", help: "Show records from this time on."),
            .string("until", \.history.until, help: "Show records before this time."),
            .strings(
                "kind", \.history.kinds,
                help:
                    "Show this kind: notification, alert, silence, config, mute, member (nodes), turn (shifts)."
            ),
            .string(
                "receiver", \.receiver,
                help: "Show notifications to receivers or schedules that match this regular expression."
            )
            .short("r"),
            .string(
                "outcome", \.history.outcome,
                help: "Show notifications with this outcome: delivered, partial, failed."
            ),
            .string(
                "fingerprint", \.history.fingerprint,
                help: "Show the records of the alert with this fingerprint."),
            .value(
                "limit", \.history.limit, default: "100",
                help: "The maximum number of records, or of alert names in a summary. 0: no limit."
            ) {
                guard let limit = Int($0), limit >= 0 else {
                    throw FlagError("--limit must be a whole number, 0 or more")
                }
                return limit == 0 ? .max : limit
            },
            .toggle(
                "summary", \.history.showsSummary,
                help:
                    "Count the pages and notifications of each alert name and each receiver."),
        ]
        return leaf("history", help, flags: flags, arguments: [matchers], action: Tool.showHistory)
    }
}

// `amtool history`.
extension Tool {
    func showHistory() async throws(ToolError) {
        let flags = options.history
        let zone = system.zones().local
        var query = APIHistoryQuery(filters: try filters())
        query.start = try time(flags.since, flag: "since", .back)
        query.end = try time(flags.until, flag: "until", .back)
        if let start = query.start, let end = query.end, start.moment > end.moment {
            throw ToolError("--until=\(flags.until) is before --since=\(flags.since)")
        }
        (query.kinds, query.fingerprint) = (flags.kinds, flags.fingerprint)
        (query.receiver, query.outcome) = (options.receiver, flags.outcome)
        query.limit = 2000
        let client: AlertmanagerClient = try await client()
        let schedules: ScheduleFilter? = try await scheduleFilter(for: query, client)
        if let schedules { query.receiver = schedules.receivers }
        func selected(_ page: [APIHistoryRecord]) -> [APIHistoryRecord] {
            page.filter { schedules?.selects($0) ?? true }
        }
        if flags.showsSummary {
            var summary = HistorySummary(of: try matchers())
            try await readHistory(query, from: client) { records in
                for record in selected(records) { summary.add(record) }
                return true
            }
            summary.finish(
                participants: summary.hasCriticalAlerts ? try await participants(during: query, client) : [])
            write(formats.text(summary, limit: flags.limit), isPainted: true)
            if summary.alerts.isEmpty, summary.acknowledgements.isEmpty { noteEmptyResult() }
            return
        }
        // Request one more than the limit, to detect whether there are more.
        if schedules == nil { query.limit = min(flags.limit, query.limit) + 1 }
        var records: [APIHistoryRecord] = []
        try await readHistory(query, from: client) { page in
            records += selected(page)
            return records.count <= flags.limit
        }
        write(formats.text(Array(records.prefix(flags.limit)), in: zone), isPainted: true)
        if records.isEmpty { noteEmptyResult() }
        if records.count > flags.limit { warn("There are earlier records; --limit=0 shows all.") }
    }

    /// The participants of all schedules, and whoever else held a shift in the query's period.
    private func participants(during query: APIHistoryQuery, _ client: AlertmanagerClient)
        async throws(ToolError) -> Set<String>
    {
        let schedules: [APIOnCall] = try await ask { () async throws(ClientError) in try await client.onCall()
        }
        let shifts: [ScheduleFilter.Shift] = try await recordedShifts(during: query, client)
        return Set(schedules.flatMap(\.members) + shifts.map(\.participant))
    }

    /// Passes page after page to `take`, as long as it returns true.
    func readHistory(
        _ query: APIHistoryQuery, from client: AlertmanagerClient, take: ([APIHistoryRecord]) -> Bool
    ) async throws(ToolError) {
        var query = query
        var warnings: Set<String> = []
        do throws(ClientError) {
            repeat {
                let page = try await client.history(query)
                if let warning = page.warning, warnings.insert(warning).inserted {
                    warn("Warning: " + warning)
                }
                query.cursor = take(page.records) ? page.cursor : nil
            } while query.cursor != nil
        } catch {
            switch error.kind {
            case _ where error.isMissingRoute:
                throw ToolError("the server has no history: only AMServer keeps one")
            case .refused(400), .refused(503): throw ToolError(error.message)
            default: throw ToolError(error.description)
            }
        }
    }
}

import AMClient
import AMCore
import AMText

// The history.
extension OutputFormats {
    /// Shape: JSON has the server's order; a table has the newest record last, next to the prompt.
    func text(_ records: [APIHistoryRecord], in zone: Zone) -> String {
        if output == .json {
            var out: [UInt8] = []
            JSONValue.array(records.map(\.json)).append(to: &out)
            return String(decoding: VisibleText.json(out + [0x0A]), as: UTF8.self)
        }
        let rows: [[FittedTable.Cell]] = records.reversed().map { record in
            let (event, subject, details) = describe(record.content, zone)
            let all = (details + [record.isByPeer ? "by a peer" : ""]).filter { !$0.isEmpty }
            return [
                .init(date(record.time, zone)), event, .init(subject), .init(all.joined(separator: ", ")),
            ]
        }
        return table([Self.header("Time", "Event", "Subject", "Details")] + rows)
    }

    private func date(_ time: APITime, _ zone: Zone) -> String {
        let period = zone.period(at: time.moment)
        return dates.format(
            time.moment, offsetSeconds: period.offsetSeconds, abbreviation: period.abbreviation)
    }

    private func describe(
        _ content: APIHistoryRecord.Content, _ zone: Zone
    ) -> (event: FittedTable.Cell, subject: String, details: [String]) {
        let isExtended = output == .extended
        switch content {
        case .notification(let sent):
            let event: FittedTable.Cell =
                sent.outcome == "failed" ? .init("not delivered", .red) : .init("notified")
            let names = Set(sent.alerts.map(\.name)).sorted().joined(separator: " ")
            let subject = Self.subject(sent.groupLabels, name: names)
            return (event, subject.isEmpty ? sent.groupKey : subject, details(of: sent))
        case .alert(let alert, let start, let end):
            let lasted = end.map { "after " + Self.span($0.moment - start.moment) } ?? ""
            return (
                .init(alert.status, end == nil ? .yellow : .green),
                Self.subject(alert.labels, name: alert.name),
                [lasted, isExtended ? alert.fingerprint : ""]
            )
        case .silence(let action, let silence):
            let kind = silence.annotations["amserver_ack"] == nil ? "silence" : "ack"
            let matchers = silence.matchers.map { (try? Matcher($0))?.description ?? $0.name }
            let end = action == "expired" ? "" : "until " + date(silence.endsAt, zone)
            return (
                .init("\(kind) \(action)", .blue), matchers.joined(separator: " "),
                [end, "\(silence.createdBy): \(silence.comment)", isExtended ? silence.id : ""]
            )
        case .config("loaded"): return (.init("server started"), "", [])
        case .config("failed"): return (.init("reload failed", .red), "", [])
        case .config(let action): return (.init(action), "", [])
        case .member(let action, let name, let address): return (.init("member " + action), name, [address])
        case .other(let kind): return (.init(kind), "", [])
        }
    }

    private func details(of sent: APIHistoryRecord.Notification) -> [String] {
        var details = ["\(sent.receiver)/\(sent.integration)"]
        if sent.firing > 0 { details.append("\(sent.firing) firing") }
        if sent.resolved > 0 { details.append("\(sent.resolved) resolved") }
        details.append(sent.reason)
        if sent.attempt > 1 { details.append("attempt \(sent.attempt)") }
        details.append(sent.error)
        guard output == .extended else { return details }
        if sent.attempt > 0 { details.append("took \((sent.seconds * 1000).rounded() / 1000)s") }
        return details + sent.alerts.map { "\($0.status) {\(Self.words($0.labels))}" }
    }

    /// The alert name, then the other labels.
    private static func subject(_ labels: APILabels, name: String) -> String {
        let others = APILabels(labels.pairs.filter { $0.name != "alertname" }.map { ($0.name, $0.value) })
        return [labels["alertname"] ?? name, words(others)].filter { !$0.isEmpty }.joined(separator: " ")
    }

    private static func span(_ duration: GoDuration?) -> String {
        duration.map { max($0, .zero).rounded(to: $0 < .hours(1) ? .seconds(1) : .minutes(1)).prometheusText }
            ?? "-"
    }

    func text(_ summary: HistorySummary, limit: Int) -> String {
        if output == .json { return Self.line(Self.json(summary, limit: limit)) }
        let alerts = summary.alerts.prefix(limit).map { name, counts in
            Self.header(
                name, "\(counts.notifications)", "\(counts.fired)", "\(counts.durations.count)",
                Self.span(counts.median), Self.span(counts.durations.max()))
        }
        let receivers: [[FittedTable.Cell]] = summary.receivers.map { name, counts in
            [
                .init(name), .init("\(counts.delivered)"),
                .init("\(counts.failed)", counts.failed > 0 ? .red : nil),
            ]
        }
        return table(
            [Self.header("Alertname", "Notifications", "Fired", "Resolved", "Median", "Longest")] + alerts)
            + "\n" + table([Self.header("Receiver", "Delivered", "Failed Attempts")] + receivers)
    }

    private static func json(_ summary: HistorySummary, limit: Int) -> JSONObject {
        let alerts = summary.alerts.prefix(limit).map { name, counts in
            var out = JSONObject(sorting: [("alertname", name)])
            out.integer("notifications", counts.notifications)
            out.integer("fired", counts.fired)
            out.integer("resolved", counts.durations.count)
            if let median = counts.median { out.number("medianSeconds", median.inSeconds) }
            if let longest = counts.durations.max() { out.number("longestSeconds", longest.inSeconds) }
            return out
        }
        let receivers = summary.receivers.map { name, counts in
            var out = JSONObject(sorting: [("receiver", name)])
            out.integer("delivered", counts.delivered)
            out.integer("failed", counts.failed)
            return out
        }
        var out = JSONObject()
        out.objects("alerts", alerts)
        out.objects("receivers", receivers)
        return out
    }
}

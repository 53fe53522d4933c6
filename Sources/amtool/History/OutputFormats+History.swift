import AMClient
import AMCore
import AMText

// The history.
extension OutputFormats {
    /// JSON has the server's order; a table has the newest record last, next to the prompt.
    func text(_ records: [APIHistoryRecord], in zone: Zone) -> String {
        if output == .json {
            var out: [UInt8] = []
            JSONValue.array(records.map(\.json)).append(to: &out)
            return String(decoding: VisibleText.json(out + [0x0A]), as: UTF8.self)
        }
        let rows: [[FittedTable.Cell]] = records.reversed().map { record in
            let (event, subject, details) = describe(record, zone)
            let all = (details + [record.isByPeer ? "by a peer" : ""]).filter { !$0.isEmpty }
            return [
                .init(date(record.time, zone)), event, .init(subject), .init(all.joined(separator: ", ")),
            ]
        }
        return table([Self.header("Time", "Event", "Subject", "Details")] + rows, namesCells: false)
    }

    func date(_ time: APITime, _ zone: Zone) -> String {
        let period = zone.period(at: time.moment)
        return dates.format(
            time.moment, offsetSeconds: period.offsetSeconds, abbreviation: period.abbreviation)
    }

    private func describe(
        _ record: APIHistoryRecord, _ zone: Zone
    ) -> (event: FittedTable.Cell, subject: String, details: [String]) {
        let isExtended = output == .extended
        switch record.content {
        case .notification(let sent):
            let event: FittedTable.Cell =
                sent.outcome == "failed"
                ? sent.isUnanswered ? .init("not answered", .yellow) : .init("not delivered", .red)
                : sent.unreached.isEmpty ? .init("notified") : .init("partly notified", .yellow)
            let names = Set(sent.alerts.map(\.name)).sorted().joined(separator: " ")
            let subject = Self.subject(sent.groupLabels, name: names)
            return (event, subject.isEmpty ? sent.groupKey : subject, details(of: sent))
        case .alert(let alert, let start, let end):
            let lasted = end.map { "after " + Self.span($0.moment - start.moment) } ?? ""
            let annotations = end == nil ? nil : record.json["annotations"]
            let cause = annotations?[EndAnnotation.cause]?.string
            let author = annotations?[EndAnnotation.author]?.string.map { "by " + $0 } ?? ""
            return (
                .init(cause ?? alert.status, end == nil || cause != nil ? .yellow : .green),
                Self.subject(alert.labels, name: alert.name),
                [lasted, author, isExtended ? alert.fingerprint : ""]
            )
        case .silence(let action, let silence):
            let kind = silence.isAcknowledgement ? "ack" : silence.isOverride ? "override" : "silence"
            let isPending = silence.startsAt.moment > record.time.moment
            let start = isPending ? "from \(date(silence.startsAt, zone)) " : ""
            let times = action == "expired" ? "" : start + "until " + date(silence.endsAt, zone)
            return (
                .init("\(kind) \(action)", .blue),
                Self.subject(of: silence),
                [times] + Self.people(record, action, silence) + [isExtended ? silence.id : ""]
            )
        case .config("loaded"): return (.init("server started"), "", [])
        case .config("failed"): return (.init("reload failed", .red), "", Self.requester(record))
        case .config(let action): return (.init(action), "", Self.requester(record))
        case .member(let action, let name, let address): return (.init("node " + action), name, [address])
        case .other(let kind):
            if let mute = record.mute { return describe(mute) }
            guard let shift = record.turn else { return (.init(kind), "", []) }
            let cover = shift.override.map { ["for " + $0.replaces, Self.note($0.createdBy, $0.comment)] }
            return (.init("on call", .blue), shift.member, [shift.receiver] + (cover ?? []))
        }
    }

    private func describe(_ mute: APIHistoryRecord.Mute) -> (FittedTable.Cell, String, [String]) {
        let (subject, route) = (Self.subject(mute.labels, name: ""), "for " + mute.receiver)
        if let silence = mute.silence {
            let id = output == .extended ? silence.id : ""
            return (
                .init("silenced", .blue), subject,
                [route, "by " + Self.note(silence.createdBy, silence.comment), id]
            )
        }
        if let source = mute.inhibitedBy {
            let rule = source.rule.isEmpty ? "" : "rule " + source.rule
            return (
                .init("inhibited", .blue), subject,
                [route, "by " + Self.subject(source.labels, name: ""), rule]
            )
        }
        guard mute.isMuted else { return (.init("no longer muted"), subject, [route]) }
        let intervals = "by the time interval " + mute.timeIntervals.joined(separator: " and ")
        return (.init("muted", .blue), subject, [route, intervals])
    }

    /// Describes a silence by its matchers, or an override by whose shifts it covers.
    private static func subject(of silence: PostableSilence) -> String {
        guard let standIn = silence.standIn else {
            return silence.matchers.map { (try? Matcher($0))?.description ?? $0.name }.joined(separator: " ")
        }
        let names = [Override.participantLabel, Override.receiverLabel].compactMap { label in
            silence.matchers.first { $0.name == label }?.value
        }
        return "\(standIn) takes the shifts of " + names.joined(separator: " in ")
    }

    private static func note(_ author: String, _ comment: String) -> String {
        author + (comment.isEmpty ? "" : ": " + comment)
    }

    private static func requester(_ record: APIHistoryRecord) -> [String] {
        record.changedBy.isEmpty ? [] : ["by " + record.changedBy]
    }

    /// Describes who changed a silence, followed by its author and comment. For an expiry, the author is
    /// prefixed with "author", so that they do not appear to have expired the silence.
    private static func people(
        _ record: APIHistoryRecord, _ action: String, _ silence: PostableSilence
    ) -> [String] {
        let author = note(silence.createdBy, silence.comment)
        let actor = record.isByServer ? "the server" : record.changedBy
        if action != "expired", actor.isEmpty || actor == silence.createdBy { return [author] }
        return [actor.isEmpty ? "" : "by " + actor, "author " + author]
    }

    private func details(of sent: APIHistoryRecord.Notification) -> [String] {
        var details = [
            "\(sent.receiver)/\(sent.integration)" + (sent.medium.isEmpty ? "" : " (\(sent.medium))")
        ]
        if sent.firing > 0 { details.append("\(sent.firing) firing") }
        if sent.resolved > 0 { details.append("\(sent.resolved) resolved") }
        details.append(sent.reason)
        if sent.attempt > 1 { details.append("attempt \(sent.attempt)") }
        details.append(sent.error)
        if !sent.unreached.isEmpty { details.append("not reached: " + sent.unreached) }
        guard output == .extended else { return details }
        if sent.attempt > 0 { details.append("took \((sent.seconds * 1000).rounded() / 1000)s") }
        return details + sent.alerts.map { "\($0.status) {\(Self.labelText($0.labels))}" }
    }

    /// The alert name, then the other labels.
    private static func subject(_ labels: APILabels, name: String) -> String {
        if LabelSet(labels.pairs.map { Label($0.name, $0.value) }).isManualPage {
            return "\(ManualPage.alertname) for \(labels[ManualPage.targetLabel] ?? "")"
        }
        let others = APILabels(labels.pairs.filter { $0.name != "alertname" }.map { ($0.name, $0.value) })
        return [labels["alertname"] ?? name, labelText(others)].filter { !$0.isEmpty }.joined(separator: " ")
    }

    private static func span(_ duration: GoDuration?) -> String {
        duration.map { max($0, .zero).rounded(to: $0 < .hours(1) ? .seconds(1) : .minutes(1)).prometheusText }
            ?? "-"
    }

    func text(_ summary: HistorySummary, limit: Int) -> String {
        if output == .json { return Self.line(Self.json(summary, limit: limit)) }
        let alerts = summary.alerts.prefix(limit).map { name, counts in
            Self.header(
                name, "\(counts.pages)", "\(counts.notifications)", "\(counts.escalations)",
                "\(counts.fired)",
                "\(counts.durations.count)", Self.span(counts.median), Self.span(counts.durations.max()))
        }
        let receivers: [[FittedTable.Cell]] = summary.receivers.map { name, counts in
            [
                .init(name), .init("\(counts.pages)"), .init("\(counts.delivered)"),
                .init("\(counts.escalations)"),
                .init("\(counts.failed)", counts.failed > 0 ? .red : nil),
            ]
        }
        let authors = summary.acknowledgements.map { Self.header($0.key, "\($0.value)") }
        let header = Self.header(
            "Alertname", "Pages", "Notifications", "Escalations", "Fired", "Resolved", "Median", "Longest")
        var tables = [
            table([header] + alerts),
            table(
                [Self.header("Receiver", "Pages", "Notifications", "Escalations", "Failed Attempts")]
                    + receivers),
        ]
        if !authors.isEmpty { tables.append(table([Self.header("Author", "Acknowledgements")] + authors)) }
        return tables.joined(separator: "\n")
    }

    private static func json(_ summary: HistorySummary, limit: Int) -> JSONObject {
        let alerts = summary.alerts.prefix(limit).map { name, counts in
            var out = JSONObject(sorting: [("alertname", name)])
            out.integer("pages", counts.pages)
            out.integer("notifications", counts.notifications)
            out.integer("escalations", counts.escalations)
            out.integer("fired", counts.fired)
            out.integer("resolved", counts.durations.count)
            if let median = counts.median { out.number("medianSeconds", median.inSeconds) }
            if let longest = counts.durations.max() { out.number("longestSeconds", longest.inSeconds) }
            return out
        }
        let receivers = summary.receivers.map { name, counts in
            var out = JSONObject(sorting: [("receiver", name)])
            out.integer("delivered", counts.delivered)
            out.integer("escalations", counts.escalations)
            out.integer("failed", counts.failed)
            out.integer("pages", counts.pages)
            return out
        }
        let acknowledgements = summary.acknowledgements.map { author, count in
            var out = JSONObject(sorting: [("createdBy", author)])
            out.integer("count", count)
            return out
        }
        var out = JSONObject()
        out.objects("alerts", alerts)
        out.objects("receivers", receivers)
        out.objects("acknowledgements", acknowledgements)
        return out
    }
}

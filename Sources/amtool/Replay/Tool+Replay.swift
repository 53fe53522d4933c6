import AMClient
import AMConfig
import AMCore
import AMText

// `amtool config diff --replay` and `--replay-file`.
extension Tool {
    /// The maximum time that a replay plays. A wrong year in a record would otherwise keep it busy for hours.
    private static let maxReplayDuration = GoDuration.hours(24 * 400)
    /// The maximum number of alerts that are read from each notification record. They show that an alert
    /// still fired at that time, which matters only if its sender later reports an earlier `endsAt`. So a few
    /// are enough.
    private static let alertsOfNotification = 10

    /// Replays the history through both configurations. Returns nil if no replay was requested.
    func replay(_ old: Settings, _ new: Settings) async throws(ToolError) -> ReplayReport? {
        if options.replaySpan == nil && options.replayFile.isEmpty {
            guard options.failsOnUnnotified else { return nil }
            throw ToolError("--fail-on-unnotified needs --replay or --replay-file", code: 2)
        }
        var progress = ReplayProgress(system)
        defer { progress.erase() }
        do throws(ToolError) {
            let (span, file) = (try replaySpan(), options.replayFile.isEmpty ? nil : options.replayFile)
            let (past, window) =
                if let span, file == nil {
                    try await pastOfServer(span, &progress)
                } else {
                    try pastOfExport(span, &progress)
                }
            let (dialect, settling) = (decoding.dialect, max(old.route.settling, new.route.settling))
            let inputs = try ReplayInputs(past, in: window, settling: settling, dialect)
            if inputs.alerts.isEmpty, inputs.missing.alerts > 0, let file {
                throw ToolError("\(file): it has notifications but no alerts; export all kinds of records")
            }
            async let before = ReplayRun(inputs, old, dialect) { _ in }
            let after = ReplayRun(inputs, new, dialect) { progress.show("Playing both files", $0) }
            return ReplayReport(
                inputs, of: past, before: await before, after: after,
                file: file == "-" ? "standard input" : file, wanted: span)
        } catch {
            throw ToolError(error.text, hasBlankLine: error.hasBlankLine, code: 2)
        }
    }

    private func replaySpan() throws(ToolError) -> GoDuration? {
        guard let text = options.replaySpan else { return nil }
        guard let span = try? GoDuration.parseFlag(text), span > .zero,
            span <= Self.maxReplayDuration
        else {
            throw ToolError(
                "--replay must be a duration such as 12h or 7d, of at most \(Self.maxReplayDuration.prometheusText), "
                    + "not \(Quote.quote(text))")
        }
        return span
    }

    /// Reads an export. The replay ends at its last record.
    /// - Parameter span: How much to replay, or nil for the whole export.
    private func pastOfExport(
        _ span: GoDuration?, _ progress: inout ReplayProgress
    ) throws(ToolError) -> (RecordedPast, ClosedRange<Timestamp>) {
        let path = options.replayFile == "-" ? ToolEnvironment.standardInputPath : options.replayFile
        let past = try RecordedPast(export: try system.text(of: path), path: path) {
            progress.show("Reading the export", $0)
        }
        guard let start = past.start, let end = past.end else {
            preconditionFailure("an export without records of its node is refused")
        }
        let from = span.map { max(start, end - $0) } ?? start
        guard end - from <= Self.maxReplayDuration else {
            throw ToolError(
                "\(path): its records are from \(from.apiText()) to \(end.apiText()), which is more "
                    + "than \(Self.maxReplayDuration.prometheusText); choose the last part with --replay")
        }
        return (past, from...end)
    }

    private func pastOfServer(
        _ span: GoDuration, _ progress: inout ReplayProgress
    ) async throws(ToolError) -> (RecordedPast, ClosedRange<Timestamp>) {
        let client = try await client(timing: .eachRequest)
        let now = system.now()
        var past = RecordedPast()
        var query = APIHistoryQuery()
        query.start = APITime(now - span - ReplayInputs.leadIn)
        query.kinds = ["alert", "notification", "silence", "config"]
        (query.limit, query.maxAlerts) = (2000, Self.alertsOfNotification)
        try await readHistory(query, from: client) { records in
            for record in records { past.add(record) }
            let reached = now - (past.start ?? now)
            progress.show("Reading the history", reached.inSeconds / (span + ReplayInputs.leadIn).inSeconds)
            return true
        }
        // Also read all earlier silences, because a silence may be much older than the alerts that it mutes.
        (query.end, query.start, query.kinds) = (query.start, nil, ["silence", "config"])
        try await readHistory(query, from: client) { records in
            for record in records { past.add(record) }
            return true
        }
        // Find how far back the history reaches. It may have old records even without old silences or
        // reloads. As for `RecordedPast.start`, only the node's own records count.
        var oldest = past.start ?? now
        if oldest > now - span {
            (query.kinds, query.maxAlerts) = (["alert", "notification"], 0)
            try await readHistory(query, from: client) { records in
                guard let own = records.first(where: { !$0.isByPeer }) else { return true }
                oldest = min(oldest, own.time.moment)
                return false
            }
        }
        let alerts = try await ask { () async throws(ClientError) in try await client.alerts() }
        let silences = try await ask { () async throws(ClientError) in try await client.silences() }
        past.add(alerts: alerts, silences: silences)
        // End at the newest record if that is later than `now`, because the server's clock may be a little
        // ahead.
        let end = min(max(now, past.end ?? now), now + ReplayInputs.leadIn)
        return (past, min(max(now - span, oldest), end)...end)
    }
}

extension Route {
    /// How long this route and its children need to send the first notifications of an alert, including
    /// escalation steps. Capped at one hour.
    fileprivate var settling: GoDuration {
        let own = max(groupWait, groupInterval) + (escalation.map(\.after).max() ?? .zero) + .seconds(1)
        return min(children.map(\.settling).reduce(own, max), .hours(1))
    }
}

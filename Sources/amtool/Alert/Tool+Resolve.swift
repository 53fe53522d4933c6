import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var alertResolve: ToolCommand {
        leaf(
            "resolve",
            help(
                """
                Resolve alerts that their sender will not resolve: unconfirmed alerts, such as those of a \
                changed or deleted rule, alerts of inbound webhooks, and alerts that would fire for more than \
                15 minutes without another post.
                """, matchersOf: "alert resolve"),
            flags: [
                .string("author", \.author, help: "Who resolves. Default: the current user.").short("a"),
                .toggle(
                    "unconfirmed", \.isOnlyUnconfirmed,
                    help: """
                        Only unconfirmed alerts; without matchers, all of them. If Prometheus is only restarting, \
                        this reports false recoveries, and the alerts page again.
                        """),
            ],
            arguments: [matchers],
            action: Tool.resolveAlerts)
    }
}

// `amtool alert resolve`.
extension Tool {
    func resolveAlerts() async throws(ToolError) {
        try rejectEmptyMatchers()
        var query = AlertQuery()
        query.filters = try filters()
        guard !query.filters.isEmpty || options.isOnlyUnconfirmed else {
            throw ToolError("give matchers for the alerts to resolve")
        }
        let client = try await client()
        let alerts: [APIAlert] = try await alertsToResolve(query, client)
        // Look before resolving. A server that cannot say has no unconfirmed alerts, or fails below.
        let unconfirmed: [APIAlert] =
            options.isOnlyUnconfirmed
            ? alerts : ((try? await client.unconfirmedAlerts(query)) ?? []).map(\.alert)
        var (resolved, repeated, mayRepeat) = (Set<String>(), 0, 0)
        for start in stride(from: 0, to: alerts.count, by: Resolution.maxAlerts) {
            let batch = alerts[start...].prefix(Resolution.maxAlerts).map(\.fingerprint)
            do throws(ClientError) {
                let result = try await client.resolve(
                    fingerprints: batch, by: author, onlyUnconfirmed: options.isOnlyUnconfirmed)
                resolved.formUnion(result.resolved)
                repeated += result.repeated.count
                mayRepeat += result.mayRepeat.count
            } catch {
                if error.kind == .refused(status: 403), start == 0 {
                    resolved = try await resolveOwnPages(among: alerts, client)
                    if resolved.count == alerts.count { break }
                }
                if !resolved.isEmpty || start > 0 { list(resolved, among: alerts) }
                let progress =
                    !resolved.isEmpty || start > 0
                    ? "resolved \(resolved.count) of \(alerts.count), then: " : ""
                guard case .refused = error.kind else {
                    throw ToolError(progress + error.description)
                }
                let cause = error.missingRouteMessage ?? error.message
                throw ToolError(progress + cause, hasBlankLine: false)
            }
        }
        list(resolved, among: alerts)
        if mayRepeat > 0 {
            warn(
                "Note: the sender may repeat \(mayRepeat) of these alerts, whose end was at most 25 minutes "
                    + "away. A repeated alert notifies again; amtool silence add prevents that.")
        }
        guard repeated > 0 else { return }
        // After a relabelling, the same matchers select the old alerts and the live ones. Clearing the old ones
        // is a success, and a silence would mute the others.
        if options.isOnlyUnconfirmed || unconfirmed.contains(where: { resolved.contains($0.fingerprint) }) {
            return warn(
                "Note: left \(repeated) of \(alerts.count) firing, because their sender still sends them.")
        }
        throw ToolError(
            "not resolved: \(repeated) of \(alerts.count). Prometheus or another sender repeats such an alert, so it "
                + "would page again. If its rule has just been changed or deleted, use --unconfirmed in a few "
                + "minutes. Otherwise mute it with amtool silence add", hasBlankLine: false)
    }

    /// - Throws: If no alert matches.
    private func alertsToResolve(_ query: AMClient.AlertQuery, _ client: AlertmanagerClient)
        async throws(ToolError)
        -> [APIAlert]
    {
        let alerts: [APIAlert]
        do throws(ClientError) {
            if options.isOnlyUnconfirmed {
                alerts = try await client.unconfirmedAlerts(query).map(\.alert)
            } else {
                alerts = try await client.alerts(query)
            }
        } catch {
            throw ToolError(
                (options.isOnlyUnconfirmed ? error.missingRouteMessage : nil) ?? error.description)
        }
        guard alerts.isEmpty else { return alerts }
        throw ToolError(
            options.isOnlyUnconfirmed
                ? "no unconfirmed alert matches; an alert of Prometheus expires about four minutes after it was last sent"
                : "no firing alert matches", hasBlankLine: false)
    }

    private func list(_ fingerprints: Set<String>, among alerts: [APIAlert]) {
        let resolved = alerts.filter { fingerprints.contains($0.fingerprint) }
        if options.output == .json {
            write(formats.text(resolved))
        } else {
            write(
                resolved.map { VisibleText.line("Resolved {\(OutputFormats.labelText($0.labels))}") + "\n" }
                    .joined())
        }
    }
}

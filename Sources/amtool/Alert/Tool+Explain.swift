import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var alertExplain: ToolCommand {
        leaf(
            "explain",
            help(
                """
                Show why alerts notify or not: their silences, inhibitions, groups, receivers and \
                notifications.
                """, matchersOf: "alert explain"),
            flags: [
                .string(
                    "config.file", \.configFile,
                    help: """
                        Explain what this configuration file does with an alert, without a server. \
                        The arguments are then labels name=value.
                        """
                )
            ] + additionFlags,
            arguments: [all("matchers", "Matchers, or labels with --config.file.")],
            action: Tool.explainAlert)
    }
}

// `amtool alert explain`.
extension Tool {
    /// Explains the alerts of a server, or what a configuration file does with an alert.
    func explainAlert() async throws(ToolError) {
        if !readsFile { return try await explainLive() }
        let labels = Self.set(
            try Self.labels(try matchers(), orElse: "labels must be specified as key=value pairs"))
        write(AlertExplanation(settings: try await settings(), labels: labels).text)
    }

    private static func set(_ labels: APILabels) -> LabelSet {
        LabelSet(labels.pairs.map { Label($0.name, $0.value) })
    }

    private func explainLive() async throws(ToolError) {
        var query = AlertQuery()
        query.filters = try filters()
        let matchers = try matchers()
        let client = try await client()
        let asked = query
        let explained = try await ask { () async throws(ClientError) in
            try await client.explanations(asked)
        }
        let alerts: [APIAlert]
        if let explained {
            alerts = explained.map(\.alert)
        } else {
            alerts = try await ask { () async throws(ClientError) in try await client.alerts(asked) }
        }
        // If no alert matches, treat plain `name=value` arguments as the labels of a hypothetical alert.
        let isMeantAsLabels = alerts.isEmpty && !matchers.isEmpty && matchers.allSatisfy { $0.op == .equal }
        var finder = AlertStatusFinder(settings: try await runningSettings(client), now: system.now())
        if isMeantAsLabels || alerts.contains(where: { !$0.status.silencedBy.isEmpty }) {
            finder.silences = try await ask { () async throws(ClientError) in try await client.silences() }
        }
        let mayInhibit = isMeantAsLabels && !finder.settings.inhibitRules.isEmpty
        if mayInhibit || alerts.contains(where: { !$0.status.inhibitedBy.isEmpty }) {
            finder.alerts = try await ask { () async throws(ClientError) in try await client.alerts() }
        }
        var reports: [AlertStatusReport] = []
        for (index, alert) in alerts.enumerated() {
            reports.append(finder.report(on: alert, explanation: explained?[index]))
        }
        if isMeantAsLabels {
            reports.append(finder.report(on: Self.set(try Self.labels(matchers, orElse: ""))))
        }
        write(formats.text(reports), isPainted: true)
        if reports.isEmpty { warn("Warning: no alert matches now.") }
        // Only AMServer explains alerts, and only it has a history.
        if explained?.isEmpty == true, options.output != .json {
            warn("For an alert that has resolved, use `amtool history` with the same matchers.")
        }
    }

    private func runningSettings(_ client: AlertmanagerClient) async throws(ToolError) -> Settings {
        let status = try await ask { () async throws(ClientError) in try await client.status() }
        return try settings(of: status)
    }
}

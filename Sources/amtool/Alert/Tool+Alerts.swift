import AMClient
import AMCore
import AMText

// `amtool alert`.
extension Tool {
    /// Source: cli/alert_query.go.
    func queryAlerts() async throws(ToolError) {
        var query = AlertQuery()
        let states = [
            options.showsActive, options.showsSilenced, options.showsInhibited, options.showsUnprocessed,
        ]
        query.showsActive = options.showsActive || !states.contains(true)
        query.showsSilenced = options.showsSilenced
        query.showsInhibited = options.showsInhibited
        query.showsUnprocessed = options.showsUnprocessed
        query.receiver = options.receiver
        query.filters = try filters()
        let client = try await client()
        let asked = query
        let alerts = try await ask { () async throws(ClientError) in try await client.alerts(asked) }
        write(originalFormats.text(alerts), isPainted: true)
        if alerts.isEmpty, system.isTerminal(1), let word = options.arguments.first,
            ["list", "ls", "show"].contains(word)
        {
            warn(
                "Warning: \(word) was taken for the name of an alert. `amtool alert` shows all active alerts."
            )
        }
    }

    /// Source: cli/alert_add.go.
    func addAlert() async throws(ToolError) {
        let labels = try Self.labels(
            try matchers(), orElse: "labels must be specified as key=value pairs")
        let annotations = try annotations()
        var start = try time(options.start)
        let end = try compatibleTime(options.end, from: start)
        // If `startsAt` is missing, the server sets it to `endsAt`, so `--end=1h` would show the alert as
        // starting in an hour. With an RFC 3339 end, the request stays the same as from Alertmanager's
        // amtool.
        if start == nil, let end, !options.end.contains("T") {
            start = APITime(min(system.now(), end.moment))
        }
        let alert = PostableAlert(
            labels: labels, annotations: annotations, startsAt: start ?? .zero,
            endsAt: end ?? .zero, generatorURL: options.generatorURL)
        let client = try await client()
        try await ask { () async throws(ClientError) in try await client.post([alert]) }
    }

    /// Parses an RFC 3339 time from the command line. Returns nil for an empty string.
    func time(_ text: String) throws(ToolError) -> APITime? {
        if text.isEmpty { return nil }
        do throws(TimeError) {
            return APITime(try GoTimeLayout.rfc3339.parse(text))
        } catch {
            throw ToolError(error.text)
        }
    }
}

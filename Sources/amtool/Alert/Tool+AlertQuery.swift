import AMClient
import AMText

extension ToolCommand {
    static var alertQuery: ToolCommand {
        leaf(
            "query",
            help(
                "Show alerts. Without a flag for a state, only active ones.",
                matchersOf: "alert query"),
            flags: [
                .toggle("inhibited", \.showsInhibited, help: "Show inhibited alerts.").short("i"),
                .toggle("silenced", \.showsSilenced, help: "Show silenced alerts.").short("s"),
                .toggle("active", \.showsActive, help: "Show active alerts.").short("a"),
                .toggle(
                    "unprocessed", \.showsUnprocessed,
                    help: "Show alerts that no group has processed yet."
                )
                .short("u"),
                .string(
                    "receiver", \.receiver,
                    help: "Only alerts for receivers whose name matches this regular expression."
                ).short("r"),
            ],
            arguments: [matchers], isDefault: true,
            action: Tool.queryAlerts)
    }
}

// `amtool alert query`.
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
        // Both lookups run at once, so that a slow server delays the command only by the limit of one.
        async let hiddenNote: String? = hiddenAlertsNote(for: asked, client)
        let unconfirmed: [APIUnconfirmedAlert] = await lookUpUnconfirmed(among: alerts, of: asked, client)
        write(
            originalFormats.text(alerts, unconfirmed: Set(unconfirmed.map(\.alert.fingerprint))),
            isPainted: true)
        noteUnconfirmed(unconfirmed)
        if let hidden = await hiddenNote {
            note(hidden)
        } else if alerts.isEmpty {
            noteEmptyResult()
        }
    }
}

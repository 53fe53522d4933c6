import AMClient
import AMCore
import AMText

// `amtool alert resolve`.
extension Tool {
    func resolveAlerts() async throws(ToolError) {
        var query = AlertQuery()
        query.filters = try filters()
        guard !query.filters.isEmpty else { throw ToolError("give matchers for the alerts to resolve") }
        let client = try await client()
        let alerts = try await ask { [query] () async throws(ClientError) in try await client.alerts(query) }
        guard !alerts.isEmpty else { throw ToolError("no firing alert matches", hasBlankLine: false) }
        guard alerts.count <= Resolution.mostAlerts else {
            throw ToolError(
                "\(alerts.count) alerts match, and at most \(Resolution.mostAlerts) can be resolved at once",
                hasBlankLine: false)
        }
        let result: APIResolution
        do throws(ClientError) {
            result = try await client.resolve(fingerprints: alerts.map(\.fingerprint), by: author)
        } catch {
            guard case .refused(let status) = error.kind else { throw ToolError(error.description) }
            throw ToolError(
                status == 404 ? "this needs AMServer 0.4.0 or later" : error.message, hasBlankLine: false)
        }
        let resolved = alerts.filter { result.resolved.contains($0.fingerprint) }
        if options.output == .json {
            write(formats.text(resolved))
        } else {
            write(
                resolved.map { VisibleText.line("Resolved {\(OutputFormats.words($0.labels))}") + "\n" }
                    .joined())
        }
        guard result.repeated.isEmpty else {
            throw ToolError(
                "not resolved: \(result.repeated.count) of \(alerts.count). Prometheus or another sender repeats such "
                    + "an alert, so it would page again; mute it with amtool silence add", hasBlankLine: false
            )
        }
    }
}

extension ToolOptions {
    static var alertResolve: ToolCommand {
        leaf(
            "resolve",
            help(
                """
                End alerts whose recovery will not come: those of inbound webhooks, and those that would fire for \
                more than 15 minutes without another post.
                """, matchersOf: "alert resolve"),
            flags: [.string("author", \.author, help: "Who resolves. Default: the current user.").short("a")],
            arguments: [matchers])
    }
}

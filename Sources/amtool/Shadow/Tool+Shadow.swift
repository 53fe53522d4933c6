import AMClient
import AMText

extension ToolCommand {
    static var shadow: ToolCommand {
        leaf(
            "shadow",
            """
            Show where a server with --shadow differs from its cluster. Exit with 1 if you must act \
            on that, and with 2 if it has compared nothing.
            """,
            action: Tool.showShadow)
    }
}

// `amtool shadow`.
extension Tool {
    /// Exits with 1 if there is something to act on, and with 2 if nothing was compared.
    func showShadow() async throws(ToolError) {
        let client = try await client()
        let shadow: APIShadow
        do throws(ClientError) {
            shadow = try await client.shadow()
        } catch {
            guard error.isMissingRoute || error.kind == .refused(status: 404) else {
                throw ToolError(error.description, code: 2)
            }
            throw ToolError(
                "the server at this URL is not a shadow: give the URL of an AMServer that runs with --shadow",
                code: 2)
        }
        let url = options.url.isEmpty ? Self.defaultURL : options.url
        write(ShadowReport(shadow, formats, serverURL: url).text, isPainted: true)
        if let end = shadow.warmUpEndsAt {
            if end.moment > system.now() {
                warn("Warning: nothing is compared until the warm-up ends at \(formats.date(end)).")
            }
        } else {
            warn("Warning: the shadow reaches no peer, so it compares nothing. Check its --cluster.peer.")
        }
        guard shadow.hasAlerts else {
            throw ToolError(
                "no alert has reached the shadow: add it to the Alertmanagers of every Prometheus",
                hasBlankLine: false, code: 2)
        }
        if !ShadowVerdict(shadow: shadow).faults.isEmpty { throw ToolError("", hasBlankLine: false) }
        if shadow.same == 0 {
            throw ToolError("no notification has been compared yet", hasBlankLine: false, code: 2)
        }
    }
}

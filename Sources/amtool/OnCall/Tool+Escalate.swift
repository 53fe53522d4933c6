import AMClient
import AMText

extension ToolCommand {
    static var alertEscalate: ToolCommand {
        leaf(
            "escalate",
            help(
                "Notify the next escalation step of the matching alerts now. Also if acknowledged.",
                matchersOf: "alert escalate"),
            flags: [
                .string("author", \.author, help: "Who escalates. Default: the current user.").short("a")
            ],
            arguments: [matchers],
            action: Tool.escalateAlerts)
    }
}

// `amtool alert escalate`.
extension Tool {
    func escalateAlerts() async throws(ToolError) {
        try rejectEmptyMatchers()
        let filters = try filters()
        if filters.isEmpty { throw ToolError("no matchers specified") }
        let client = try await client()
        do throws(ClientError) {
            write(
                formats.text(try await client.escalate(filters: filters, createdBy: author)), isPainted: true)
        } catch {
            switch error.kind {
            case .refused(400), .refused(403), .refused(409), .refused(503):
                throw ToolError("not escalated: " + error.message)
            default: throw ToolError(error.missingRouteMessage ?? error.description)
            }
        }
    }
}

extension OutputFormats {
    fileprivate func text(_ groups: [APIEscalatedGroup]) -> String {
        if output == .json {
            return Self.list(
                groups.map { group in
                    var out = JSONObject()
                    out.object("labels", JSONObject(sorting: group.labels.pairs.map { ($0.name, $0.value) }))
                    out.texts("receivers", group.receivers)
                    out.text("escalatedBy", group.escalatedBy)
                    return out
                })
        }
        let rows = groups.map {
            Self.header(
                "{\(Self.labelText($0.labels))}", $0.receivers.joined(separator: ", "), $0.escalatedBy)
        }
        return table([Self.header("Group", "Escalated To", "By")] + rows)
    }
}

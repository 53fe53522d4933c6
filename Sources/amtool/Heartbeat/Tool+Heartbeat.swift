import AMClient
import AMText

extension ToolCommand {
    static var heartbeat: ToolCommand {
        leaf(
            "heartbeat", "Send a beat for a heartbeat. Without a name, list the heartbeats.",
            arguments: [.all("name", \.arguments, help: "The name of the heartbeat in the configuration.")],
            action: Tool.heartbeat)
    }
}

// `amtool heartbeat`.
extension Tool {
    func heartbeat() async throws(ToolError) {
        // In a script, an empty name comes from an unset variable. Fail, so that it does not look like a sent
        // beat.
        guard options.arguments.count <= 1, !options.arguments.contains("") else {
            throw ToolError("give the name of one heartbeat, or none to list them")
        }
        let client = try await client()
        do throws(ClientError) {
            if let name = options.arguments.first { return try await client.beat(name) }
            let all = try await client.heartbeats()
            write(formats.text(all), isPainted: true)
            if all.isEmpty { warn("Warning: the configuration has no heartbeats.") }
        } catch {
            switch error.kind {
            case _ where error.isMissingRoute:
                throw ToolError(
                    "this needs AMServer's heartbeats, which the server at this URL does not have")
            case .refused(status: 404), .refused(status: 503): throw ToolError(error.message)
            default: throw ToolError(error.description)
            }
        }
    }
}

extension OutputFormats {
    fileprivate func text(_ all: [APIHeartbeat]) -> String {
        if output == .json { return Self.list(all.map(\.json)) }
        let rows = all.map {
            [$0.name, $0.isMissing ? "missing" : "ok", $0.lastSeen.map(date) ?? "never", date($0.deadline)]
        }
        return table(
            ([["Name", "State", "Last Seen", "Deadline"]] + rows).map { $0.map { FittedTable.Cell($0) } })
    }
}

import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var alertAdd: ToolCommand {
        leaf(
            "add", "Send an alert.",
            flags: [
                .string("generator-url", \.generatorURL, help: "The URL of the alert's source."),
                .string("start", \.start, help: "When the alert started: 2006-01-02T15:04:05Z."),
                .string("end", \.end, help: "When the alert ends: \(timeForms)."),
                annotation,
            ],
            arguments: [
                all(
                    "labels",
                    "Labels name=value. A first argument without = is the name of the alert.")
            ],
            action: Tool.addAlert)
    }
}

// `amtool alert add`.
extension Tool {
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

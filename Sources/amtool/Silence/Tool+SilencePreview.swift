import AMClient
import AMCore
import AMText

extension ToolCommand {
    static var silencePreview: ToolCommand {
        leaf(
            "preview",
            help("Show the alerts that a silence would match.", matchersOf: "silence preview"),
            arguments: [matchers],
            action: Tool.previewSilence)
    }
}

// `amtool silence preview`.
extension Tool {
    /// Shows the alerts that a silence would match. The matching is done here, because silences treat a
    /// missing label as empty and the server's filters do not.
    func previewSilence() async throws(ToolError) {
        let matchers = try matchers()
        if matchers.isEmpty { throw ToolError("no matchers specified") }
        let client = try await client()
        let all = try await ask { () async throws(ClientError) in try await client.alerts() }
        let matching = all.filter { alert in
            matchers.mutes(LabelSet(alert.labels.pairs.map { Label($0.name, $0.value) }))
        }
        write(formats.text(matching), isPainted: true)
        if let text = SilenceContradiction.warning(about: matchers) {
            warn("Warning: " + text)
        } else if matching.isEmpty {
            warn("Warning: no alert matches now.")
        }
    }
}

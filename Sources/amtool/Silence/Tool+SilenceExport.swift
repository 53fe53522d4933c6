import AMClient
import AMText

extension ToolCommand {
    static var silenceExport: ToolCommand {
        leaf(
            "export",
            help(
                "Write active and pending silences as JSON, for import. Without matchers, all of them.",
                matchersOf: "silence export"),
            arguments: [matchers],
            action: Tool.exportSilences)
    }
}

// `amtool silence export`.
extension Tool {
    /// Writes silences in the format of `import`.
    func exportSilences() async throws(ToolError) {
        let all = try await silences(expired: false)
        var filter = SilenceFilter(ToolOptions(), now: system.now())
        filter.showsOverrides = true
        let chosen: [APISilence] = filter.chosen(of: all)
        write(OutputFormats.list(chosen.map(\.json)))
        if chosen.isEmpty { noteEmptyResult() }
    }
}

import AMClient
import AMText

extension ToolCommand {
    static var silenceExtend: ToolCommand {
        leaf(
            "extend", "Extend silences and print them. Expired ones start again.",
            flags: [
                .toggle("quiet", \.isQuiet, help: "Print IDs only.").short("q"),
                .string("comment", \.comment, help: "The reason.").short("c"),
            ],
            arguments: [all("silence-ids", "The IDs, then the additional duration: 1w2d3h4m5s.")],
            action: Tool.extendSilences)
    }
}

// `amtool silence extend`.
extension Tool {
    /// Adds a duration to the ends of silences, or to the current time for expired ones.
    func extendSilences() async throws(ToolError) {
        guard let text = options.arguments.last, options.arguments.count > 1 else {
            throw ToolError("silence IDs and a duration are needed: amtool silence extend ID 2h")
        }
        let length: GoDuration
        do throws(TimeError) {
            length = try GoDuration.parsePrometheus(text)
        } catch {
            throw ToolError(error.text)
        }
        if length == .zero { throw ToolError("silence duration must be greater than 0") }
        let now = system.now()
        try await changeSilences("extend", options.arguments.dropLast(), as: formats) { silence in
            let from = max(silence.endsAt.moment, now)
            let offset = silence.endsAt.offsetSeconds
            silence.endsAt = APITime(from + length)
            silence.endsAt.offsetSeconds = offset
            if !options.comment.isEmpty { silence.comment = options.comment }
        }
    }
}

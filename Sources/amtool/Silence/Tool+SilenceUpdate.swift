import AMClient
import AMText

extension ToolCommand {
    static var silenceUpdate: ToolCommand {
        leaf(
            "update", "Change silences and print them.",
            flags: [
                .toggle("quiet", \.isQuiet, help: "Print IDs only.").short("q"),
                .string(
                    "duration", \.duration,
                    help: "The new duration, from the start of the silence and not from now."
                ).short("d"),
                silenceStart, silenceEnd, .string("comment", \.comment, help: "The reason.").short("c"),
            ],
            arguments: [all("update-ids", "The IDs.")],
            action: Tool.updateSilences)
    }
}

// `amtool silence update`.
extension Tool {
    /// Source: cli/silence_update.go.
    func updateSilences() async throws(ToolError) {
        try await changeSilences("update", options.arguments, as: originalFormats) {
            (silence) throws(ToolError) in
            try change(&silence)
        }
    }

    /// Applies the flags of `update` to a silence.
    private func change(_ silence: inout PostableSilence) throws(ToolError) {
        if let start = try compatibleTime(options.start) { silence.startsAt = start }
        if let end = try compatibleTime(options.end, from: options.start.isEmpty ? nil : silence.startsAt) {
            silence.endsAt = end
        } else if !options.duration.isEmpty {
            silence.endsAt = try Self.end(of: silence.startsAt, after: options.duration)
        }
        if silence.endsAt.moment < silence.startsAt.moment {
            throw ToolError("silence cannot start after it ends")
        }
        if !options.comment.isEmpty { silence.comment = options.comment }
    }
}

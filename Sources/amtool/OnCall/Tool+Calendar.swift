import AMClient
import AMText

extension ToolCommand {
    static var onCallCalendar: ToolCommand {
        leaf(
            "calendar", "Print the URL of a calendar with the shifts. Whoever has it can read them.",
            flags: [
                .string("member", \.member, help: "Only the shifts of this participant."),
                .string("receiver", \.receiver, help: "Only the shifts of this schedule.").short("r"),
            ],
            action: Tool.showCalendarURL)
    }
}

// `amtool oncall calendar`.
extension Tool {
    func showCalendarURL() async throws(ToolError) {
        let client = try await client()
        try await requireOnCall(client)
        do throws(ClientError) {
            write(
                try await client.calendarURL(
                    receiver: Self.given(options.receiver), member: Self.given(options.member)) + "\n")
        } catch {
            throw ToolError(error.kind == .refused(status: 404) ? error.message : error.description)
        }
    }
}

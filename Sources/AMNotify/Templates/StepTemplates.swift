/// What the default templates of Alertmanager's chats add to the message of an escalation step. Other messages
/// stay equal to Alertmanager's.
enum StepTemplates {
    /// The beginning of a title.
    static let reason: String = "{{ with .Escalation }}{{ serviceEscape . }} {{ end }}"

    /// The end of a list of alerts in Markdown. Such a list ends with an empty line.
    static let link: String = "{{ if and .Escalation .AckURL }}\(markdownLink(to: "{{ .AckURL }}")){{ end }}"

    /// The end of `__short_text` in Markdown.
    static let linkAfterShortText: String =
        "{{ if and .Escalation .AckURL }}\(gap)\(markdownLink(to: "{{ .AckURL }}")){{ end }}"

    /// Like `linkAfterShortText`, in Slack's markup. A button replaces the link.
    static let linkInSlack: String =
        "{{ if and .Escalation .AckURL (not .HasAckButton) }}\(gap)"
        + "\(slackLink(to: "{{ serviceEscape .AckURL }}")){{ end }}"

    static func markdownLink(to url: String) -> String { "[Acknowledge](\(url))" }

    static func slackLink(to url: String) -> String { "<\(url)|Acknowledge>" }

    /// An empty line if `__short_text` has printed something.
    private static let gap: String =
        #"{{ if \#(BuiltInTemplates.alertNames) }}{{ "\n\n" }}{{ else }}\#(BuiltInTemplates.gapAfterPages){{ end }}"#
}

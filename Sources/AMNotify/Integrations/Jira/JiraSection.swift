package import AMConfig
package import AMText

/// An entry of `jira_configs`: each group of alerts is an issue.
package struct JiraSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The URL of the REST API, such as `https://example.atlassian.net/rest/api/3`. Default: `jira_api_url`
    /// of `global`.
    package var apiURL: WebURL?
    /// The kind of Jira: `cloud`, `datacenter`, or `auto`, which detects the kind from the URL.
    package var apiType = ""
    /// The key of the project. Required.
    package var project = ""
    /// The summary of the issue. At most 255 characters are sent.
    package var summary = JiraText()
    /// The description of the issue.
    package var description = JiraText()
    /// Labels of the issue, in addition to the one that identifies the group.
    package var labels: [String] = []
    /// The name of the priority.
    package var priority = ""
    /// The name of the issue type. Required.
    package var issueType = ""
    /// The name of the transition that reopens an issue. If empty, issues are not reopened.
    package var reopenTransition = ""
    /// The name of the transition that resolves an issue. If empty, issues are not resolved.
    package var resolveTransition = ""
    /// Issues with this resolution are never reopened.
    package var wontFixResolution = ""
    /// How long after its resolution an issue may be reopened. 0 means never.
    package var reopenDuration = GoDuration.zero
    /// Additional fields of the issue. All strings in them are templates.
    package var fields: [String: YAMLValue] = [:]

    private init() {}
}

extension JiraSection: IntegrationSection {
    package static let kind = "jira"
    package static let typeName = "jira.JiraConfig"
    package static var globalFields: [Field<GlobalSettings>] { Global.fields }
    package static var opensIncidents: Bool { true }
    /// People silence an alert while they work on its issue, and each message overwrites their edits.
    package static var resolvesWhenMuted: Bool { false }

    private static var standard: JiraSection {
        var section = JiraSection()
        section.sendResolved = true
        section.apiType = "auto"
        section.summary = JiraText(standard: "jira.default.summary")
        section.description = JiraText(standard: "jira.default.description")
        section.priority = #"{{ template "jira.default.priority" . }}"#
        return section
    }

    /// Source: notify/jira/config.go.
    package static let section = Section(
        "jira.plain", zero: JiraSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("api_url", \.apiURL, .url),
            Field("api_type", \.apiType, .string),
            Field("project", \.project, .template),
            Field("summary", \.summary, JiraText.type),
            Field("description", \.description, JiraText.type),
            Field("labels", \.labels, .list(.template)),
            Field("priority", \.priority, .template),
            Field("issue_type", \.issueType, .template),
            Field("reopen_transition", \.reopenTransition, .string),
            Field("resolve_transition", \.resolveTransition, .string),
            Field("wont_fix_resolution", \.wontFixResolution, .string),
            Field("reopen_duration", \.reopenDuration, .duration),
            Field("fields", \.fields, .templateMap),
        ]
    ) { (jira, _) throws(ConfigError) in
        if jira.project.isEmpty { throw ConfigError("missing project in jira_config") }
        if jira.issueType.isEmpty { throw ConfigError("missing issue_type in jira_config") }
        guard ["auto", "cloud", "datacenter"].contains(jira.apiType) else {
            throw ConfigError("unknown api_type on jira_config, must be auto, cloud or datacenter")
        }
    }

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
        guard apiURL == nil else { return }
        guard let shared = global[Global.apiURL] else { throw ConfigError("no global Jira Cloud URL set") }
        apiURL = shared
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = false
    package static let defaultPause = GoDuration.zero
    package var destination: String? { nil }
    package var server: String { apiURL.host }

    package static let defaultTemplates = """
        {{ define "jira.default.summary" }}{{ template "__subject" . }}{{ end }}
        {{ define "jira.default.description" }}{{ template "__alerts_markdown" . }}{{ end }}
        {{ define "jira.default.priority" -}}
        {{- $priority := "" }}
        {{- range list .Alerts.Firing .Alerts.Resolved }}
        {{- if eq $priority "" }}
        {{- range . }}
        {{- if or (eq .Labels.severity "critical") \(BuiltInTemplates.isPage(".Labels")) }}{{ $priority = "High" }}
        {{- else if and (eq .Labels.severity "warning") (ne $priority "High") }}{{ $priority = "Medium" }}
        {{- else if and (eq .Labels.severity "info") (eq $priority "") }}{{ $priority = "Low" }}
        {{- end }}
        {{- end }}
        {{- end }}
        {{- end }}
        {{- $priority }}
        {{- end }}
        """
}

/// The keys of `global` for Jira.
private enum Global {
    static let apiURL = GlobalKey("jira_api_url", .url)

    static let fields = [Field(apiURL)]
}

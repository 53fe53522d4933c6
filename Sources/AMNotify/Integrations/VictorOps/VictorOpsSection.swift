package import AMConfig
package import AMText

/// An entry of `victorops_configs`: alerts are posted to VictorOps (Splunk On-Call).
package struct VictorOpsSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The key of the REST integration. Default: `victorops_api_key` of `global`.
    package var apiKey = Secret()
    /// A file that contains the key. It is read at each attempt. Default: `victorops_api_key_file` of
    /// `global`.
    package var apiKeyFile = ""
    /// The URL of the REST integration. Default: `victorops_api_url` of `global`.
    package var apiURL: WebURL?
    /// The routing key, which selects the team. Required.
    package var routingKey = ""
    /// The type of firing notifications: `CRITICAL`, `WARNING` or `INFO`.
    package var messageType = ""
    /// The message. At most 20,480 characters are sent.
    package var stateMessage = ""
    /// The title of the incident.
    package var entityDisplayName = ""
    /// The name of the monitoring system.
    package var monitoringTool = ""
    /// Additional fields of the message.
    package var customFields: [String: String] = [:]

    private init() {}
}

extension VictorOpsSection: IntegrationSection {
    package static let kind = "victorops"
    package static let typeName = "config.VictorOpsConfig"
    package static var globalFields: [Field<GlobalSettings>] { Global.fields }
    package static var opensIncidents: Bool { true }

    private static var standard: VictorOpsSection {
        var section = VictorOpsSection()
        section.sendResolved = true
        section.messageType = "CRITICAL"
        section.stateMessage = BuiltIn.call("victorops.default.state_message")
        section.entityDisplayName = BuiltIn.call("victorops.default.entity_display_name")
        section.monitoringTool = BuiltIn.call("victorops.default.monitoring_tool")
        return section
    }

    /// The names that `custom_fields` must not use. The first one that is used appears in the error message.
    private static let reserved = [
        "routing_key", "message_type", "state_message", "entity_display_name", "monitoring_tool", "entity_id",
        "entity_state",
    ]

    /// Source: config/notifiers.go VictorOpsConfig.
    package static let section = Section(
        "config.plain", zero: VictorOpsSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("api_key", \.apiKey, .secret),
            Field("api_key_file", \.apiKeyFile, .string),
            Field("api_url", \.apiURL, .url, print: .always),
            Field("routing_key", \.routingKey, .template, print: .always),
            Field("message_type", \.messageType, .template, print: .always),
            Field("state_message", \.stateMessage, .template, print: .always),
            Field("entity_display_name", \.entityDisplayName, .template, print: .always),
            Field("monitoring_tool", \.monitoringTool, .template, print: .always),
            Field("custom_fields", \.customFields, .map(.template)),
        ]
    ) { (victorOps, _) throws(ConfigError) in
        if victorOps.routingKey.isEmpty { throw ConfigError("missing Routing key in VictorOps config") }
        try KeyConflict.unlessAtMostOne(
            [!victorOps.apiKey.isEmpty, !victorOps.apiKeyFile.isEmpty], "api_key & api_key_file")
        for name in reserved where victorOps.customFields[name] != nil {
            throw ConfigError(
                """
                victorOps config contains custom field \(name) which cannot be used as it conflicts with \
                the fixed/static fields
                """)
        }
    }

    /// If the URL is inherited, its trailing slash is also added in `global`, so the printed configuration
    /// shows it there too.
    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
        if apiURL == nil {
            global[Global.apiURL] = global[Global.apiURL]?.withTrailingSlash
            apiURL = global[Global.apiURL]
        }
        guard let url = apiURL else { throw ConfigError("no global VictorOps URL set") }
        apiURL = url.withTrailingSlash
        guard global.supply(&apiKey, file: &apiKeyFile, from: Global.apiKey, Global.apiKeyFile) else {
            throw ConfigError("no global VictorOps API Key set")
        }
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = true
    package static let defaultPause = GoDuration.zero
    package var destination: String? { nil }
    package var server: String { "" }

    package static let defaultTemplates = """
        {{ define "victorops.default.state_message" -}}
        {{ template "__annotation_values" . }}
        {{ template "__alerts_dense" . }}
        {{- end }}
        {{ define "victorops.default.entity_display_name" }}{{ template "__subject" . }}{{ end }}
        {{ define "victorops.default.monitoring_tool" }}{{ template "__alertmanager" . }}{{ end }}
        """
}

/// The keys of `global` for VictorOps.
private enum Global {
    static let apiURL = GlobalKey(
        "victorops_api_url", .url,
        default: WebURL(known: "https://alert.victorops.com/integrations/generic/20131114/alert/"))
    static let apiKey = GlobalKey("victorops_api_key", .secret)
    static let apiKeyFile = GlobalKey("victorops_api_key_file", .string)

    static let fields = [Field(apiURL), Field(apiKey), Field(apiKeyFile)]
}

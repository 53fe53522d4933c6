package import AMConfig
package import AMText

/// An entry of `opsgenie_configs`: alerts become alerts of OpsGenie.
package struct OpsGenieSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The key of an API integration. Default: `opsgenie_api_key` of `global`.
    package var apiKey = Secret()
    /// A file that contains the key. It is read at each attempt. Default: `opsgenie_api_key_file` of
    /// `global`.
    package var apiKeyFile = ""
    /// The URL of the OpsGenie API. Default: `opsgenie_api_url` of `global`.
    package var apiURL: WebURL?
    /// The title of the alert. At most 130 characters are sent.
    package var message = ""
    /// The description. At most 15,000 characters are sent.
    package var description = ""
    /// The source of the alert. At most 100 characters are sent.
    package var source = ""
    /// Details in addition to the common labels. At most 8,000 characters are sent.
    package var details: [String: String] = [:]
    /// The entity that the alert is about.
    package var entity = ""
    /// Who is responsible for the alert.
    package var responders: [Responder] = []
    /// Custom actions, separated by commas. At most 10 are sent.
    package var actions = ""
    /// Tags, separated by commas. At most 20 are sent, of at most 50 characters each.
    package var tags = ""
    /// An additional note.
    package var note = ""
    /// The priority, `P1` to `P5`. Any other value is not sent.
    package var priority = ""
    /// Whether later notifications update the message and the description of the alert.
    package var updatesAlerts = false

    /// Who should respond. All values are templates.
    package struct Responder: Sendable, Hashable {
        /// The ID. One of `id`, `name` and `username` is required.
        package var id = ""
        /// The name. With type `teams`, several names separated by commas.
        package var name = ""
        /// The user name.
        package var username = ""
        /// `team`, `teams`, `user`, `escalation` or `schedule`. Required.
        package var type = ""
    }

    private init() {}
}

extension OpsGenieSection.Responder {
    fileprivate static let section = Section.bare(
        "opsgenie.OpsGenieConfigResponder", zero: OpsGenieSection.Responder(),
        fields: [
            Field("id", \.id, .template), Field("name", \.name, .template),
            Field("username", \.username, .template), Field("type", \.type, .template),
        ])

    /// The types that OpsGenie supports.
    private static let types: Set = ["team", "teams", "user", "escalation", "schedule"]

    /// Source: notify/opsgenie/config.go.
    fileprivate func check() throws(ConfigError) {
        let shown = "opsGenieConfig responder {\(id) \(name) \(username) "
        if id.isEmpty && username.isEmpty && name.isEmpty {
            throw ConfigError("\(shown)\(type)} has to have at least one of id, username or name specified")
        }
        if type.contains("{{") {
            if let fault = BuiltIn.syntaxFault(type) {
                throw ConfigError("\(shown)\(type)} type contains invalid template syntax: \(fault)")
            }
            return
        }
        let type = type.lowercased()
        guard Self.types.contains(type) else {
            throw ConfigError(
                "\(shown)\(type)} type does not match valid options ^(team|teams|user|escalation|schedule)$")
        }
    }
}

extension OpsGenieSection: IntegrationSection {
    package static let kind = "opsgenie"
    package static let typeName = "opsgenie.OpsGenieConfig"
    package static var nullError: String? { nil }
    package static var globalFields: [Field<GlobalSettings>] { Global.fields }
    package static var opensIncidents: Bool { true }

    private static var standard: OpsGenieSection {
        var section = OpsGenieSection()
        section.sendResolved = true
        section.message = BuiltIn.call("opsgenie.default.message")
        section.description = BuiltIn.call("opsgenie.default.description")
        section.source = BuiltIn.call("opsgenie.default.source")
        return section
    }

    /// Source: notify/opsgenie/config.go.
    package static let section = Section(
        "opsgenie.plain", zero: OpsGenieSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("api_key", \.apiKey, .secretTemplate),
            Field("api_key_file", \.apiKeyFile, .string),
            Field("api_url", \.apiURL, .url),
            Field("message", \.message, .template),
            Field("description", \.description, .template),
            Field("source", \.source, .template),
            Field("details", \.details, .map(.template)),
            Field("entity", \.entity, .template),
            Field("responders", \.responders, .list(Responder.section.type)),
            Field("actions", \.actions, .template),
            Field("tags", \.tags, .template),
            Field("note", \.note, .template),
            Field("priority", \.priority, .template),
            Field("update_alerts", \.updatesAlerts, .bool),
        ]
    ) { (opsGenie, _) throws(ConfigError) in
        try KeyConflict.unlessAtMostOne(
            [!opsGenie.apiKey.isEmpty, !opsGenie.apiKeyFile.isEmpty], "api_key & api_key_file")
        for responder in opsGenie.responders { try responder.check() }
    }

    /// The key and the key file are inherited separately. If the URL is inherited, its trailing slash is also
    /// added in `global`, so the printed configuration shows it there too.
    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
        if apiURL == nil {
            global[Global.apiURL] = global[Global.apiURL]?.withTrailingSlash
            apiURL = global[Global.apiURL]
        }
        guard let url = apiURL else { throw ConfigError("no global OpsGenie URL set") }
        apiURL = url.withTrailingSlash
        guard global.supply(&apiKey, file: &apiKeyFile, from: Global.apiKey, Global.apiKeyFile) else {
            throw ConfigError("no global OpsGenie API Key set either inline or in a file")
        }
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = true
    package static let defaultPause = GoDuration.zero
    package var destination: String? { nil }
    package var server: String { apiURL.host }

    package static let defaultTemplates = """
        {{ define "opsgenie.default.message" }}{{ template "__subject" . }}{{ end }}
        {{ define "opsgenie.default.description" -}}
        {{ template "__annotation_values" . }}
        {{ template "__alerts_dense" . }}
        {{- end }}
        {{ define "opsgenie.default.source" }}{{ template "__alertmanagerURL" . }}{{ end }}
        """
}

/// The keys of `global` for OpsGenie.
private enum Global {
    static let apiURL = GlobalKey(
        "opsgenie_api_url", .url, default: WebURL(known: "https://api.opsgenie.com/"))
    static let apiKey = GlobalKey("opsgenie_api_key", .secret)
    static let apiKeyFile = GlobalKey("opsgenie_api_key_file", .string)

    static let fields = [Field(apiURL), Field(apiKey), Field(apiKeyFile)]
}

package import AMConfig
package import AMText

/// An entry of `pagerduty_configs`: alerts become events of PagerDuty's Events API, version 2 with a routing
/// key, version 1 with a service key.
package struct PagerDutySection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The integration key for the Events API v1. This or `routing_key` is required.
    package var serviceKey = Secret()
    /// A file that contains the service key. It is read at each attempt.
    package var serviceKeyFile = ""
    /// The integration key for the Events API v2. This or `service_key` is required.
    package var routingKey = Secret()
    /// A file that contains the routing key. It is read at each attempt.
    package var routingKeyFile = ""
    /// The URL of the Events API v2. Default: `pagerduty_url` of `global`.
    package var url: WebURL?
    /// The name of the monitoring system.
    package var client = ""
    /// The URL of the monitoring system.
    package var clientURL = ""
    /// The summary of the incident. At most 1,024 characters are sent.
    package var description = ""
    /// Details of the incident, in addition to `firing`, `resolved`, `num_firing` and `num_resolved`.
    package var details: [String: YAMLValue] = [:]
    /// Images of the incident. An image without `src` is not sent.
    package var images: [Image] = []
    /// Links of the incident. A link without `href` is not sent.
    package var links: [Link] = []
    /// The system that the incident is about. Default: the value of `client`.
    package var source = ""
    /// `critical`, `error`, `warning` or `info`. Any other value is sent as `error`.
    package var severity = ""
    /// The class of the event.
    package var classText = ""
    /// The affected component.
    package var component = ""
    /// The group of components.
    package var group = ""
    /// The time limit of one attempt. 0: what remains of `group_interval`.
    package var timeout = GoDuration.zero

    /// A picture beside the incident; all members are templates.
    package struct Image: Sendable, Hashable {
        /// The URL of the image.
        package var source = ""
        /// The alternative text.
        package var alt = ""
        /// The URL that the image opens.
        package var href = ""
    }

    /// A link beside the incident; both members are templates.
    package struct Link: Sendable, Hashable {
        /// The URL.
        package var href = ""
        /// The text of the link.
        package var text = ""
    }

    private init() {}
}

extension PagerDutySection.Image {
    fileprivate static let section = Section.bare(
        "pagerduty.PagerdutyImage", zero: PagerDutySection.Image(),
        fields: [
            Field("src", \.source, .template), Field("alt", \.alt, .template),
            Field("href", \.href, .template),
        ])
}

extension PagerDutySection.Link {
    fileprivate static let section = Section.bare(
        "pagerduty.PagerdutyLink", zero: PagerDutySection.Link(),
        fields: [Field("href", \.href, .template), Field("text", \.text, .template)])
}

extension PagerDutySection: IntegrationSection {
    package static let kind = "pagerduty"
    package static let typeName = "pagerduty.PagerdutyConfig"
    package static var globalFields: [Field<GlobalSettings>] { Global.fields }
    package static var opensIncidents: Bool { true }

    private static var standard: PagerDutySection {
        var section = PagerDutySection()
        section.sendResolved = true
        section.description = "{{ template \"pagerduty.default.description\" .}}"
        section.client = BuiltIn.call("pagerduty.default.client")
        section.clientURL = BuiltIn.call("pagerduty.default.clientURL")
        return section
    }

    /// Details that are sent unless the configuration has others with these names.
    private static let standardDetails: [String: YAMLValue] = [
        "firing": .text("{{ .Alerts.Firing | toJson }}"),
        "resolved": .text("{{ .Alerts.Resolved | toJson }}"),
        "num_firing": .text("{{ .Alerts.Firing | len }}"),
        "num_resolved": .text("{{ .Alerts.Resolved | len }}"),
    ]

    /// Source: notify/pagerduty/config.go.
    package static let section = Section(
        "pagerduty.plain", zero: PagerDutySection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("service_key", \.serviceKey, .secretTemplate),
            Field("service_key_file", \.serviceKeyFile, .string),
            Field("routing_key", \.routingKey, .secretTemplate),
            Field("routing_key_file", \.routingKeyFile, .string),
            Field("url", \.url, .url),
            Field("client", \.client, .template),
            Field("client_url", \.clientURL, .template),
            Field("description", \.description, .template),
            Field("details", \.details, .templateMap),
            Field("images", \.images, .list(Image.section.type)),
            Field("links", \.links, .list(Link.section.type)),
            Field("source", \.source, .template),
            Field("severity", \.severity, .template),
            Field("class", \.classText, .template),
            Field("component", \.component, .template),
            Field("group", \.group, .template),
            Field("timeout", \.timeout, .goDuration, print: .always),
        ]
    ) { (pagerDuty, _) throws(ConfigError) in
        try pagerDuty.checkKeys()
        pagerDuty.details.merge(standardDetails) { given, _ in given }
        if pagerDuty.source.isEmpty { pagerDuty.source = pagerDuty.client }
    }

    private func checkKeys() throws(ConfigError) {
        if routingKey.isEmpty && serviceKey.isEmpty && routingKeyFile.isEmpty && serviceKeyFile.isEmpty {
            throw ConfigError("missing service or routing key in PagerDuty config")
        }
        try KeyConflict.unlessAtMostOne(
            [!routingKey.isEmpty, !routingKeyFile.isEmpty], "routing_key & routing_key_file")
        try KeyConflict.unlessAtMostOne(
            [!serviceKey.isEmpty, !serviceKeyFile.isEmpty], "service_key & service_key_file")
    }

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
        url = url ?? global[Global.url]
        if url == nil { throw ConfigError("no global PagerDuty URL set") }
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = true
    package static let defaultPause = GoDuration.zero
    package var destination: String? { nil }
    package var server: String { url.host }

    package static let defaultTemplates = """
        {{ define "pagerduty.default.description" }}{{ template "__subject" . }}{{ end }}
        {{ define "pagerduty.default.client" }}{{ template "__alertmanager" . }}{{ end }}
        {{ define "pagerduty.default.clientURL" }}{{ template "__alertmanagerURL" . }}{{ end }}
        {{ define "pagerduty.default.instances" }}{{ template "__text_alert_list" . }}{{ end }}
        """
}

/// The keys of `global` for PagerDuty.
private enum Global {
    static let url = GlobalKey(
        "pagerduty_url", .url, default: WebURL(known: "https://events.pagerduty.com/v2/enqueue"))

    static let fields = [Field(url)]
}

package import AMConfig
package import AMText

/// An entry of `incidentio_configs`: alerts are posted to an alert source of incident.io.
package struct IncidentioSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// Whether `http` was taken from `global`.
    private var isHTTPInherited = false
    /// The URL of the alert source. Required, unless `url_file` is set.
    package var url: WebURL?
    /// A file that contains the URL. It is read at each attempt.
    package var urlFile = ""
    /// The token of the alert source. Required, unless the file or `http_config.authorization` is set.
    package var alertSourceToken = Secret()
    /// A file that contains the token. It is read when the configuration is loaded.
    package var alertSourceTokenFile = ""
    /// The maximum number of alerts in one message. 0 means no limit.
    package var maxAlerts: UInt64 = 0
    /// The time limit of one attempt. 0: what remains of `group_interval`.
    package var timeout = GoDuration.zero
    /// Additional fields of the message.
    package var metadata: [String: String] = [:]

    private init() {}
}

extension IncidentioSection: IntegrationSection {
    package static let kind = "incidentio"
    package static let typeName = "incidentio.IncidentioConfig"
    package static var opensIncidents: Bool { true }

    private static var standard: IncidentioSection {
        var section = IncidentioSection()
        section.sendResolved = true
        return section
    }

    /// Source: notify/incidentio/config.go.
    package static let section = Section(
        "incidentio.plain", zero: IncidentioSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("url", \.url, .url, print: .always),
            Field("url_file", \.urlFile, .string, print: .always),
            Field("alert_source_token", \.alertSourceToken, .secret),
            Field("alert_source_token_file", \.alertSourceTokenFile, .string),
            Field("max_alerts", \.maxAlerts, .uint64, print: .always),
            Field("timeout", \.timeout, .goDuration, print: .always),
            Field("metadata", \.metadata, .map(.template)),
        ]
    ) { (incident, _) throws(ConfigError) in
        try incident.check()
    }

    private func check() throws(ConfigError) {
        if url == nil && urlFile.isEmpty {
            throw ConfigError("one of url or url_file must be configured")
        }
        if url != nil && !urlFile.isEmpty {
            throw ConfigError("at most one of url & url_file must be configured")
        }
        if !alertSourceToken.isEmpty && !alertSourceTokenFile.isEmpty {
            throw ConfigError(
                "at most one of alert_source_token & alert_source_token_file must be configured")
        }
        guard let http else { return }
        let hasToken = !alertSourceToken.isEmpty || !alertSourceTokenFile.isEmpty
        if http.authorization != nil && hasToken {
            throw ConfigError(
                """
                cannot specify alert_source_token or alert_source_token_file \
                when using http_config.authorization
                """)
        }
        if http.authorization == nil && !hasToken {
            throw ConfigError(
                """
                at least one of alert_source_token, alert_source_token_file \
                or http_config.authorization must be configured
                """)
        }
    }

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        isHTTPInherited = http == nil
        http = HTTPClientSettings.inherited(http, from: global.http)
    }

    /// Resolves relative paths only in an `http_config` that is inherited from `global`. As in Alertmanager,
    /// paths in the entry's own `http_config` stay relative to the working directory.
    package mutating func resolvePaths(in directory: String) {
        if isHTTPInherited { http?.resolvePaths(in: directory) }
    }

    package static let rings = true
    package static let defaultPause = GoDuration.zero
    package var destination: String? { nil }
    package var server: String { "" }

    package static let defaultTemplates = ""
}

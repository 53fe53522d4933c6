package import AMConfig
internal import AMMessages
import AMTemplate
package import AMText

/// An entry of `webhook_configs`: alerts are posted as JSON to a URL.
package struct WebhookSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The URL to which notifications are posted. Required, unless `url_file` is set.
    package var url = Secret()
    /// A file that contains the URL. It is read at each attempt.
    package var urlFile = ""
    /// The maximum number of alerts in one message. 0 means no limit.
    package var maxAlerts: UInt64 = 0
    /// The time limit of one attempt. 0: what remains of `group_interval`.
    package var timeout = GoDuration.zero
    /// JSON that replaces the default body. All strings in it are templates, and their results [may become other
    /// types](delivery.md#payload).
    package var payload = YAMLValue.null
    /// `true`: the strings in `payload` stay strings. `false`: they are all parsed as YAML, as in Alertmanager.
    /// Default: JSON and intended YAML are parsed.
    var payloadAsText: Bool?
    /// `POST`, `PUT`, `PATCH`, or `GET`, which has no body. Default: `POST`.
    var method = ""
    /// A body that replaces the default body. It is sent exactly as it is rendered.
    var body = ""
    /// The content type of `body`. Default: `application/json`.
    var contentType = ""
    /// The fields of a form that replaces the default body. The server encodes them.
    var form: [String: String] = [:]
    /// A regular expression that must [match](delivery.md#errors-with-status-200) somewhere in the body of a
    /// response.
    var successPattern = ""
    /// The secret that [signs](delivery.md#signatures) each attempt: `whsec_` followed by Base64.
    var signingSecret = Secret()
    /// A file that contains the secret. It is read at each attempt.
    var signingSecretFile = ""

    private init() {}
}

extension WebhookSection: IntegrationSection {
    package static let kind = "webhook"
    package static let typeName = "webhook.WebhookConfig"

    private static var standard: WebhookSection {
        var section = WebhookSection()
        section.sendResolved = true
        return section
    }

    /// Source: notify/webhook/config.go.
    package static let section = Section(
        "webhook.plain", zero: WebhookSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("url", \.url, .templateURL),
            Field("url_file", \.urlFile, .string, print: .always),
            Field("max_alerts", \.maxAlerts, .uint64, print: .always),
            Field("timeout", \.timeout, .goDuration, print: .always),
            Field("payload", \.payload, .templateTree),
            Field("payload_as_text", \.payloadAsText, .optional(.bool)).own(),
            Field("method", \.method, .string).own(),
            Field("body", \.body, .template).own(),
            Field("content_type", \.contentType, .string).own(),
            Field("form", \.form, .map(.template)).own(),
            Field("success_pattern", \.successPattern, .string).own(),
            Field("signing_secret", \.signingSecret, .secret).own(),
            Field("signing_secret_file", \.signingSecretFile, .string).own(),
        ]
    ) { (webhook, _) throws(ConfigError) in
        if webhook.url.isEmpty && webhook.urlFile.isEmpty {
            throw ConfigError("one of url or url_file must be configured")
        }
        if !webhook.url.isEmpty && !webhook.urlFile.isEmpty {
            throw ConfigError("at most one of url & url_file must be configured")
        }
        try webhook.checkRequest()
        _ = try webhook.compiledSuccessPattern()
        try webhook.signingKey.check()
        if let secrets = webhook.signingKey.written, WebhookSignature(secrets: secrets) == nil {
            throw ConfigError(WebhookSignature.requirement)
        }
    }

    private func checkRequest() throws(ConfigError) {
        guard ["", "POST", "PUT", "PATCH", "GET"].contains(method) else {
            throw ConfigError("method must be POST, PUT, PATCH or GET, not \(Quote.quote(method))")
        }
        let bodies = [!payload.isNull, !body.isEmpty, !form.isEmpty].count { $0 }
        if bodies > 1 { throw ConfigError("at most one of payload, body & form must be configured") }
        if bodies > 0 && method == "GET" { throw ConfigError("method GET has no payload, body or form") }
        if payloadAsText == true && payload.isNull { throw ConfigError("payload_as_text needs payload") }
        if !contentType.isEmpty && body.isEmpty { throw ConfigError("content_type needs body") }
        guard contentType.utf8.allSatisfy({ (0x20..<0x7F).contains($0) }) else {
            throw ConfigError("content_type must be one line of ASCII, not \(Quote.quote(contentType))")
        }
    }

    var signingKey: SecretKey { SecretKey("signing_secret", signingSecret, file: signingSecretFile) }

    /// Compiles `success_pattern`, or returns nil if it is not set.
    func compiledSuccessPattern() throws(ConfigError) -> Regexp? {
        do throws(RegexpError) {
            return successPattern.isEmpty ? nil : try Regexp(successPattern)
        } catch {
            throw ConfigError("success_pattern: " + error.text)
        }
    }

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
    }

    package mutating func resolvePaths(in directory: String) {
        http?.resolvePaths(in: directory)
    }

    package static let rings = true
    package static let defaultPause = GoDuration.zero
    package var destination: String? { urlFile.isEmpty ? url.revealed : urlFile }
    /// The host and port of the URL. They are found by splitting, because the URL may be a template and so
    /// cannot be parsed.
    package var server: String {
        guard urlFile.isEmpty else { return urlFile }
        let parts = url.revealed.split { $0 == "/" || $0 == "?" }
        guard !url.revealed.hasPrefix("{{"), parts.count > 1 else { return url.revealed }
        return parts[1].split(separator: "@").last?.lowercased() ?? ""
    }

    package static let defaultTemplates = ""
}

extension FieldType where Value == Secret {
    /// A secret URL that may be a template. The syntax check knows only the functions that are built into
    /// Go's template language.
    /// Source: config/common/url.go SecretTemplateURL.
    fileprivate static let templateURL = FieldType.checked(.secretTemplate(named: "common.plain")) {
        (secret, _) throws(ConfigError) in
        let text = secret.revealed
        if text.isEmpty || text == Secret.mask { return }
        if text.contains("{{") {
            var plain = TemplateSet(functions: FunctionTable())
            do throws(TemplateError) {
                try plain.parse(text, name: "")
            } catch {
                throw ConfigError("invalid template syntax: " + AddressMask.withoutQuotes(error.message))
            }
            return
        }
        do throws(ConfigError) {
            _ = try WebURL(secret: text)
        } catch {
            throw ConfigError("invalid URL: " + error.text)
        }
    }
}

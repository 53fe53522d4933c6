internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

/// Posts each notification as JSON to an alert source of incident.io.
///
/// 429 and 5xx are retried.
final class Incidentio: SingleRequestIntegration {
    /// The maximum body size that incident.io accepts, in bytes.
    private static let maxBodyBytes = 512 << 10
    /// The length, in Unicode scalars, to which annotations are truncated if a single alert is too large.
    private static let maxAnnotationLength = 10_000

    private let address: SecretAddress
    private let client: HTTPClientOptions
    /// Why the token file is not text. It fails the deliveries, not the configuration.
    private let tokenProblem: String?
    private let maxAlerts: Int
    private let timeout: GoDuration
    /// Sorted by name in byte order.
    private let metadata: [(name: String, value: MessageTemplate)]

    /// A token file is read here, once.
    init(_ section: IncidentioSection, _ resources: IntegrationResources) throws(ConfigError) {
        address = SecretAddress(section.url, file: section.urlFile)
        maxAlerts = Int(clamping: section.maxAlerts)
        timeout = section.timeout
        metadata = section.metadata.sorted { $0.key.precedesByBytes($1.key) }.map {
            ($0.key, resources.text($0.value))
        }
        var client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        var tokenProblem: String?
        switch try Self.token(section, resources) {
        case .success(let token)?: client.authorization = .credentials(type: "Bearer", .inline(token))
        case .failure(let failure)?: tokenProblem = failure.text + ", and reload"
        case nil: break
        }
        (self.client, self.tokenProblem) = (client, tokenProblem)
    }

    private static func token(
        _ section: IncidentioSection, _ resources: IntegrationResources
    ) throws(ConfigError) -> Result<String, FileAccess.Failure>? {
        if !section.alertSourceToken.isEmpty { return .success(section.alertSourceToken.revealed) }
        if section.alertSourceTokenFile.isEmpty { return nil }
        do throws(FileAccess.Failure) {
            let path: String = section.alertSourceTokenFile
            return SecretFileText.secret(in: try resources.files.read(path), of: path)
        } catch {
            throw ConfigError("failed to read alert_source_token_file: \(error.text)")
        }
    }

    var secretFiles: [String?] { [address.path] }

    /// Source: notify/incidentio/incidentio.go.
    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        if let tokenProblem { throw DeliveryFailure(tokenProblem, mayRetry: false) }
        let url = try address.value(in: secrets, errorPrefix: "read url_file: ")
        return ServiceRequest(
            url: url, body: body(notification, context), client: client, timeout: (timeout, "incident.io"))
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try StatusRule.check(exchange.response, details: Self.details(exchange.response.body))
        return Receipt()
    }

    /// Renders `metadata`. Its templates list only the first `max_alerts` alerts.
    private func renderedMetadata(_ notification: Notification, _ context: IntegrationContext) -> LabelSet {
        guard !metadata.isEmpty else { return LabelSet() }
        let rendering = Rendering(notification, over: context, maxAlerts: maxAlerts)
        return LabelSet(
            sorted: metadata.map { Label($0.name, rendering.optional($0.value, "metadata.\($0.name)")) })
    }

    /// The whole notification, or as much of it as incident.io accepts: its first alert, with shorter
    /// annotations if necessary.
    private func body(_ notification: Notification, _ context: IntegrationContext) -> [UInt8] {
        let metadata = renderedMetadata(notification, context)
        func message(_ notification: Notification) -> MessageJSON {
            var message = MessageJSON(notification, maxAlerts: maxAlerts, externalURL: context.externalURL)
            (message.version, message.metadata) = ("1", metadata)
            return message
        }
        let whole = message(notification).bytes()
        guard whole.count > Self.maxBodyBytes else { return whole }
        var short = message(notification).bytes(showing: 1)
        if short.count > Self.maxBodyBytes {
            var notification = notification
            notification.alerts = notification.alerts.map { alert in
                var alert = alert
                alert.annotations = LabelSet(
                    sorted: alert.annotations.labels.map {
                        Label($0.name, Truncate.runes($0.value, Self.maxAnnotationLength).text)
                    })
                return alert
            }
            short = message(notification).bytes(showing: 1)
        }
        let sizes = [
            LogField("original_size", .int(whole.count)), LogField("final_size", .int(short.count)),
            LogField("max_size", .int(Self.maxBodyBytes)),
        ]
        let warning = "Truncated alert content due to incident.io payload size limit"
        if short.count > Self.maxBodyBytes {
            context.log(.error, warning + ", but still exceeds limit", notification, sizes)
        } else {
            context.log(.warn, warning, notification, sizes)
        }
        return short
    }

    /// Returns the error details in a response body, or an empty string if they cannot be parsed.
    private static func details(_ body: [UInt8]) -> String {
        guard let json = try? JSONValue(parsing: body), json.object != nil else { return "" }
        var parts: [String] = []
        for key in ["message", "error"] {
            guard let value = json[key], !value.isNull else { continue }
            guard let text = value.string else { return "" }
            if !text.isEmpty { parts.append(text) }
        }
        if let value = json["errors"], !value.isNull {
            guard let list = value.array else { return "" }
            let texts = list.compactMap { $0.isNull ? "" : $0.string }
            guard texts.count == list.count else { return "" }
            if !texts.isEmpty { parts.append(texts.joined(separator: ", ")) }
        }
        return parts.joined(separator: ": ")
    }
}

internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMTemplate
internal import AMText

/// Sends each notification to a URL, by default as a POST with JSON.
///
/// A 2xx is a success, unless `success_pattern` or `WebhookVerdict` says otherwise. 5xx and broken connections
/// are retried, everything else fails at once. The URL is a secret, and is never printed.
final class Webhook: SingleRequestIntegration {
    private let address: SecretText
    /// The URL, if it has neither to be read from a file nor to be rendered.
    private let plainURL: String?
    /// The maximum number of alerts in one message, or 0 for no limit.
    private let maxAlerts: Int
    /// The timeout of one attempt. If zero, only the flush's deadline applies.
    private let timeout: GoDuration
    private let client: HTTPClientOptions
    private let warned = WarnedOnce()
    private let method: String
    /// The custom body, or nil for the default JSON message.
    private let body: WebhookBody?
    /// The pattern that the body of a 2xx response must match, or nil to accept any body.
    private let successPattern: Regexp?
    /// Nil if requests are not signed.
    private let signingKey: SecretKey?

    /// - Throws: An error if the client's settings are invalid.
    init(_ section: WebhookSection, _ resources: IntegrationResources) throws(ConfigError) {
        address = SecretText(section.url, file: section.urlFile, resources)
        plainURL = Self.plainURL(of: address)
        maxAlerts = Int(clamping: section.maxAlerts)
        timeout = section.timeout
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        method = section.method.isEmpty ? "POST" : section.method
        body = WebhookBody(section, resources)
        successPattern = try section.compiledSuccessPattern()
        signingKey = section.signingKey.isSet ? section.signingKey : nil
    }

    var secretFiles: [String?] { [address.path, signingKey?.path] }

    /// Source: notify/webhook/webhook.go.
    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let message = MessageJSON(notification, maxAlerts: maxAlerts, externalURL: context.externalURL)
        let url: String
        let bytes: [UInt8]
        if let plain = plainURL, body == nil {
            // The usual case needs no template data.
            url = plain
            bytes = message.bytes()
        } else {
            let rendering = Rendering(notification, over: context, maxAlerts: maxAlerts)
            url = try self.url(rendering, secrets)
            bytes = body?.bytes(rendering, warned) ?? message.bytes()
        }
        var headers: [HTTPFields.Field] = []
        if let signing = try signingKey?.value(in: secrets) {
            guard let signature = WebhookSignature(secrets: signing) else {
                throw DeliveryFailure(WebhookSignature.requirement, mayRetry: false)
            }
            headers = signature.headers(id: notification.uuid, body: bytes, over: context)
        }
        return ServiceRequest(
            method: method, url: url, body: bytes, contentType: body.map(\.contentType) ?? WebhookBody.json,
            headers: headers, client: client, timeout: (timeout, "webhook"))
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        let (response, notification, context) = (exchange.response, exchange.notification, exchange.context)
        try StatusRule.check(response)
        if let successPattern {
            try WebhookVerdict.check(response, matches: successPattern)
            return Receipt()
        }
        let rejection: WebhookVerdict.Rejection? = WebhookVerdict.rejection(in: response)
        // A rejected resolution only gets a warning, because each node would repeat it at each flush.
        if notification.isFiring, let failure = WebhookVerdict.failure(of: response, rejection) {
            throw failure
        }
        if response.followsDroppedBody, warned.isFirst("redirect") {
            // Only warn, and do not fail: Google Apps Script reports success with such a redirect.
            context.log(
                .warn,
                "A redirect turned the request into a GET, which counts as a success; set success_pattern",
                notification, notification.entryFields)
        } else if let rejection, warned.isFirst("success_pattern") {
            context.log(
                .warn,
                "A response that looks like an error counts as a success; set success_pattern",
                notification, notification.entryFields + [LogField("response", rejection.text)])
        }
        return Receipt()
    }

    private static func plainURL(of address: SecretText) -> String? {
        guard case .text(let template) = address, template.compiled == nil else { return nil }
        return template.source.isEmpty ? nil : template.source
    }

    private func url(_ rendering: Rendering, _ secrets: SecretValues) throws(DeliveryFailure) -> String {
        let template: MessageTemplate = try address.template(in: secrets, errorPrefix: "read url_file: ")
        var url: String
        do throws(DeliveryFailure) {
            url = try rendering.text(template)
        } catch {
            throw error.prefixed("failed to template webhook URL: ")
        }
        url = url.trimmingWhiteSpace()
        guard !url.isEmpty else {
            throw DeliveryFailure("webhook URL is empty after templating", mayRetry: false)
        }
        return url
    }
}

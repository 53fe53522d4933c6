package import AMBytes
package import AMModel
package import AMTemplate
package import AMText

/// Sends each notification to a URL, by default as a POST with JSON.
///
/// A 2xx is a success, unless `success_pattern` says otherwise. 5xx and broken connections are retried,
/// everything else fails at once. The URL is a secret, and is never printed.
package struct Webhook: Integration {
    /// The URL, which is a template.
    package enum Address: Sendable {
        case url(MessageTemplate)
        /// The path of a file that is read at each attempt, and the named templates that its URL may call.
        case file(String, TemplateSet)
    }
    private let address: Address
    /// The URL, if it has neither to be read from a file nor to be rendered.
    private let plainURL: String?
    /// The maximum number of alerts in one message, or 0 for no limit.
    private let maxAlerts: Int
    /// The timeout of one attempt. If zero, only the flush's deadline applies.
    private let timeout: GoDuration
    @Indirect private var client: HTTPClientOptions
    private let warned = WarnedOnce()
    var method = "POST"
    /// The custom body, or nil for the default JSON message.
    @Indirect var body: WebhookBody? = nil
    /// The pattern that the body of a 2xx response must match, or nil to accept any body.
    var successPattern: Regexp?
    /// Nil if requests are not signed.
    @Indirect var signingKey: SecretKey? = nil

    package init(address: Address, maxAlerts: Int, timeout: GoDuration, client: HTTPClientOptions) {
        self.address = address
        plainURL = Self.plainURL(of: address)
        self.maxAlerts = maxAlerts
        self.timeout = timeout
        self.client = client
    }

    /// Source: notify/webhook/webhook.go.
    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let message = MessageJSON(notification, maxAlerts: maxAlerts, externalURL: context.externalURL)
        let url: String
        let bytes: [UInt8]
        if let plain = plainURL, body == nil {
            // The usual case needs no template data.
            url = plain
            bytes = message.bytes()
        } else {
            var shown = notification
            shown.alerts = Array(message.alerts)
            let rendering = Rendering(shown, over: context)
            url = try await destination(rendering, context)
            bytes = body?.bytes(rendering, warned) ?? message.bytes()
        }
        let sender = AttemptHTTPClient(notification, over: context, by: client).limited(
            to: timeout, of: "webhook")
        let headers = signingKey == nil ? [] : try await signature(of: bytes, notification, context)
        let type = body.map(\.contentType) ?? WebhookBody.json
        let response = try await sender.response(to: method, url, bytes, headers, as: type)
        try StatusRule.check(response)
        if let successPattern {
            try WebhookVerdict.check(response, matches: successPattern)
        } else if response.followsDroppedBody, warned.isFirst("redirect") {
            // Only warn, and do not fail: Google Apps Script reports success with such a redirect.
            context.log(
                .warn,
                "A redirect turned the request into a GET, which counts as a success; set success_pattern",
                notification, notification.entryFields)
        } else if let rejection = WebhookVerdict.rejection(in: response), warned.isFirst("success_pattern") {
            context.log(
                .warn,
                "A response that looks like an error counts as a success; set success_pattern",
                notification, notification.entryFields + [LogField("response", rejection)])
        }
        return Receipt()
    }

    /// - Throws: An error if the secret's file cannot be read or does not contain a valid secret.
    private func signature(
        of body: [UInt8], _ notification: Notification, _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> [HTTPFields.Field] {
        guard let signature = try await WebhookSignature(secrets: signingKey?.current(context) ?? "") else {
            throw DeliveryFailure(WebhookSignature.requirement, mayRetry: false)
        }
        return signature.headers(id: notification.uuid, body: body, over: context)
    }

    private static func plainURL(of address: Address) -> String? {
        guard case .url(let template) = address, template.compiled == nil else { return nil }
        let url = template.source.trimmingWhiteSpace()
        return url.isEmpty ? nil : url
    }

    private func destination(
        _ rendering: Rendering, _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> String {
        let template: MessageTemplate
        switch address {
        case .url(let given): template = given
        case .file(let path, let set):
            let text = try await SecretAddress.file(path).current(context, key: "url_file")
            template = MessageTemplate(text, as: .text, in: set)
        }
        var url: String
        do throws(DeliveryFailure) {
            url = try rendering.text(template.asSecret())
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

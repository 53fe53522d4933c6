package import AMBytes
package import AMCore
package import AMTemplate
package import AMText

/// POSTs each notification as JSON to a URL.
///
/// Any 2xx is a success, 5xx and broken connections are retried, everything else fails at once. The URL is a
/// secret, and is never printed.
package struct Webhook: Integration {
    /// The URL, which is a template.
    package enum Address: Sendable {
        case url(MessageTemplate)
        /// Read at each attempt. Templates in the file may call those of the set.
        case file(String, TemplateSet)
    }
    private let address: Address
    /// The URL, if it has neither to be read from a file nor to be rendered.
    private let plainURL: String?
    /// The most alerts in one message; 0: all.
    private let maxAlerts: Int
    /// The time limit of one attempt; zero: only the flush's deadline.
    private let timeout: GoDuration
    /// Replaces the usual body.
    private let payload: TemplatedYAML?
    @Indirect private var client: HTTPClientOptions

    package init(
        address: Address, maxAlerts: Int, timeout: GoDuration, payload: TemplatedYAML? = nil,
        client: HTTPClientOptions
    ) {
        self.address = address
        plainURL = Self.plainURL(of: address)
        self.maxAlerts = maxAlerts
        self.timeout = timeout
        self.payload = payload
        self.client = client
    }

    /// Source: notify/webhook/webhook.go.
    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let message = MessageJSON(notification, maxAlerts: maxAlerts, externalURL: context.externalURL)
        let url: String
        let body: [UInt8]
        if let plain = plainURL, payload == nil {
            // The usual case needs no template data.
            url = plain
            body = message.bytes()
        } else {
            var shown = notification
            shown.alerts = Array(message.alerts)
            let rendering = Rendering(shown, over: context)
            url = try await destination(rendering, context)
            body = self.body(message, rendering)
        }
        let sender = AttemptHTTPClient(notification, over: context, by: client).limited(
            to: timeout, of: "webhook")
        try StatusRule.check(try await sender.post(body, to: url))
        return Receipt()
    }

    private static func plainURL(of address: Address) -> String? {
        guard case .url(let template) = address, template.compiled == nil else { return nil }
        let url = template.source.trimmingWhiteSpace()
        return url.isEmpty ? nil : url
    }

    private func body(_ message: MessageJSON, _ rendering: Rendering) -> [UInt8] {
        guard let payload else { return message.bytes() }
        var body: [UInt8] = []
        payload.message(rendering, "payload").append(to: &body)
        body.append(0x0A)
        return body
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

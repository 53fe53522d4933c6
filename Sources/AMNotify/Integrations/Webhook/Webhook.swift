internal import AMBytes
package import AMMessages
package import AMModel
package import AMTemplate
package import AMText

/// Sends each notification to a URL, by default as a POST with JSON.
///
/// A 2xx is a success, unless `success_pattern` or `WebhookVerdict` says otherwise. 5xx and broken connections
/// are retried, everything else fails at once. The URL is a secret, and is never printed.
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

    /// What an attempt keeps while it waits for the response.
    private struct Request {
        let sender: AttemptHTTPClient
        let url: String
        let body: [UInt8]
        let headers: [HTTPFields.Field]
        let contentType: String?
    }

    /// In a storm, thousands of attempts wait here, each with all locals of this function. So the large values
    /// are in synchronous functions that are not inlined.
    /// Source: notify/webhook/webhook.go.
    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let secrets: Secrets = try await currentSecrets(context)
        let request: Request = try makeRequest(notification, secrets, context)
        let response: IncomingResponse = try await request.sender.response(
            to: method, request.url, request.body, request.headers, as: request.contentType)
        return try receipt(for: response, notification, context)
    }

    /// The settings that may be in files, which are read at each attempt.
    private struct Secrets {
        /// The content of `url_file`.
        var url: String = ""
        var signing: String?
    }

    @inline(never)
    private func currentSecrets(_ context: IntegrationContext) async throws(DeliveryFailure) -> Secrets {
        var secrets = Secrets()
        if case .file(let path, _) = address {
            secrets.url = try await SecretAddress.file(path).current(context, key: "url_file")
        }
        secrets.signing = try await signingKey?.current(context)
        return secrets
    }

    @inline(never)
    private func makeRequest(
        _ notification: Notification, _ secrets: Secrets, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> Request {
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
            url = try destination(rendering, fileContent: secrets.url)
            bytes = body?.bytes(rendering, warned) ?? message.bytes()
        }
        var headers: [HTTPFields.Field] = []
        if let signing = secrets.signing {
            guard let signature = WebhookSignature(secrets: signing) else {
                throw DeliveryFailure(WebhookSignature.requirement, mayRetry: false)
            }
            headers = signature.headers(id: notification.uuid, body: bytes, over: context)
        }
        let sender = AttemptHTTPClient(notification, over: context, by: client)
        return Request(
            sender: sender.limited(to: timeout, of: "webhook"), url: url, body: bytes, headers: headers,
            contentType: body.map(\.contentType) ?? WebhookBody.json)
    }

    @inline(never)
    private func receipt(
        for response: IncomingResponse, _ notification: Notification, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> Receipt {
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

    private static func plainURL(of address: Address) -> String? {
        guard case .url(let template) = address, template.compiled == nil else { return nil }
        let url = template.source.trimmingWhiteSpace()
        return url.isEmpty ? nil : url
    }

    private func destination(_ rendering: Rendering, fileContent: String) throws(DeliveryFailure) -> String {
        let template: MessageTemplate =
            switch address {
            case .url(let given): given
            case .file(_, let set): MessageTemplate(fileContent, as: .text, in: set)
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

internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

/// Sends each notification to a user's devices through Pushover.
///
/// All parameters are in the URL, which is therefore a secret. Responses follow `StatusRule`.
/// Source: notify/pushover/pushover.go.
final class Pushover: SingleRequestIntegration {
    private let client: HTTPClientOptions
    private let userKey, token: SecretText
    private let title, message, url, urlTitle, device, sound, priority: MessageTemplate
    private let retry, expire, ttl: GoDuration
    private let isHTML: Bool
    private let isMonospace: Bool
    private let hasDefaultPriority: Bool
    private let base: String
    /// Asks Pushover whether a message was acknowledged. Nil if `ack_button` is not set.
    let receipts: PushoverReceipts?

    /// The maximum lengths that Pushover accepts, in Unicode scalars.
    private static let maxTitleLength = 250
    private static let maxMessageLength = 1024
    private static let maxURLLength = 512
    private static let maxURLTitleLength = 100

    init(_ section: PushoverSection, _ resources: IntegrationResources) throws(ConfigError) {
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        userKey = SecretText(section.userKey, file: section.userKeyFile, resources)
        token = SecretText(section.token, file: section.tokenFile, resources)
        title = resources.text(section.title)
        message = section.isHTML ? resources.html(section.message) : resources.text(section.message)
        url = resources.text(section.url)
        urlTitle = resources.text(section.urlTitle)
        device = resources.text(section.device)
        sound = resources.text(section.sound)
        priority = resources.text(section.priority)
        retry = section.clampedRetry
        expire = section.clampedExpire
        ttl = section.ttl
        isHTML = section.isHTML
        isMonospace = section.isMonospace
        hasDefaultPriority = section.priority == PushoverSection.defaultPriority
        var base = section.apiURL?.text ?? "https://api.pushover.net"
        while base.hasSuffix("/") { base.removeLast() }
        self.base = base
        let key = SecretKey("token", section.token, file: section.tokenFile)
        receipts = section.button.isOn ? PushoverReceipts(base: base, token: key, client: client) : nil
    }

    var secretFiles: [String?] { [userKey.path, token.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let parameters = try parameters(Rendering(notification, over: context), secrets)
        return ServiceRequest(
            url: base + "/1/messages.json?" + URLQuery.encode(URLQuery.sorted(parameters)),
            contentType: "text/plain", client: client, memo: parameters.first { $0.0 == "priority" }?.1 ?? "")
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        let (response, notification) = (exchange.response, exchange.notification)
        try Self.check(response)
        guard notification.buttonToken != nil, exchange.request.memo == "2" else { return Receipt() }
        return Receipt(keep: Self.values(keeping: response, of: notification, exchange.context))
    }

    /// Returns the notification log values that store the receipt, the ID with which Pushover is later asked
    /// whether the message was acknowledged. Returns nil if the response has no receipt. The message counts
    /// as delivered either way.
    private static func values(
        keeping response: IncomingResponse, of notification: Notification, _ context: IntegrationContext
    ) -> [LogEntry.ReceiverPair]? {
        guard let id = response.boundedJSON["receipt"]?.string, ButtonReceipt.isValid(id) else {
            context.log(
                .warn, "Pushover returned no receipt, so this message's button cannot acknowledge alerts",
                notification, [LogField("group_key", notification.groupKey)])
            return nil
        }
        return ButtonReceipt.values(keeping: id, of: notification, at: context.machine.now())
    }

    /// Applies `StatusRule`. Pushover also responds with 200 if the user has no device that gets the message.
    private static func check(_ response: IncomingResponse) throws(DeliveryFailure) {
        try StatusRule.check(response)
        guard let info = (try? JSONValue(parsing: response.body))?["info"]?.string,
            info.contains("no active devices")
        else { return }
        throw DeliveryFailure("error response from Pushover: \(info)", mayRetry: false, reason: .clientError)
    }

    private func parameters(
        _ rendering: Rendering, _ secrets: SecretValues
    ) throws(DeliveryFailure) -> [(String, String)] {
        let userText = try userKey.template(in: secrets, errorPrefix: "read user_key_file error: ")
        let tokenText = try token.template(in: secrets, errorPrefix: "read token_file error: ")
        var all = [
            ("user", try rendering.required(userText, "user_key")),
            ("token", try rendering.required(tokenText, "token")),
        ]
        let title = rendering.title(title, "title")
        all.append(("title", cut(rendering, title, Self.maxTitleLength, "title")))
        if isHTML { all.append(("html", "1")) }
        if isMonospace { all.append(("monospace", "1")) }
        let whole = rendering.factsIfBlank(
            rendering.message(message, "message"), of: message, beside: [title])
        let text = rendering.cut(
            whole, of: message, toRunes: Self.maxMessageLength,
            warning: "Truncated message", fields: Self.logFields(rendering)
        ).trimmingWhiteSpace()
        // Pushover rejects an empty message, even under a title.
        all.append(("message", text.isBlank ? "(no details)" : text))
        all.append(("url", cut(rendering, rendering.optional(url, "url"), Self.maxURLLength, "URL")))
        let urlTitle = rendering.optional(urlTitle, "url_title")
        all.append(("url_title", cut(rendering, urlTitle, Self.maxURLTitleLength, "URL title")))
        all.append(("priority", priorityText(rendering)))
        all.append(("retry", Self.seconds(retry)))
        all.append(("expire", Self.seconds(expire)))
        all.append(("device", rendering.optional(device, "device")))
        all.append(("sound", rendering.optional(sound, "sound")))
        if ttl >= .seconds(1) { all.append(("ttl", Self.seconds(ttl))) }
        return all
    }

    /// Renders the priority. Pushover rejects invalid priorities, so the default replaces them. For firing
    /// alerts the default is 2, which sounds until somebody acknowledges the message.
    private func priorityText(_ rendering: Rendering) -> String {
        let standard = rendering.notification.asksForAttention ? "2" : "0"
        if hasDefaultPriority { return standard }
        let text = rendering.optional(priority, "priority", orElse: standard).trimmingWhiteSpace()
        return ["", "-2", "-1", "0", "1", "2"].contains(text) ? text : standard
    }

    private func cut(_ rendering: Rendering, _ text: String, _ limit: Int, _ name: String) -> String {
        rendering.cut(text, toRunes: limit, warning: "Truncated \(name)", fields: Self.logFields(rendering))
    }

    /// The log fields that identify the group.
    private static func logFields(_ rendering: Rendering) -> [LogField] {
        let key = rendering.notification.groupKey
        return [LogField("group_key", key), LogField("incident", key)]
    }

    private static func seconds(_ duration: GoDuration) -> String {
        String(duration.nanoseconds / 1_000_000_000)
    }
}

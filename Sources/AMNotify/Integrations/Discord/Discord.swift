internal import AMConfig
internal import AMMessages
internal import AMModel
internal import AMText

/// Posts each notification as an embed to a webhook of Discord.
///
/// Responses follow `StatusRule`, and the URL is a secret. Requests have `wait=true`, so that Discord
/// responds only after it has posted the message. Without it, Discord reports success even for a message that
/// it then loses.
final class Discord: SingleRequestIntegration {
    private let address: SecretAddress
    private let client: HTTPClientOptions
    private let content: MessageTemplate
    private let title: MessageTemplate
    private let message: MessageTemplate
    private let username: String
    private let avatarURL: String

    /// The maximum length of an embed's description, in Unicode scalars.
    private static let maxDescription = 4_096
    /// The maximum size of a request, in bytes. Discord documents only limits in characters, but a message of
    /// 4,096 Japanese characters fails with status 500. Source: discord/discord-api-docs, issues 7310 and
    /// 7628.
    private static let maxBodySize = 10_000

    init(_ section: DiscordSection, _ resources: IntegrationResources) throws(ConfigError) {
        address = SecretAddress(section.webhookURL, file: section.webhookURLFile)
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        content = resources.text(section.content)
        title = resources.text(section.title)
        message = resources.text(section.message)
        username = section.username
        avatarURL = section.avatarURL
    }

    var secretFiles: [String?] { [address.path] }

    func request(
        for notification: Notification, _ secrets: SecretValues, _ context: IntegrationContext
    ) throws(DeliveryFailure) -> ServiceRequest {
        let url = Self.waiting(try address.value(in: secrets))
        let rendering = Rendering(notification, over: context, markup: .markdown)
        return ServiceRequest(url: url, body: body(rendering), client: client)
    }

    func receipt(for exchange: ServiceExchange) throws(DeliveryFailure) -> Receipt {
        try StatusRule.check(exchange.response)
        return Receipt()
    }

    /// The URL with `wait=true`, unless it has that parameter already.
    /// Source: Discord, "Execute Webhook".
    private static func waiting(_ url: String) -> String {
        let parts = url.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2, !parts[1].isEmpty else { return "\(parts[0])?wait=true" }
        let hasWait = URLQuery.parse(String(parts[1])).parameters.contains { $0.0 == "wait" }
        return hasWait ? url : url + "&wait=true"
    }

    /// Source: notify/discord/discord.go.
    private func body(_ rendering: Rendering) -> [UInt8] {
        let title = rendering.cut(rendering.title(title, "title"), toRunes: 256, warning: "Truncated title")
        let rendered = rendering.message(message, "message")
        let wholeContent = rendering.message(content, "content")
        let whole = rendering.factsIfBlank(rendered, of: message, beside: [title, wholeContent])
        let isCut =
            rendering.cut(whole, toRunes: Self.maxDescription, warning: "Truncated message") != whole
        let content = rendering.cut(wholeContent, toRunes: 2000, warning: "Truncated message")
        let groupKey = LogField("group_key", rendering.notification.groupKey)
        // Validate the URL here and not at load time, so that each message logs the warning.
        let isAvatarValid = avatarURL.isEmpty || (try? GoURL(parsing: avatarURL)) != nil
        if !isAvatarValid { rendering.warn("Bad avatar url", [groupKey]) }
        func request(_ text: String) -> [UInt8] {
            body(
                rendering, title: title, text: text, content: content, avatar: isAvatarValid ? avatarURL : "")
        }
        let text = rendering.fitted(whole, of: message) {
            !Truncate.runes($0, Self.maxDescription).isCut && request($0).count <= Self.maxBodySize
        }
        if !isCut, text != whole {
            rendering.warn("Truncated message", [groupKey, LogField("max_bytes", .int(Self.maxBodySize))])
        }
        return request(text)
    }

    private func body(
        _ rendering: Rendering, title: String, text: String, content: String, avatar: String
    ) -> [UInt8] {
        var embed = JSONObject()
        embed.text("title", title)
        embed.text("description", text)
        embed.integer(
            "color",
            rendering.notification.color(
                firing: 0x99_2D22, acknowledged: 0xDA_A038, handover: 0x2F_6FDE, resolved: 0x2E_CC71))
        var body = JSONObject()
        body.text("content", content)
        body.objects("embeds", [embed])
        body.textIfAny("username", username)
        body.textIfAny("avatar_url", avatar)
        return body.body()
    }
}

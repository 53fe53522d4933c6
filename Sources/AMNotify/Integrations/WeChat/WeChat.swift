internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMText
internal import Synchronization

/// Sends each notification to members of a WeChat Work corporation.
///
/// An access token is cached for up to two hours, or until WeChat rejects it. Any HTTP status other than 200
/// is retried. An error code in the body is retried only if it means a bad token or a busy system. URLs
/// contain secrets, and are never printed.
/// Source: notify/wechat/wechat.go.
package final class WeChat: Integration {
    private let base: GoURL
    private let client: HTTPClientOptions
    private let secret: SecretText
    private let corpID: MessageTemplate
    private let message, toUser, toParty, toTag, agentID: MessageTemplate
    private let isMarkdown: Bool
    private let token = Mutex<Token?>(nil)

    private struct Token: Sendable {
        var text: String
        var since: Timestamp
    }

    /// How long a token is used.
    private static let tokenLife = GoDuration.hours(2)
    /// The error codes of a wrong, invalid or expired token.
    /// Source: WeChat Work, "Global error codes".
    private static let badToken: Set<Int> = [40001, 40014, 42001]
    /// The error code of a busy system.
    private static let busy = -1
    /// The maximum message size, in bytes. WeChat truncates a longer message and reports success.
    private static let maxMessageLength = 2_048
    /// The members of a successful response that list recipients who do not get the message.
    /// Source: WeChat Work, "Send application messages".
    private static let unreachedLists = [
        (key: "invaliduser", meaning: "invalid users"), (key: "invalidparty", meaning: "invalid parties"),
        (key: "invalidtag", meaning: "invalid tags"),
        (key: "unlicenseduser", meaning: "users without a licence"),
    ]

    init(_ section: WeChatSection, _ resources: IntegrationResources) throws(ConfigError) {
        base = section.apiURL?.url ?? GoURL()
        client = try HTTPClientOptions(section.http ?? .standard, resources.files)
        secret = SecretText(section.apiSecret, file: section.apiSecretFile, resources)
        corpID = resources.text(section.corpID)
        message = resources.text(section.message)
        toUser = resources.text(section.toUser)
        toParty = resources.text(section.toParty)
        toTag = resources.text(section.toTag)
        agentID = resources.text(section.agentID)
        isMarkdown = section.messageType == "markdown"
    }

    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let rendering = Rendering(notification, over: context, markup: isMarkdown ? .markdown : .none)
        let sender = AttemptHTTPClient(notification, over: context, by: client)
        let token = try await currentToken(rendering, sender, context)
        let body = try body(rendering)
        var url = base
        url.setPath(url.path + "message/send")
        let others = url.query.filter { $0.0 != "access_token" }
        url.rawQuery = Self.encoded(others + [("access_token", token)])
        let response = try await sender.post(body, to: url.description)
        let unreached = Self.unreached(try accepted(response, token))
        if let unreached {
            let fields = [LogField("receiver", notification.receiver), LogField("err", unreached)]
            rendering.warn("WeChat rejected some recipients; the others still get the message", fields)
        }
        return Receipt(unreached: unreached)
    }

    /// Describes the recipients that an accepted message did not reach, or returns nil if it reached all of
    /// them.
    private static func unreached(_ body: JSONValue) -> String? {
        let lists: [String] = unreachedLists.compactMap { key, meaning in
            guard let names = body[key]?.string, !names.isEmpty else { return nil }
            return "\(meaning): \(names.replacing("|", with: ", "))"
        }
        return lists.isEmpty ? nil : "WeChat did not reach " + lists.joined(separator: "; ")
    }

    /// The token. A new one is fetched if there is no valid one.
    private func currentToken(
        _ rendering: Rendering, _ sender: AttemptHTTPClient, _ context: IntegrationContext
    ) async throws(DeliveryFailure) -> String {
        let now = context.machine.now()
        let known = token.withLock { token in
            if let since = token?.since, now - since > Self.tokenLife { token = nil }
            return token?.text
        }
        if let known { return known }
        let secrets = await SecretValues(reading: [secret.path], over: context)
        let secretText = try secret.template(in: secrets, errorPrefix: "could not read api_secret_file: ")
        let secret = try Self.required(secretText, "api_secret", rendering)
        let corporation = try Self.required(corpID, "corp_id", rendering)
        var url = base
        url.setPath(url.path + "gettoken")
        url.rawQuery = Self.encoded([("corpid", corporation), ("corpsecret", secret)])
        switch await sender.send("GET", url.description, as: nil) {
        case .success(let response):
            let fetched = try readToken(response)
            token.withLock { $0 = Token(text: fetched, since: now) }
            return fetched
        case .failure(let failure): throw failure.delivery(ownLimit: nil)
        }
    }

    /// - Throws: A retryable error if the status is not 200, or the body is incomplete.
    private static func checkComplete(_ response: IncomingResponse) throws(DeliveryFailure) {
        guard response.status == 200 else {
            throw DeliveryFailure(
                "unexpected status code \(response.status)", mayRetry: true,
                reason: StatusRule.reason(response.status))
        }
        if let failure = response.bodyFailure { throw failure.delivery(ownLimit: nil) }
    }

    /// Returns the access token in a response. As in Alertmanager, a token counts with any HTTP status.
    private func readToken(_ response: IncomingResponse) throws(DeliveryFailure) -> String {
        let body: JSONValue
        do throws(JSONError) {
            body = try JSONValue(parsing: response.body)
        } catch {
            try Self.checkComplete(response)
            throw DeliveryFailure(response.body.isEmpty ? "EOF" : error.text, mayRetry: false)
        }
        guard let token = body["access_token"]?.string, !token.isEmpty else {
            try Self.checkComplete(response)
            if body["errcode"]?.integer == Self.busy {
                throw DeliveryFailure(body["errmsg"]?.string ?? "", mayRetry: true)
            }
            throw DeliveryFailure("invalid APISecret for CorpID: \(corpID.source)", mayRetry: false)
        }
        return token
    }

    /// The body of a response that reports a success.
    private func accepted(_ response: IncomingResponse, _ used: String) throws(DeliveryFailure) -> JSONValue {
        try Self.checkComplete(response)
        let body: JSONValue
        do throws(JSONError) {
            body = try JSONValue(parsing: response.body)
        } catch {
            throw DeliveryFailure(error.text, mayRetry: true)
        }
        let code = body["errcode"]?.integer ?? 0
        if code == 0 { return body }
        let isTokenBad = Self.badToken.contains(code)
        if isTokenBad {
            // Drop the cached token only if it is the rejected one. Another delivery may have fetched a new
            // one.
            token.withLock { token in
                if token?.text == used { token = nil }
            }
        }
        throw DeliveryFailure(body["errmsg"]?.string ?? "", mayRetry: isTokenBad || code == Self.busy)
    }

    private func body(_ rendering: Rendering) throws(DeliveryFailure) -> [UInt8] {
        let content = rendering.message(message, "message", under: "") {
            $0.utf8.count <= Self.maxMessageLength
        }
        var body = JSONObject()
        body.object("text", Self.content(isMarkdown ? "" : content))
        body.textIfAny("touser", try Self.required(toUser, "to_user", rendering))
        body.textIfAny("toparty", try Self.required(toParty, "to_party", rendering))
        body.textIfAny("totag", try Self.required(toTag, "to_tag", rendering))
        body.textIfAny("agentid", try Self.required(agentID, "agent_id", rendering))
        body.text("safe", "0")
        body.text("msgtype", isMarkdown ? "markdown" : "text")
        body.object("markdown", Self.content(isMarkdown ? content : ""))
        return body.body()
    }

    private static func content(_ text: String) -> JSONObject {
        var object = JSONObject()
        object.text("content", text)
        return object
    }

    private static func required(
        _ template: MessageTemplate, _ field: String, _ rendering: Rendering
    ) throws(DeliveryFailure) -> String {
        do throws(DeliveryFailure) {
            return try rendering.required(template, field)
        } catch {
            throw error.prefixed("templating error: ")
        }
    }

    private static func encoded(_ parameters: [(String, String)]) -> String {
        URLQuery.encode(URLQuery.sorted(parameters))
    }
}

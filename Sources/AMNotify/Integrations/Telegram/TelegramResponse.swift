internal import AMModel
internal import AMText

/// Reads Telegram's response, and finds errors that can be corrected by sending a changed message at once.
/// Source: gopkg.in/telebot.v3 errors.go, util.go extractOk, extractMessage.
enum TelegramResponse {
    /// What to change about a message that was rejected.
    enum Remedy: Equatable {
        /// Send it without markup, which Telegram could not read or found too long.
        case plainText
        /// Send it to this chat ID, to which the configured chat was migrated.
        case chat(Int64)
        /// Send it as a message of its own, because the one that it replies to may be gone.
        case noReply
    }

    /// The correction, or nil if none is known, or the message was accepted.
    /// Source: Telegram Bot API, "ResponseParameters".
    static func remedy(_ body: [UInt8], isReply: Bool) -> Remedy? {
        guard let json = try? JSONValue(parsing: body), json["ok"]?.bool != true else { return nil }
        if let chat = json["parameters"]?["migrate_to_chat_id"]?.integer { return .chat(Int64(chat)) }
        let message = description(body).lowercased()
        if aboutMarkup.contains(where: { message.contains($0) }) { return .plainText }
        // Treat any error 400 for a reply as "the original message is gone", because Telegram has changed the
        // wording of that error several times.
        return isReply && json["error_code"]?.integer == 400 ? .noReply : nil
    }

    /// The id of the message that was sent, or nil if the response has none.
    static func messageID(_ body: [UInt8]) -> Int64? {
        (try? JSONValue(parsing: body))?["result"]?["message_id"]?.integer.map(Int64.init)
    }

    /// Lowercase substrings of the errors that markup causes.
    private static let aboutMarkup = [
        "entities", "entity", "text is too long", "message is too long", "message_too_long",
    ]

    /// The text of the error, or an empty string if there is none.
    static func description(_ body: [UInt8]) -> String {
        (try? JSONValue(parsing: body))?["description"]?.string ?? ""
    }

    /// - Throws: The error in the response, which is always retryable.
    static func check(_ body: [UInt8]) throws(DeliveryFailure) {
        let json: JSONValue
        do throws(JSONError) {
            json = try JSONValue(parsing: body)
        } catch {
            throw DeliveryFailure("telebot: \(error.text)", mayRetry: true)
        }
        if json["ok"]?.bool == true {
            // `{"ok":true}` without a `result` counts as a success, although Alertmanager crashes on it.
            if json["result"]?.bool == true {
                throw DeliveryFailure("telebot: result is True", mayRetry: true)
            }
            return
        }
        let description = json["description"]?.string ?? ""
        let code = json["error_code"]?.integer ?? 0
        throw DeliveryFailure(
            "telegram: \(message(description, code)) (\(code))", mayRetry: true,
            reason: StatusRule.reason(code)
        )
    }

    /// Returns the error message as telebot, Alertmanager's Telegram library, words it. For errors that
    /// telebot knows, it omits a prefix such as `Bad Request: `.
    private static func message(_ description: String, _ code: Int) -> String {
        if description == "Bad Request: IMAGE_PROCESS_FAILED" { return "Image process failed" }
        guard let colon = description.firstRange(of: ": ") else { return description }
        let kind = description[..<colon.lowerBound]
        let rest = String(description[colon.upperBound...])
        let isKnown =
            code == 429 || kind == "Bad Request" && badRequests.contains(rest)
            || kind == "Forbidden" && forbidden.contains(rest)
        return isKnown && !rest.contains(": ") ? rest : description
    }

    private static let badRequests: Set<String> = [
        "BUTTON_DATA_INVALID", "USER_ID_INVALID", "expected an Array of String as options",
        "failed to get HTTP URL content", "message can't be edited", "can't remove chat owner",
        "can't upload file by URL", "can't use the media of the specified type in the album",
        "chat description is not modified", "chat not found", "chat_id is empty",
        "message must be non-empty", "text is empty", "group chat was upgraded to a supergroup chat",
        "message is not modified", "message can't be deleted",
        "not enough rights to restrict/unrestrict chat member", "have no rights to send a message",
        "not enough rights to send photos to the chat", "not enough rights to send stickers to the chat",
        "message to delete not found", "message to forward not found", "reply message not found",
        "query is too old and response timeout expired or query ID is invalid",
        "invalid sticker emojis", "invalid sticker set name is specified",
        "sticker set name is already occupied", "reply markup is too long", "message is too long",
        "user is an administrator of the chat", "wrong file identifier/HTTP URL specified",
        "wrong type of the web page content", "wrong HTTP URL specified",
    ]

    private static let forbidden: Set<String> = [
        "bot was blocked by the user", "bot was kicked from the group chat",
        "bot was kicked from the supergroup chat", "bot was kicked from the channel chat",
        "bot can't initiate conversation with a user", "user is deactivated",
        "bot is not a member of the channel chat",
    ]
}

package import AMMessages
package import AMModel
package import AMText

/// Builds the requests that fetch a bot's button presses and reply to them. It does no I/O.
///
/// In each round, send `request`, pass the response to `updates`, and call `finish` for each update in order.
/// Source: Telegram Bot API, "getUpdates", "answerCallbackQuery".
package struct TelegramPoll: Sendable {
    package struct Update: Sendable, Equatable {
        var id: Int
        /// Nil if the update is not a button press.
        package var press: ButtonPress?
        var queryID = ""
    }

    /// The timeout of a long poll, in seconds.
    private static let wait = 25
    /// The maximum number of updates in one response, and its maximum size in bytes. Each update includes the
    /// whole message that has the button.
    private static let maxUpdates = 10
    private static let maxResponseBytes = 4 << 20
    /// The maximum length of the reply to a button press, in UTF-16 code units.
    private static let maxTextLength = 200

    private let connection: AckConnection
    /// The ID of the next update to fetch. Sending it confirms all earlier updates to Telegram. It is reset
    /// after an empty response: after a week without updates Telegram restarts the IDs, and an old offset
    /// could skip new updates.
    package private(set) var offset: Int?
    /// Whether the next request asks Telegram to respond at once instead of waiting for updates. It is set
    /// after a failure other than a conflict (409), so that a recovery is noticed without delay.
    private var isProbing = false

    package init(_ connection: AckConnection) { self.connection = connection }

    /// The `reply_markup` of a message with the button.
    static func keyboard(token: String, label: String) -> JSONValue {
        let button = JSONValue.object([("text", .string(label)), ("callback_data", .string(token))])
        return .object([("inline_keyboard", .array([.array([button])]))])
    }

    package var request: OutgoingRequest {
        var body = JSONObject()
        if let offset { body.integer("offset", offset) }
        body.integer("limit", Self.maxUpdates)
        body.integer("timeout", isProbing ? 0 : Self.wait)
        // Request the default kinds of updates, not only button presses. Telegram stores this list for the
        // bot, so a narrower one would keep other programs from getting the bot's messages, even after
        // `ack_button` is removed.
        body.texts("allowed_updates", [])
        var request = connection.post(body, to: url(of: "getUpdates"), within: Self.wait + 10)
        request.keptBodyLimit = Self.maxResponseBytes
        return request
    }

    package mutating func updates(in outcome: Result<IncomingResponse, TransportFailure>, at now: Timestamp)
        throws(AckChannelFailure) -> [Update]
    {
        // Status 409 means that another program is polling this bot. Keep using long polls then, because a
        // poll that returns at once would succeed and hide the conflict.
        let isConflict = (try? outcome.get())?.status == 409
        isProbing = !isConflict
        let listed: [JSONValue]?
        do throws(AckChannelFailure) {
            listed = try outcome.acceptedJSON(of: "getUpdates", at: now)["result"]?.array
        } catch {
            throw isConflict ? AckChannelFailure("the bot is used elsewhere: " + error.text) : error
        }
        let updates = listed?.prefix(Self.maxUpdates).compactMap(Self.update) ?? []
        guard let listed, updates.isEmpty == listed.isEmpty else {
            throw AckChannelFailure("getUpdates: the response has no list of updates")
        }
        isProbing = false
        if updates.isEmpty { offset = nil }
        return updates
    }

    /// Marks an update as handled, so that the next request confirms it.
    /// - Parameter result: The result of the button press, or nil if the update is not a press.
    /// - Returns: The request that shows the result to the user, or nil if `result` is nil.
    /// - Throws: An error if the press may succeed later. Skip the remaining updates, which will be fetched
    ///   again.
    package mutating func finish(_ update: Update, _ result: PressResult?) throws(AckChannelFailure)
        -> OutgoingRequest?
    {
        if let result, result.kind == .unavailable {
            isProbing = true
            throw AckChannelFailure(result.notice.text)
        }
        offset = update.id + 1
        guard let result else { return nil }
        var body = JSONObject()
        body.text("callback_query_id", update.queryID)
        body.text("text", Self.fitted(result.notice))
        // Without `show_alert`, the text disappears after a few seconds.
        body.boolIfTrue("show_alert", result.kind != .acknowledged)
        return connection.post(body, to: url(of: "answerCallbackQuery"), within: 10)
    }

    /// Returns why the reply to a button press was not delivered, or nil if it was.
    package static func failure(
        ofReply outcome: Result<IncomingResponse, TransportFailure>, at now: Timestamp
    ) -> String? {
        do throws(AckChannelFailure) {
            _ = try outcome.acceptedJSON(of: "answerCallbackQuery", at: now)
            return nil
        } catch {
            return error.text
        }
    }

    private func url(of method: String) -> String { "\(connection.url)/bot\(connection.token)/\(method)" }

    private static func update(_ json: JSONValue) -> Update? {
        guard let id = json["update_id"]?.integer, id < .max else { return nil }
        guard let query = json["callback_query"], let queryID = query["id"]?.string else {
            return Update(id: id)
        }
        let names = ["username", "first_name"].compactMap { query["from"]?[$0]?.string }
        let press = ButtonPress(
            token: query["data"]?.string ?? "", via: .telegram, by: names.first { !$0.isEmpty } ?? "")
        return Update(id: id, press: press, queryID: queryID)
    }

    /// Shortens the reply to a button press to as many whole sentences as fit, or else truncates the first
    /// sentence.
    private static func fitted(_ notice: AckNotice) -> String {
        var text = notice.text[...]
        while text.utf16.count > maxTextLength, let end = text.ranges(of: ". ").last {
            text = text[...end.lowerBound]
        }
        return text.utf16.count > maxTextLength
            ? Truncate.runes(String(text), maxTextLength / 2).text : String(text)
    }
}

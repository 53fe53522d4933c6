internal import AMText

/// A rendered notification, which can be posted in a channel, in a thread, or in place of another message.
struct SlackMessage {
    enum Placement {
        case inChannel
        case replacing(SlackResponse.Message)
        case replying(SlackResponse.Message, showsInChannel: Bool = false)
    }

    /// The configured channel. If empty, the webhook's default channel is used.
    let channel: String
    let username, iconEmoji, iconURL: String
    let linksNames: Bool
    var text: String
    /// The attachment from the configuration comes first.
    var attachments: [JSONObject]
    /// The blocks that replace the first attachment. Empty if this message has none, but the message that it
    /// updates may have some. Nil if neither has any.
    var blocks: [JSONValue]?
    /// Replaces a blank `text` in a request with `blocks`, because phones show that text instead of blocks.
    var preview = ""

    var hasBlocks: Bool { blocks?.isEmpty == false }

    /// The ordinary message, with its attachment.
    var withoutBlocks: SlackMessage {
        var message = self
        message.blocks?.removeAll()
        return message
    }

    /// The message's text fields without layout, one per line.
    var plainText: String {
        if let blocks, hasBlocks { return SlackBlocks.texts(in: .array(blocks)).joined(separator: "\n") }
        let attachment = attachments.first.flatMap { try? JSONValue(parsing: $0.body()) }
        let fields = (attachment?["fields"]?.array ?? []).flatMap { [$0["title"], $0["value"]] }
        let parts = ["pretext", "title", "text"].map { attachment?[$0] } + fields
        return ([text] + parts.compactMap { $0?.string }).filter { !$0.isEmpty }.joined(separator: "\n")
    }

    /// Returns this message with the text of an earlier message attached, or unchanged if `quotation` is nil.
    func quoting(_ quotation: String?) -> SlackMessage {
        guard let quotation else { return self }
        var message = self
        message.attachments.append(JSONObject(sorting: [("title", "First message"), ("text", quotation)]))
        return message
    }

    func channel(of placement: Placement) -> String {
        switch placement {
        case .inChannel: channel
        case .replacing(let first), .replying(let first, _): first.channel
        }
    }

    /// Source: Slack, "chat.postMessage", "chat.update".
    func body(at placement: Placement) -> [UInt8] {
        var body = JSONObject()
        body.textIfAny("channel", channel(of: placement))
        switch placement {
        case .inChannel: break
        case .replacing(let first): body.text("ts", first.timestamp)
        case .replying(let first, let showsInChannel):
            body.text("thread_ts", first.timestamp)
            body.boolIfTrue("reply_broadcast", showsInChannel)
        }
        body.textIfAny("username", username)
        body.textIfAny("icon_emoji", iconEmoji)
        body.textIfAny("icon_url", iconURL)
        body.boolIfTrue("link_names", linksNames)
        // An update keeps the blocks and the text that it omits, so it must overwrite both.
        let isUpdate = if case .replacing = placement { true } else { false }
        if let blocks, hasBlocks || isUpdate {
            body.text("text", text.isBlank ? preview : text)
            body.value("blocks", .array(blocks))
        } else {
            body.textIfAny("text", text)
        }
        body.objects("attachments", hasBlocks ? Array(attachments.dropFirst()) : attachments)
        return body.body()
    }
}

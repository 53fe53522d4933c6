internal import AMText

/// A rendered notification, which can be posted in a channel, in a thread, or in place of another message.
struct SlackMessage {
    enum Place {
        case inChannel
        case replacing(SlackResponse.Message)
        case replying(SlackResponse.Message, showsInChannel: Bool)
    }

    /// As the configuration names it; empty: that of the webhook.
    let channel: String
    let username, iconEmoji, iconURL: String
    let linksNames: Bool
    let text: String
    let attachments: [JSONObject]

    func channel(of place: Place) -> String {
        switch place {
        case .inChannel: channel
        case .replacing(let first), .replying(let first, _): first.channel
        }
    }

    /// Source: Slack, "chat.postMessage", "chat.update".
    func body(at place: Place) -> [UInt8] {
        var body = JSONObject()
        body.textIfAny("channel", channel(of: place))
        switch place {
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
        body.textIfAny("text", text)
        body.objects("attachments", attachments)
        return body.body()
    }
}

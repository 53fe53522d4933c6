package import AMMessages
package import AMModel
package import AMText

/// The button in a Slack message, and the requests of an app that receives its presses.
/// Source: slack-sdk, `socket_mode` and `webhook`.
package struct SlackButton: Sendable {
    static let actionID = "amserver_ack"

    private let connection: AckConnection

    package init(_ connection: AckConnection) { self.connection = connection }

    static func attachment(token: String, label: String) -> JSONObject {
        var button = JSONObject()
        button.text("type", "button")
        button.text("action_id", actionID)
        button.map("text", [("type", "plain_text"), ("text", label)])
        button.text("style", "primary")
        button.text("value", token)
        var block = JSONObject()
        block.text("type", "actions")
        block.objects("elements", [button])
        var attachment = JSONObject()
        attachment.objects("blocks", [block])
        attachment.text("fallback", label)
        return attachment
    }

    /// The request for the URL of a new WebSocket.
    package var addressRequest: OutgoingRequest {
        let url = SlackMethod.url(of: "apps.connections.open", beside: connection.url)
        var request = connection.post(JSONObject(), to: url, within: 20)
        request.options.authorization = .credentials(type: "Bearer", .inline(connection.token))
        return request
    }

    /// Returns the WebSocket URL in the response to `addressRequest`. The URL is a secret.
    package func address(in outcome: Result<IncomingResponse, TransportFailure>, at now: Timestamp)
        -> Result<String, AckChannelFailure>
    {
        Result { () throws(AckChannelFailure) in
            let url = try outcome.acceptedJSON(of: "apps.connections.open", at: now)["url"]?.string ?? ""
            guard accepts(url, scheme: "ws") else {
                throw AckChannelFailure("apps.connections.open: the response has no wss:// URL")
            }
            return url
        }
    }

    /// Builds the reply to a button press. The whole channel sees a successful acknowledgement. Any other
    /// result is shown only to the user who pressed.
    /// - Returns: The request, or nil if the press has no acceptable response URL.
    package func reply(to press: SlackPress, _ result: PressResult) -> OutgoingRequest? {
        guard accepts(press.responseURL, scheme: "http") else { return nil }
        var body = JSONObject()
        body.text("text", TextMarkup.slack.escape(result.notice.text))
        body.bool("mrkdwn", false)
        body.text("response_type", result.kind == .acknowledged ? "in_channel" : "ephemeral")
        body.bool("replace_original", false)
        var request = connection.post(body, to: press.responseURL, within: 10)
        request.options.authorization = .none
        request.options.headers = []
        return request
    }

    /// Returns why the reply to a button press was not delivered, or nil if it was.
    package static func failure(ofReply outcome: Result<IncomingResponse, TransportFailure>) -> String? {
        switch outcome {
        case .failure(let failure): return failure.redactedText
        case .success(let response):
            guard response.status / 100 == 2 else { return "status \(response.status)" }
            guard let json = try? JSONValue(parsing: response.body), json["ok"]?.bool == false else {
                return nil
            }
            return json["error"]?.string ?? "refused"
        }
    }

    /// A URL from Slack must use TLS, unless `app_url` itself is plain HTTP.
    private func accepts(_ url: String, scheme: String) -> Bool {
        url.hasPrefix(scheme + "s://") || url.hasPrefix(scheme + "://") && connection.url.hasPrefix("http://")
    }
}

/// A press of the button in Slack.
package struct SlackPress: Sendable, Equatable {
    package var press: ButtonPress
    /// The URL to which the reply to this press is posted. It is a secret.
    package var responseURL: String

    /// Returns nil if the payload is not a press of the acknowledge button.
    init?(_ payload: JSONValue?) {
        guard let payload, payload["type"]?.string == "block_actions",
            let action = payload["actions"]?.array?.first(where: {
                $0["action_id"]?.string == SlackButton.actionID
            })
        else { return nil }
        let names = ["username", "name", "id"].compactMap { payload["user"]?[$0]?.string }
        press = ButtonPress(
            token: action["value"]?.string ?? "", via: .slack, by: names.first { !$0.isEmpty } ?? "")
        responseURL = payload["response_url"]?.string ?? ""
    }
}

internal import AMConfig
package import AMMessages
package import AMModel
package import AMText

/// The settings with which a node receives the button presses of one app or bot. The socket or long poll
/// stays open as long as they do not change.
package struct AckConnection: Sendable, Hashable {
    package var channel: AckChannel
    /// Slack's `app_url`, or Telegram's `api_url`.
    var url: String
    package var client: HTTPClientOptions
    var token: String

    package init(_ channel: AckChannel, url: String, client: HTTPClientOptions, token: String) {
        self.channel = channel
        self.url = url
        self.client = client
        self.token = token
    }

    /// Redacts the secrets of this connection in a message from the service or the network.
    package func hidingSecrets(in text: String) -> String {
        // A Telegram token has the form `BOT_ID:SECRET`. Redact the part after the colon on its own too.
        let parts = token.split(separator: ":").dropFirst().map(String.init)
        return SecretRedactor(hiding: [token] + parts + client.carriedSecrets.texts).hide(text)
    }

    /// Builds a POST request with a JSON body and a timeout of `seconds`.
    func post(_ body: JSONObject, to url: String, within seconds: Int) -> OutgoingRequest {
        let headers = HTTPFields([
            .init("User-Agent", "Alertmanager/\(ProgramVersion.compatible)"),
            .init("Content-Type", "application/json; charset=utf-8"),
        ])
        return OutgoingRequest(
            method: "POST", url: url, headers: headers, body: body.body(), options: client,
            timeoutMilliseconds: seconds * 1000)
    }
}

/// A failed request for button presses. The error message may contain secrets.
package struct AckChannelFailure: Error, Sendable, Equatable {
    package var text: String
    /// The pause that the service has asked for.
    package var retryAfter = GoDuration.zero

    package init(_ text: String, retryAfter: GoDuration = .zero) {
        self.text = text
        self.retryAfter = retryAfter
    }
}

extension Result<IncomingResponse, TransportFailure> {
    /// Returns the body of a successful response, which has `"ok": true` in both Slack and Telegram.
    /// - Parameter method: The API method that was called, for the error message.
    func acceptedJSON(of method: String, at now: Timestamp) throws(AckChannelFailure) -> JSONValue {
        let response: IncomingResponse
        switch self {
        case .success(let received): response = received
        case .failure(let failure): throw AckChannelFailure("\(method): \(failure.redactedText)")
        }
        if let failure = response.bodyFailure { throw AckChannelFailure("\(method): \(failure.cause)") }
        let json = try? JSONValue(parsing: response.body)
        if let json, response.status == 200, json["ok"]?.bool == true { return json }
        let message = json?["error"]?.string ?? json?["description"]?.string ?? "unreadable response"
        let seconds = Swift.min(json?["parameters"]?["retry_after"]?.integer ?? 0, 3_600)
        // Slack may send `Retry-After` with status 200, but `DeliveryAttempt.pause` reads that header only
        // for 429 and 503. So pass it the headers with status 429.
        let limited = IncomingResponse(status: 429, headers: response.headers)
        throw AckChannelFailure(
            "\(method): status \(response.status): \(message)",
            retryAfter: Swift.max(
                DeliveryAttempt.pause(limited, at: now), .seconds(Int64(Swift.max(seconds, 0)))))
    }
}

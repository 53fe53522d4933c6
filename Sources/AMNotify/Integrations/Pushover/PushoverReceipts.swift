internal import AMBytes
internal import AMConfig
internal import AMMessages
package import AMModel
package import AMText

/// Polls and cancels the receipts of one Pushover integration. A receipt is the ID that Pushover returns for
/// a message of priority 2. Polling it shows whether the user has acknowledged the message, and cancelling it
/// stops the message from repeating.
/// Source: Pushover, "Receipts and Callbacks API".
package struct PushoverReceipts: Sendable {
    package enum Outcome: Sendable, Equatable {
        /// The receipt was cancelled as requested, or nobody has pressed the button yet.
        case unpressed
        case pressed
        /// The receipt has expired, or Pushover does not know it.
        case over
        /// The error message contains no secrets.
        case failed(String, retryAfter: GoDuration)
    }

    /// The timeout of one request, in milliseconds. All other receipts wait while it is in flight.
    private static let timeout = 5_000

    let base: String
    let token: SecretKey
    @Indirect var client: HTTPClientOptions
    var secrets = LazyValue { SecretRedactor(hiding: []) }

    package func send(_ request: ReceiptRequest, over context: IntegrationContext) async -> Outcome {
        let collector = SecretCollector(secrets, over: context)
        do throws(DeliveryFailure) {
            var observed = context
            collector.observe(&observed)
            let token = try token.value(in: await SecretValues(reading: [token.path], over: observed))
            let outgoing = outgoing(request, token: token, userAgent: context.userAgent)
            if let late = await collector.note(outgoing) { throw DeliveryFailure(late.text, mayRetry: true) }
            let response = try await context.http(outgoing).mapError { $0.delivery(ownLimit: nil) }.get()
            if let outcome = Self.outcome(in: response) { return outcome }
            let body = String(decoding: response.body, as: UTF8.self)
            return .failed(
                collector.hide("unexpected response with status code \(response.status): \(body)"),
                retryAfter: DeliveryAttempt.pause(response, at: context.machine.now()))
        } catch {
            return .failed(collector.hide(error.text), retryAfter: .zero)
        }
    }

    private func outgoing(_ request: ReceiptRequest, token: String, userAgent: String)
        -> OutgoingRequest
    {
        let (path, form) = ("\(base)/1/receipts/\(request.receipt.id)", URLQuery.encode([("token", token)]))
        var outgoing = OutgoingRequest(
            method: "GET", url: "\(path).json?\(form)", headers: HTTPFields([.init("User-Agent", userAgent)]),
            options: client, timeoutMilliseconds: Self.timeout)
        if case .cancel = request {
            (outgoing.method, outgoing.url, outgoing.body) = ("POST", path + "/cancel.json", Array(form.utf8))
            outgoing.headers.add("Content-Type", "application/x-www-form-urlencoded")
        }
        (outgoing.dialer, outgoing.owner) = (PushoverSection.kind, "receipts")
        return outgoing
    }

    /// Parses a response. Returns nil if it is an error or does not come from Pushover.
    private static func outcome(in response: IncomingResponse) -> Outcome? {
        let json = response.boundedJSON
        // The receipt is unknown only if Pushover itself says so, with `"status": 0`, because a plain 404 may
        // come from a proxy. The JSON has a key for the rejected parameter: `token` or `receipt`.
        if response.status / 100 == 4, json["status"]?.code == "0", json["token"] == nil,
            response.status == 404 || json["receipt"] != nil
        {
            return .over
        }
        guard response.status / 100 == 2, json["status"]?.code == "1" else { return nil }
        if json["acknowledged"]?.code == "1" { return .pressed }
        return json["expired"]?.code == "1" ? .over : .unpressed
    }
}

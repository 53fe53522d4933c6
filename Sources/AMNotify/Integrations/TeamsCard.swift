internal import AMMessages
internal import AMModel
internal import AMText

/// Keeps messages within the limits of Microsoft Teams, for connectors and workflows.
enum TeamsCard {
    /// The maximum request size, in bytes. Teams accepts 28,672 bytes, but has counted 28,897 for a request of
    /// 24,453, and a workflow responds with 202 before it posts the card, so a rejection would go unnoticed.
    static let maxRequestBytes = 24_000

    /// A request whose text is shortened to what Teams accepts.
    /// - Parameter body: Makes the request from a title and a text.
    static func fitting(
        _ rendering: Rendering, title: String, text: MessageTemplate, _ body: (String, String) -> [UInt8]
    ) -> [UInt8] {
        // Very long group labels can make the title huge. If it takes more than half of the request, truncate
        // it to leave space for the text.
        let short = body(title, "").count > maxRequestBytes / 2 ? Truncate.runes(title, 1_000).text : title
        let text = rendering.message(text, "text", under: short) { body(short, $0).count <= maxRequestBytes }
        return body(short, text)
    }

    /// Applies `StatusRule`. Connectors also respond with 200 when Teams rejected the message, and say so in
    /// the body: `Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error
    /// 429 …`.
    /// - Throws: An error with the body. It is retryable if the body reports 429, 5xx or no status.
    static func receipt(for response: IncomingResponse) throws(DeliveryFailure) -> Receipt {
        try StatusRule.check(response)
        let text = String(decoding: response.body, as: UTF8.self).trimmingWhiteSpace()
        let lowercased = text.lowercased()
        guard !lowercased.hasPrefix("{"), lowercased.contains("error") || lowercased.contains("failed") else {
            return Receipt()
        }
        let number = lowercased.firstRange(of: "http error ").map { lowercased[$0.upperBound...].prefix(3) }
        let status = number.flatMap { Int($0) }
        throw DeliveryFailure(
            "error response from Microsoft Teams: \(text)",
            mayRetry: status.map { $0 == 429 || $0 / 100 == 5 } ?? true,
            reason: status.map(StatusRule.reason) ?? .other)
    }
}

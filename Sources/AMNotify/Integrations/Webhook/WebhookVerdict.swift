import AMBytes
import AMText

/// Detects errors that a webhook reports in the body of a 2xx response.
enum WebhookVerdict {
    /// The maximum length of a quoted response, in Unicode scalars.
    private static let maxQuotationLength = 200

    /// - Throws: An error if the body does not match. It is retryable only if the body was incomplete.
    static func check(_ response: IncomingResponse, matches pattern: Regexp) throws(DeliveryFailure) {
        let body = String(decoding: response.body, as: UTF8.self)
        if pattern.matches(body) { return }
        if let failure = response.bodyFailure { throw failure.delivery(ownLimit: nil) }
        let message = "the response with status code \(response.status) does not match success_pattern: "
        var failure = DeliveryFailure(message + (body.isEmpty ? "it has no body" : body), mayRetry: false)
        failure.maxTextLength = message.count + maxQuotationLength
        throw failure
    }

    /// Returns the error code and message of a body that looks like an error, and otherwise nil.
    static func rejection(in response: IncomingResponse) -> String? {
        let json = response.boundedJSON
        let flag = ["ok", "success"].first { json[$0]?.bool != nil }
        let message = ["errmsg", "msg", "message", "description", "error"].lazy.compactMap {
            json[$0]?.string
        }
        .first
        var facts: [String] = []
        if let code = json["errcode"]?.code, !["", "0"].contains(code) {
            facts = ["errcode " + code]
        } else if let flag {
            // If the body has `ok` or `success`, ignore `code`, whose values differ from service to service.
            if json[flag]?.bool == false { facts = [flag + " is false"] }
        } else if message != nil, let code = json["code"]?.code.flatMap({ Int($0) }), code != 0,
            code / 100 != 2
        {
            facts = ["code \(code)"]
        }
        guard !facts.isEmpty else { return nil }
        // Drop long strings instead of truncating them: a truncated secret would escape redaction.
        return (facts + [message ?? ""]).filter { (1...maxQuotationLength).contains($0.unicodeScalars.count) }
            .joined(separator: ": ")
    }
}

import AMMessages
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

    /// What a body that looks like an error says.
    struct Rejection {
        /// The error code and message.
        let text: String
        /// False for a bare `code`, whose values for a success differ from service to service.
        let isCertain: Bool
    }

    /// Returns the error of a 2xx response that leaves no doubt that the message was lost, and otherwise nil.
    static func failure(of response: IncomingResponse, _ rejection: Rejection?) -> DeliveryFailure? {
        let cause: String
        if response.followsDroppedBody, isHTML(response) {
            cause = "a redirect turned the request into a GET of an HTML page, as a sign-in page does"
        } else if let rejection, rejection.isCertain {
            cause = "the response with status code \(response.status) reports an error: \(rejection.text)"
        } else {
            return nil
        }
        return DeliveryFailure(cause + "; if that is a success, set success_pattern", mayRetry: false)
    }

    /// Returns nil unless the body looks like an error.
    static func rejection(in response: IncomingResponse) -> Rejection? {
        let json = response.boundedJSON
        let flags: [String] = ["ok", "success"].filter { json[$0]?.bool != nil }
        let message = ["errmsg", "msg", "message", "description", "error"].lazy.compactMap {
            json[$0]?.string
        }
        .first
        func quoting(_ fact: String, isCertain: Bool) -> Rejection {
            // Drop long strings instead of truncating them: a truncated secret would escape redaction.
            let parts: [String] = [fact, message ?? ""].filter {
                (1...maxQuotationLength).contains($0.unicodeScalars.count)
            }
            return Rejection(text: parts.joined(separator: ": "), isCertain: isCertain)
        }
        if let code = json["errcode"]?.code, !code.isEmpty, Double(code).map(isSuccess) != true {
            return quoting("errcode " + code, isCertain: true)
        }
        if let flag = flags.first(where: { json[$0]?.bool == false }) {
            return quoting(flag + " is false", isCertain: true)
        }
        guard flags.isEmpty, message != nil, let code = json["code"]?.code.flatMap({ Int($0) }),
            !isSuccess(Double(code))
        else { return nil }
        return quoting("code \(code)", isCertain: false)
    }

    private static func isSuccess(_ code: Double) -> Bool { code == 0 || (200..<300).contains(code) }

    /// The content type alone does not decide: small proxies omit it, and Django sends a plain `OK` as `text/html`.
    private static func isHTML(_ response: IncomingResponse) -> Bool {
        let type: String = response.headers["Content-Type"]?.lowercased() ?? ""
        let start: String = String(decoding: response.body.prefix(512), as: UTF8.self).trimmingWhiteSpace()
        return ["text/html", "application/xhtml+xml"].contains { type.hasPrefix($0) }
            && response.body.contains(UInt8(ascii: "<"))
            || ["<!doctype html", "<html"].contains { start.lowercased().hasPrefix($0) }
    }
}

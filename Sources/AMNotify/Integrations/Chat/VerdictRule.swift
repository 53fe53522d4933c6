import AMMessages
import AMModel
import AMText

/// Determines from the JSON body of a response whether a chat service accepted a message, even if the status
/// is 2xx.
struct VerdictRule: Sendable {
    /// What the body of a 2xx response must contain to count as a success. If it is missing, the response may
    /// come from a proxy instead of the service, so the attempt fails and is retried.
    enum SuccessMarker: Sendable {
        case none
        case codeZero
        case member(String)
    }

    /// The retry delay after a rate limit error if the service specifies none.
    private static let defaultRetryDelay = GoDuration.seconds(30)
    /// The maximum length of the error message, in Unicode scalars.
    private static let maxTextLength = 500

    let service: String
    /// The JSON keys of the error code and the error message.
    let keys: (code: String, message: String)
    let successMarker: SuccessMarker
    var rateLimitCodes: Set<String> = []
    /// Error codes that mean a rate limit only if the error message contains this lowercase substring.
    var rateLimitMessages: [String: String] = [:]
    /// Codes for a wrong token, or a request that the bot's security settings reject.
    var denied: Set<String> = []
    /// Codes for a temporary server error.
    var busy: Set<String> = []

    /// - Throws: The service's error. Rate limits, `busy` codes, 5xx, and a 2xx without `successMarker` are
    ///   retryable.
    func receipt(for response: IncomingResponse) throws(DeliveryFailure) -> Receipt {
        let json = response.boundedJSON
        // Google nests its errors in an `error` object.
        let rejection = json["error"]?.object == nil ? json : json["error"] ?? .null
        let (code, status) = (rejection[keys.code]?.code, response.status)
        let isAccepted = status / 100 == 2
        let body = String(decoding: response.body, as: UTF8.self)
        var failure = DeliveryFailure(
            "unexpected status code \(status)" + (body.isEmpty ? "" : ": " + body),
            mayRetry: status / 100 == 5, reason: isAccepted ? .clientError : StatusRule.reason(status))
        failure.maxTextLength = Self.maxTextLength
        if let code, code != "0" {
            let message = rejection[keys.message]?.string.map { ": " + $0 } ?? ""
            failure.text = "\(service) refused the message with status \(status), code \(code)\(message)"
            if rateLimitCodes.contains(code)
                || rateLimitMessages[code].map({ message.lowercased().contains($0) }) == true
            {
                failure.reason = .rateLimited
            }
            if denied.contains(code) { failure.reason = .authError }
            if busy.contains(code) { (failure.mayRetry, failure.reason) = (true, .serverError) }
        } else if isAccepted {
            if hasSuccessMarker(by: json) { return Receipt() }
            failure.text = "status code \(status) without a confirmation from \(service): \(body)"
            (failure.mayRetry, failure.reason) = (true, .other)
        }
        if failure.reason == .rateLimited {
            failure.mayRetry = true
            failure.retryAfter = Self.wait(json)
        }
        throw failure
    }

    private func hasSuccessMarker(by json: JSONValue) -> Bool {
        switch successMarker {
        case .none: true
        case .codeZero: json[keys.code]?.code == "0"
        case .member(let key): json[key]?.string?.isEmpty == false
        }
    }

    /// Returns the delay after a rate limit error: `retry_after_ms` in the body, at most
    /// `DeliveryAttempt.maxPause`, or else `defaultRetryDelay`. Older Matrix servers send that field but no
    /// `Retry-After` header.
    private static func wait(_ json: JSONValue) -> GoDuration {
        guard let milliseconds = json["retry_after_ms"]?.integer, milliseconds > 0 else {
            return defaultRetryDelay
        }
        let limit = DeliveryAttempt.maxPause.nanoseconds / 1_000_000
        return GoDuration(nanoseconds: min(Int64(milliseconds), limit) * 1_000_000)
    }
}

extension IncomingResponse {
    /// The body as JSON, or `.null` if it is invalid or exceeds 64 KiB or 32 levels. No service needs more to
    /// report whether it accepted a message.
    var boundedJSON: JSONValue {
        guard !body.isEmpty, body.count <= 64 << 10 else { return .null }
        return (try? JSONValue(parsing: body, maximumDepth: 32)) ?? .null
    }
}

extension JSONValue {
    /// A number or a string as text: services write their codes in both ways.
    var code: String? { number ?? string }
}

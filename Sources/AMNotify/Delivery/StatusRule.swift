internal import AMMessages
internal import AMModel

/// What a status code means for a notification, unless the integration has a rule of its own: 2xx is a
/// success, 5xx is retried, everything else is a failure. `DeliveryAttempt` also retries every 429.
enum StatusRule {
    /// - Throws: `DeliveryFailure` with the body as details.
    static func check(_ response: IncomingResponse) throws(DeliveryFailure) {
        try check(response, details: String(decoding: response.body, as: UTF8.self))
    }

    /// - Throws: `DeliveryFailure` with these details, if there are any.
    /// - Parameter alsoRetried: The statuses that are retried besides 5xx.
    static func check(
        _ response: IncomingResponse, details: @autoclosure () -> String, alsoRetried: Set<Int> = []
    ) throws(DeliveryFailure) {
        let status = response.status
        guard !(200..<300).contains(status) else { return }
        let details = details()
        throw DeliveryFailure(
            "unexpected status code \(status)" + (details.isEmpty ? "" : ": " + details),
            mayRetry: status / 100 == 5 || alsoRetried.contains(status), reason: reason(status))
    }

    /// The `reason` label of the metrics.
    static func reason(_ status: Int) -> FailureReason {
        switch status {
        case 401, 403: .authError
        case 429: .rateLimited
        case 400..<500: .clientError
        case 500..<600: .serverError
        default: .other
        }
    }
}

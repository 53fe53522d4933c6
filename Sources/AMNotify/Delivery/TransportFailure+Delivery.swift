internal import AMMessages
internal import AMModel

extension TransportFailure {
    /// Converts this error to a `DeliveryFailure`. Its message omits the URL unless `isURLShown` is true.
    /// - Parameter ownLimit: The message to use if the integration's own timeout expired, or nil if it has
    ///   none.
    func delivery(ownLimit: String?, isURLShown: Bool = false) -> DeliveryFailure {
        let shown = isURLShown ? text : redactedText
        switch kind {
        case .timeout:
            if let ownLimit {
                return DeliveryFailure(shown.dropLast(cause.utf8.count) + ownLimit, mayRetry: true)
            }
            return DeliveryFailure(shown, mayRetry: true, reason: .contextDeadlineExceeded)
        case .cancelled:
            return DeliveryFailure(shown, mayRetry: false, reason: .contextCanceled)
        case .setup, .connection, .forgotten:
            return DeliveryFailure(shown, mayRetry: true)
        }
    }
}

import AMClient

extension ClientError {
    /// What to tell the user if the server lacks the route of the request, as Alertmanager lacks those of
    /// AMServer's own API. Nil for other errors, such as the 404 for an unknown page or schedule.
    var missingRouteMessage: String? {
        let isMissing: Bool =
            kind == .refused(status: 405) || kind == .refused(status: 404) && message.hasPrefix("404")
        return isMissing ? "this command needs AMServer, and the server at this URL is not AMServer" : nil
    }
}

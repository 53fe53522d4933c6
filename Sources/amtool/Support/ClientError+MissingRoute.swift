import AMClient

extension ClientError {
    /// What to tell the user if the server lacks the route of the request, as Alertmanager lacks those of
    /// AMServer's own API. Nil for other errors, such as the 404 for an unknown page or schedule.
    var missingRouteMessage: String? {
        guard case .refused(let status) = kind, status == 405 || status == 404 && message.hasPrefix("404")
        else { return nil }
        return
            "this command needs AMServer's API, but got status \(status): check the URL and its path prefix"
    }
}

import AMClient

extension ClientError {
    /// What to tell the user if the server lacks the route of the request. Nil for other errors.
    var missingRouteMessage: String? {
        guard isMissingRoute, case .refused(let status) = kind else { return nil }
        return
            "this command needs AMServer's API, but got status \(status): check the URL and its path prefix"
    }
}

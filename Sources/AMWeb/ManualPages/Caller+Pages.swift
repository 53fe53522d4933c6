internal import AMCore
internal import AMText

extension Caller {
    /// Callers without credentials share one identity if there is an access file, so that a new name does not lift the
    /// rate limit.
    /// - Parameter given: The name that the client gives, which counts only without a login.
    func pageSender(naming given: String?) -> PageSender {
        if let token { return PageSender(identity: "token:" + token) }
        if let name { return PageSender(identity: "user:" + name) }
        return PageSender(identity: isAnonymous ? "anonymous" : "name:" + (given ?? ""))
    }

    /// The sender's name as the paged person sees it.
    func senderName(naming given: String?) -> String {
        VisibleText.line(name ?? (given ?? "") + (isAnonymous ? " (not signed in)" : ""))
    }

    func mayResolve(_ page: StoredPage, _ view: AlertmanagerView) -> Bool {
        rights.contains(.send) || isAuthenticatedSender(of: page)
            || rights.contains(.silence) && silences.covers(view.labels.set(page.alert.labels))
    }

    /// Whether the caller has sent the page while authenticated. A self-declared name grants no right.
    func isAuthenticatedSender(of page: StoredPage) -> Bool {
        name != nil && rights.contains(.page) && pageSender(naming: nil).owns(page)
    }
}

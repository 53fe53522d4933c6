internal import AMCore
internal import AMMessages
internal import AMText

/// The Resolve button on the web page behind an acknowledgement link.
extension AckPage {
    /// Returns the resolvable alert with this fingerprint, or an empty array.
    func resolvable(withFingerprint text: String) -> [Alert] {
        resolvable.filter { $0.fingerprint == Fingerprint(hex: text) }
    }

    /// Returns the page that asks whether to resolve an alert. The button is offered only for alerts that
    /// their sender is not expected to post again. So an alert that is resolved by mistake does not come
    /// back.
    func resolveConfirmationPage(_ fingerprint: String) -> HTTPResponse {
        guard let alert = resolvable(withFingerprint: fingerprint).first,
            let sent = linked.sent.first(where: { $0.fingerprint == alert.fingerprint })
        else {
            return formPage(
                problem: "that alert has ended, or its sender repeats it", outcome: "Not resolved")
        }
        let body = """
            <h1>Resolve this alert?</h1>\(AckPageAlerts.alertWithAllLabels(sent))
            <p>Do this if the problem is over and its sender will not say so. Nobody is paged for it any more, and it
            cannot be undone.</p>
            <form method="post">\(Self.nameField(linked.receiver))
            <input type="hidden" name="fingerprint" value="\(alert.fingerprint)">
            <button class="main" name="action" value="resolve-alert">Resolve</button></form><a href="?">Cancel</a>
            """
        return Self.response(200, "Resolve this alert?", body)
    }

    func resolve(_ chosen: [Alert], by author: LinkAuthor) -> WebAction {
        guard 1...Resolution.maxAlerts ~= chosen.count else {
            let cause =
                chosen.isEmpty
                ? "These alerts have ended, or their sender would post them again"
                : "These are too many alerts"
            return .respond(
                Self.notice(409, "Not resolved", cause + ". Acknowledge or silence what still fires."))
        }
        let others = linked.labelSets.count - chosen.count + linked.newerCount
        let rest = others == 1 ? "1 other alert still fires" : "\(others) other alerts still fire"
        let title = "Resolved by \(author.name)"
        let body =
            "<h1>\(Self.text(title))</h1><p>A new failure notifies again.</p>"
            + (others == 0 ? "" : "<a href=\"?\">\(rest)</a>")
        let resolution = Resolution(of: chosen, by: author.recorded)
        return .input({ .resolve(resolution, $0) }) { reply in
            reply == .done
                ? Self.response(200, title, body)
                : Self.notice(409, "Not resolved", "The alerts have changed meanwhile. Open the link again.")
        }
    }
}

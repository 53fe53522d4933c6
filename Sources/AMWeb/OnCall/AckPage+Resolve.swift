internal import AMBytes
internal import AMCore
internal import AMText

/// The button Resolve on the page of a link.
extension AckPage {
    private var canResolve: Bool { 1...Resolution.mostAlerts ~= resolvable.count }

    var resolveButton: String {
        guard canResolve else { return "" }
        let (count, all) = (resolvable.count, linked.labelSets.count)
        let which = all == 1 ? "" : count == all ? " all \(all)" : " \(count) of \(all)"
        return "<button name=\"action\" value=\"resolve\">Resolve\(which)</button>"
    }

    var resolveAdvice: String {
        canResolve ? "Resolving is for a problem that is over, if its sender will not say so." : ""
    }

    func resolve(by author: String) -> WebAction {
        guard canResolve else {
            let cause =
                resolvable.isEmpty
                ? "Their sender would post these alerts again" : "These are too many alerts"
            return .answer(Self.notice(409, "Not resolved", cause + ". Acknowledge or silence them instead."))
        }
        let others = linked.labelSets.count - resolvable.count + linked.newerCount
        let rest =
            others == 0
            ? "" : others == 1 ? " 1 other alert still fires." : " \(others) other alerts still fire."
        let resolution = Resolution(of: resolvable, by: author)
        return .input({ .resolve(resolution, $0) }) { reply in
            reply == .done
                ? Self.notice(200, "Resolved by \(author)", "The next failure notifies again." + rest)
                : Self.notice(409, "Not resolved", "The alerts have changed meanwhile. Open the link again.")
        }
    }
}

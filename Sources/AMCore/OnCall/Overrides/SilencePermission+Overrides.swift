internal import AMText

/// An override turns pages away from somebody, as a silence does. So a client that is confined to some alerts
/// may override the on-call receivers that get no others.
extension SilencePermission {
    /// Why the client may not touch an override; nil: it may.
    /// - Parameter isStored: Whether it exists already. Then its stand-in does not matter.
    func refusal(of candidate: Override, isStored: Bool, _ settings: Settings) -> String? {
        if scopes.contains(where: \.isEmpty) { return nil }
        let confinement =
            "the right silence is confined to \(scopes.map(\.listText).joined(separator: " or ")): "
        let paths = settings.route.paths(below: [])
        var concerned = settings.rotations.filter(candidate.concerns).map(\.name)
        // The file no longer has its names.
        if concerned.isEmpty { concerned = [candidate.receiver ?? ""] }
        for name in concerned {
            let own = paths.filter { $0.addressee.sameBytes(as: name) }.map(\.matchers)
            guard (own.isEmpty ? [[]] : own).allSatisfy({ allows($0, to: name) }) else {
                return confinement
                    + "not every route to \(Quote.quote(name)) pins these labels to such values"
            }
        }
        let isOwn = paths.contains { path in
            settings.asRotation(path.addressee).hasMember(candidate.standIn)
                && allows(path.matchers, to: path.addressee)
        }
        if isStored || isOwn { return nil }
        return confinement
            + "no route that pins these labels to such values reaches \(Quote.quote(candidate.standIn))"
    }

    /// Whether the client may silence all that a route with these matchers sends to a receiver. A scope can
    /// also name the receiver, as an override does.
    private func allows(_ matchers: [Matcher], to receiver: String) -> Bool {
        let named = SilenceMatcher(name: Override.receiverLabel, op: .equal, value: receiver)
        return (matchers.map(SilenceMatcher.matcher) + [named]).lies(within: scopes)
    }
}

extension Route {
    /// Each receiver that it or a route below it names, with the matchers on the way from the root.
    fileprivate func paths(below above: [Matcher]) -> [(addressee: String, matchers: [Matcher])] {
        let all = above + matchers
        return addressees.map { ($0, all) } + children.flatMap { $0.paths(below: all) }
    }
}

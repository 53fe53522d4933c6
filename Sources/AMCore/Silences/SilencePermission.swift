internal import AMText

/// Which silences a client may create, change and expire.
package struct SilencePermission: Sendable, Equatable {
    /// Limits a client to some alerts, such as `team="db"`. A silence lies within a scope if, for each of the
    /// scope's matchers, it restricts that label to values that the matcher accepts (see `Silence.pins`), or
    /// has the identical matcher and requires the label. Every silence lies within an empty scope.
    package typealias Scope = [Matcher]

    /// A silence must lie within one of these.
    package var scopes: [Scope]
    /// The configured `silence_policy` does not apply to a silence within one of these.
    package var bypassScopes: [Scope]

    /// All silences that the policy allows.
    package static let standard = SilencePermission(scopes: [[]], bypassScopes: [])
    package static let unlimited = SilencePermission(scopes: [[]], bypassScopes: [[]])

    package init(scopes: [Scope], bypassScopes: [Scope]) {
        self.scopes = scopes
        self.bypassScopes = bypassScopes
    }

    /// Returns why the client may not modify a silence, or nil if it may.
    /// - Parameter isStored: Whether the silence exists already, or is the posted one.
    package func rejection(of silence: Silence, isStored: Bool) -> String? {
        if silence.lies(within: scopes) { return nil }
        let allowed = scopes.map(\.listText).joined(separator: " or ")
        return "your silence permission is limited to \(allowed): "
            + (isStored ? "the silence \(silence.id) does not" : "the silence must")
            + " pin these labels to such values, with = or with =~ and a list such as a|b"
    }

    /// Like `rejection(of:isStored:)`, but also handles overrides and acknowledgements of manual pages.
    package func rejection(of silence: Silence, isStored: Bool, _ settings: Settings) -> String? {
        if silence.isAcknowledgement, silence.pins(ManualPage.idLabel),
            silence.lies(within: pageScopes(settings))
        {
            return nil
        }
        guard let candidate = Override(silence) else { return rejection(of: silence, isStored: isStored) }
        return rejection(of: candidate, isStored: isStored, settings)
    }

    package func bypassesPolicy(for silence: Silence) -> Bool { silence.lies(within: bypassScopes) }
}

extension Silence {
    /// Whether each of its matcher sets has `=` with a value, or `=~` with a list of values, for this label.
    func pins(_ label: String) -> Bool {
        matcherSets.allSatisfy { $0.contains { $0.name.sameBytes(as: label) && $0.pinnedValues != nil } }
    }

    fileprivate func lies(within scopes: [SilencePermission.Scope]) -> Bool {
        if scopes.isEmpty { return false }
        if scopes.contains(where: \.isEmpty) { return true }
        return matcherSets.allSatisfy { $0.lies(within: scopes) }
    }
}

extension [SilenceMatcher] {
    func lies(within scopes: [SilencePermission.Scope]) -> Bool {
        let labels = Set(scopes.joined().map(\.name))
        let pins = filter { labels.contains($0.name) }.compactMap { matcher in
            matcher.pinnedValues.map { (label: matcher.name, values: $0) }
        }
        return scopes.contains { scope in
            scope.allSatisfy { limit in
                pins.contains { pin in
                    pin.label.sameBytes(as: limit.name) && pin.values.allSatisfy { limit.matches($0) }
                } || repeats(limit)
            }
        }
    }

    /// Whether the set contains the scope's matcher itself, and also requires the label to be present.
    /// Otherwise a matcher such as `team!="db"` would let the silence mute alerts that have no team.
    private func repeats(_ limit: Matcher) -> Bool {
        contains(.matcher(limit))
            && contains { one in
                guard case .matcher(let matcher) = one else { return false }
                return matcher.name.sameBytes(as: limit.name) && !matcher.matches("")
            }
    }
}

extension SilenceMatcher {
    /// The only values that it accepts, or nil if they cannot be listed, or the label may be missing.
    var pinnedValues: [String]? {
        guard case .matcher(let matcher) = self, op == .equal || op == .regexp,
            let values = matcher.listedValues, !values.isEmpty, !values.contains("")
        else { return nil }
        return values
    }
}

internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds keys that later versions may reject.
    mutating func reviewDeprecated() {
        let document = written.document
        if !document.muteTimeIntervals.isEmpty {
            add(
                .note, "deprecated", at: ConfigPath().key("mute_time_intervals"),
                "mute_time_intervals at the top level is deprecated",
                suggestion: "Write time_intervals; routes name both in the same way.")
        }
        if let path = firstDeprecatedMatch(document) {
            add(
                .note, "deprecated", at: path, "match and match_re are deprecated",
                suggestion: "Write matchers.")
        }
    }

    private func firstDeprecatedMatch(_ document: DocumentSettings) -> ConfigPath? {
        func isOld(_ keys: MatcherKeys) -> Bool { !keys.equal.isEmpty || !keys.regexps.isEmpty }
        func first(_ route: RouteSettings, _ path: ConfigPath) -> ConfigPath? {
            if isOld(route.keys) { return path.key(route.keys.equal.isEmpty ? "match_re" : "match") }
            for (index, child) in route.routes.enumerated() {
                guard let child else { continue }
                if let found = first(child, path.key("routes").index(index)) { return found }
            }
            return nil
        }
        if let route = document.route, let found = first(route, ConfigPath().key("route")) { return found }
        for (index, rule) in document.inhibitRules.enumerated() where isOld(rule.source) || isOld(rule.target)
        {
            return ConfigPath().key("inhibit_rules").index(index)
        }
        return nil
    }
}

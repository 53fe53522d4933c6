internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds keys and matchers that later versions may reject.
    mutating func reviewDeprecated(_ warnings: [LogLine]) {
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
        let inputs = warnings.map { Self.text($0, "input") }
        let paths = written.locations.paths(ofTexts: Set(inputs.compactMap { $0 }))
        for (line, input) in zip(warnings, inputs) {
            if let input { reviewParserWarning(line, of: input, at: paths[input] ?? ConfigPath()) }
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

    /// Reports a matcher that the UTF-8 parser rejects, or reads differently from the classic parser.
    private mutating func reviewParserWarning(_ line: LogLine, of input: String, at path: ConfigPath) {
        let better = Self.text(line, "suggestion").map { "Write it as \($0)" } ?? "Quote the value."
        add(
            .warning, "matcher-read-the-old-way", at: path,
            "\(Quote.quote(input)) is read by the rules of older versions; later versions may refuse it or "
                + "read it in another way",
            suggestion: better)
    }

    private static func text(_ line: LogLine, _ key: String) -> String? {
        for field in line.fields where field.key == key {
            if case .text(let text) = field.value { return text }
        }
        return nil
    }
}

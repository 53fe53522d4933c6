internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds matchers that may not mean what they seem to. `warnings` are the log lines of the loader.
    mutating func reviewMatchers(_ warnings: [LogLine]) {
        let inputs: [String?] = warnings.map { Self.text($0, "input") }
        let paths: [String: ConfigPath] = written.locations.paths(ofTexts: Set(inputs.compactMap { $0 }))
        // Their findings also cover patterns. A second finding would advise keeping the stray characters.
        var mistyped: Set<Matcher> = []
        for (line, input) in zip(warnings, inputs) {
            guard let input else { continue }
            let readings: [ClassicReading] = ClassicReading.list(input)
            mistyped.formUnion(readings.filter { !$0.strays.isEmpty }.map(\.matcher))
            reviewParserWarning(line, of: input, readings, at: paths[input] ?? ConfigPath())
        }
        reviewPatterns(below: settings.route, at: ConfigPath().key("route"), except: mistyped)
        for (index, rule) in settings.inhibitRules.enumerated() {
            let matchers: [Matcher] = rule.source + rule.target.filter { !rule.source.contains($0) }
            reviewPatterns(matchers, at: ConfigPath().key("inhibit_rules").index(index), except: mistyped)
        }
    }

    /// Reports a matcher that the UTF-8 parser rejects, or reads differently from the classic parser.
    private mutating func reviewParserWarning(
        _ line: LogLine, of input: String, _ readings: [ClassicReading], at path: ConfigPath
    ) {
        let strays: [String] = ClassicReading.Stray.allCases
            .filter { stray in readings.contains { $0.strays.contains(stray) } }.map(\.rawValue)
        guard !strays.isEmpty else {
            return add(
                .warning, "matcher-read-the-old-way", at: path,
                "\(Quote.quote(input)) is read by the rules of older versions; later versions may refuse it or "
                    + "read it in another way",
                suggestion: Self.text(line, "suggestion").map { "Write it as \($0)" } ?? "Quote the value.")
        }
        // The parser's suggestion would keep these characters in the value.
        let meant: [String] = readings.compactMap { $0.meant?.description }
        add(
            .warning, "matcher-read-the-old-way", at: path,
            "\(Quote.quote(input)) compares \(strays.joined(separator: " and ")) too, as part of the value",
            suggestion: meant.count == readings.count
                ? "Write it as \(meant.joined(separator: ","))"
                : "Remove these characters, and put the whole value in double quotes.")
    }

    private mutating func reviewPatterns(below route: Route, at path: ConfigPath, except: Set<Matcher>) {
        for (index, child) in route.children.enumerated() {
            let childPath: ConfigPath = path.key("routes").index(index)
            reviewPatterns(child.matchers, at: childPath, except: except)
            reviewPatterns(below: child, at: childPath, except: except)
        }
    }

    /// Finds `=` and `!=` matchers whose value looks like a pattern.
    private mutating func reviewPatterns(_ matchers: [Matcher], at path: ConfigPath, except: Set<Matcher>) {
        for matcher in matchers {
            guard let pattern = LiteralPattern(matcher), !except.contains(matcher) else { continue }
            add(
                .warning, "matcher-looks-like-regexp", at: path,
                "\(matcher) compares the whole text, and \(pattern.sign) in it stands for itself",
                suggestion: pattern.advice)
        }
    }

    private static func text(_ line: LogLine, _ key: String) -> String? {
        for field in line.fields where field.key == key {
            if case .text(let text) = field.value { return text }
        }
        return nil
    }
}

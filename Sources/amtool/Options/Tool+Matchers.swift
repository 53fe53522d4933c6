import AMClient
import AMCore
import AMText

// Matchers and labels on the command line.
extension Tool {
    /// Parses one matcher, and logs a warning if only the classic parser accepts it.
    private func parse(_ text: String) -> Result<Matcher, MatcherError> {
        let (result, warning) = MatcherParser(dialect: features.dialect).parseOne(text, origin: .amtool)
        if let warning { log(warning.logLine) }
        return result
    }

    private static func isList(_ text: String) -> Bool {
        let inner = text.drop { $0 == " " }
        return inner.first == "{" && inner.last { $0 != " " } == "}"
    }

    /// Parses an argument: one matcher, or several in braces.
    private func parseArgument(_ text: String) throws(MatcherError) -> [Matcher] {
        if !Self.isList(text) { return [try parse(text).get()] }
        let (result, warning) = MatcherParser(dialect: features.dialect).parseList(text, origin: .amtool)
        if let warning { log(warning.logLine) }
        let matchers = try result.get()
        // Reject `{}`, because it would select everything.
        if matchers.isEmpty { throw MatcherError(text: "no matcher in braces: \(text)") }
        return matchers
    }

    /// Whether a first argument is the name of an alert rather than a matcher.
    private static func isPlain(_ text: String) -> Bool { !text.contains { "=!~{}".contains($0) } }

    /// Explains an empty result if the first argument is a name, which may be a guessed command such as `list`.
    func noteEmptyResult() {
        guard let word = options.arguments.first, Self.isPlain(word) else { return }
        note("Note: \(Quote.quote(word)) was read as the name of an alert.")
    }

    /// The matchers of the command line. A first argument without an operator is the name of an alert.
    func matchers() throws(ToolError) -> [Matcher] {
        var found: [Matcher] = []
        for (index, text) in options.arguments.enumerated() {
            if index == 0 && Self.isPlain(text) {
                found.append(try Self.alertname(text))
                continue
            }
            do throws(MatcherError) {
                found += try parseArgument(text)
            } catch {
                throw ToolError(error.text)
            }
        }
        return found
    }

    /// The matchers of the command line as filters for the server, unchanged where possible.
    func filters() throws(ToolError) -> [String] {
        var found: [String] = []
        for (index, text) in options.arguments.enumerated() {
            if Self.isList(text) {
                do throws(MatcherError) {
                    found += try parseArgument(text).map(\.description)
                } catch {
                    throw ToolError(error.text)
                }
            } else if index == 0 && Self.isPlain(text) {
                found.append("alertname=" + Quote.quote(text))
            } else {
                // Only the first argument is validated here. The server validates the others.
                if index == 0, case .failure(let error) = parse(text) { throw ToolError(error.text) }
                found.append(text)
            }
        }
        return found
    }

    /// Throws if a matcher is a bare `name=` or `name=~`. That is what an unset shell variable leaves, and it
    /// selects the alerts without the label. Arguments that cannot be parsed are left to `filters()`.
    func rejectEmptyMatchers() throws(ToolError) {
        let parser = MatcherParser(dialect: features.dialect)
        for (index, argument) in options.arguments.enumerated() {
            // An empty name is short for `alertname=`. Parsing does not tell `name=""` from `name=`, so the
            // explicit form is given a value first.
            let text: String =
                index == 0 && argument.isEmpty ? "alertname=" : argument.replacing("\"\"", with: "\"-\"")
            let parsed: Result<[Matcher], MatcherError> =
                Self.isList(text)
                ? parser.parseList(text, origin: .amtool).result
                : parser.parseOne(text, origin: .amtool).result.map { [$0] }
            guard case .success(let matchers) = parsed,
                let bare = matchers.first(where: { $0.value.isEmpty && ($0.op == .equal || $0.op == .regexp) }
                )
            else { continue }
            throw ToolError(
                "\(bare.name) has no value; is a variable empty? "
                    + "To select the alerts without this label, write '\(bare.description)'")
        }
    }

    private static func alertname(_ text: String) throws(ToolError) -> Matcher {
        do throws(RegexpError) {
            return try Matcher(name: "alertname", op: .equal, value: text)
        } catch {
            throw ToolError(error.text)
        }
    }

    /// Labels from matchers with `=`.
    /// - Parameter rejection: The error text for other matchers.
    static func labels(_ matchers: [Matcher], orElse rejection: String) throws(ToolError) -> APILabels {
        if matchers.contains(where: { $0.op != .equal }) { throw ToolError(rejection) }
        return APILabels(matchers.map { ($0.name, $0.value) })
    }

    func annotations() throws(ToolError) -> APILabels {
        var found: [Matcher] = []
        for text in options.annotations {
            do throws(MatcherError) {
                found += try parseArgument(text)
            } catch {
                throw ToolError(error.text)
            }
        }
        return try Self.labels(found, orElse: "annotations must be specified as key=value pairs")
    }

    /// The labels of the command line. Unlike in `matchers()`, a first argument without an operator is not an
    /// alert name.
    func testLabels() throws(ToolError) -> LabelSet {
        var found: [Matcher] = []
        for text in options.arguments {
            do throws(MatcherError) {
                found += try parseArgument(text)
            } catch {
                throw ToolError("Failed to parse labels: \(error.text)")
            }
        }
        let labels = try Self.labels(found, orElse: "Labels must be specified as key=value pairs")
        return LabelSet(labels.pairs.map { Label($0.name, $0.value) })
    }
}

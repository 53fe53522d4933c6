package import AMModel
internal import AMText

/// A regular expression of `match_re`.
struct WholeRegexp: Sendable, Hashable {
    /// The expression as written, without anchors.
    let original: String

    /// The expression with anchors around it, as matchers contain it.
    var anchored: String { "^(?:" + original + ")$" }

    /// - Throws: Go's message.
    init(_ text: String) throws(ConfigError) {
        original = text
        do throws(RegexpError) {
            _ = try Regexp(anchored)
        } catch {
            throw ConfigError(error.text)
        }
    }
}

extension FieldType where Value == [String: WholeRegexp?] {
    /// `match_re` and similar keys: label names to expressions.
    /// Source: config/common/matchers.go MatchRegexps.
    static let regexps: FieldType = {
        let expression = FieldType<WholeRegexp?>.text(
            zero: nil, isEmpty: { $0 == nil },
            print: { value in
                guard let value, !value.original.isEmpty else { return .null }
                return .text(value.original)
            }
        ) { (text, value, _) throws(ConfigError) in
            value = try WholeRegexp(text)
        }
        return .checked(.map(expression, named: "common.plain")) { (table, _) throws(ConfigError) in
            for (name, expression) in table.sorted(by: { $0.key < $1.key }) {
                try LabelName.checkClassic(name)
                if expression == nil {
                    throw ConfigError("invalid regexp value for \(Quote.quote(name))")
                }
            }
        }
    }()
}

extension FieldType where Value == [Matcher] {
    private static let texts = FieldType<[String]>.list(.string)

    /// `matchers` and similar keys: a list of strings, each with any number of matchers. Sorted.
    /// Source: config/common/matchers.go Matchers.
    package static let matchers = FieldType(
        name: "[]string", zero: [], isEmpty: \.isEmpty, print: { .list($0.map { .text($0.description) }) }
    ) { (index, value, decoding) throws(ConfigError) in
        var lines: [String] = []
        let clean = try decoding.isClean { () throws(ConfigError) in
            _ = try decoding.decode(index, into: &lines, as: texts)
        }
        guard clean else { return false }
        let parser = MatcherParser(dialect: decoding.environment.dialect)
        for line in lines {
            let (result, warning) = parser.parseList(line, origin: .config)
            if let warning { decoding.warn(warning.logLine) }
            switch result {
            case .success(let matchers): value += matchers
            case .failure(let error): throw ConfigError(error.text)
            }
        }
        value.sort()
        return true
    }
}

extension FieldType where Value == [String: String] {
    /// Label names with the templates of their values.
    static let labelSet = FieldType.map(
        .template(named: "model.LabelValue"), key: LabelName.type, named: "model.LabelSet")
}

enum LabelName {
    /// A label name as a key: any string that is not empty.
    static let type = FieldType<String>.text(zero: "", isEmpty: \.isEmpty, print: { .text($0) }) {
        (text, value, _) throws(ConfigError) in
        guard !text.isEmpty else { throw ConfigError("\(Quote.quote(text)) is not a valid label name") }
        value = text
    }

    /// Rejects a name that does not match `[a-zA-Z_][a-zA-Z0-9_]*`. The deprecated keys `match` and
    /// `match_re` require this form even if UTF-8 names are enabled.
    static func checkClassic(_ name: String) throws(ConfigError) {
        guard MatcherDialect.isClassicLabelName(name) else {
            throw ConfigError("invalid label name \(Quote.quote(name))")
        }
    }
}

/// The three ways to write the matchers of a route or an inhibition rule; all of them must match.
struct MatcherKeys: Sendable {
    /// Deprecated: names to values.
    var equal: [String: String] = [:]
    /// Deprecated: names to expressions.
    var regexps: [String: WholeRegexp?] = [:]
    /// Matchers in the current syntax, sorted.
    var matchers: [Matcher] = []

    var isEmpty: Bool { equal.isEmpty && regexps.isEmpty && matchers.isEmpty }

    /// Returns the matchers of all three keys, sorted.
    func combined() throws(ConfigError) -> [Matcher] {
        if equal.isEmpty && regexps.isEmpty { return matchers }
        var all = matchers
        do throws(RegexpError) {
            for (name, value) in equal { all.append(try Matcher(name: name, op: .equal, value: value)) }
            for (name, value) in regexps {
                guard let value else { continue }
                all.append(try Matcher(name: name, op: .regexp, value: value.anchored))
            }
        } catch {
            throw ConfigError(error.text)
        }
        return all.sorted()
    }

    /// Rejects label names in `equal` that do not match `[a-zA-Z_][a-zA-Z0-9_]*`.
    func checkNames() throws(ConfigError) {
        for name in equal.keys.sorted() { try LabelName.checkClassic(name) }
    }
}

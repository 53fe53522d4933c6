internal import AMCore
internal import AMText

/// Reads query parameters. Warnings about matchers are collected for the log.
struct QueryReader {
    let dialect: MatcherDialect
    let query: QueryParameters
    private(set) var log: [LogLine] = []

    init(dialect: MatcherDialect, query: QueryParameters) {
        self.dialect = dialect
        self.query = query
    }

    /// Parses each value of a parameter as one matcher, or as a selector with several.
    private mutating func matchers(_ parameter: String) throws(APIError) -> [Matcher] {
        let parser = MatcherParser(dialect: dialect)
        var found: [Matcher] = []
        for text in query.all(parameter) {
            let result: Result<[Matcher], MatcherError>
            let warning: MatcherWarning?
            if MatcherParser.isSelector(text) {
                (result, warning) = parser.parseList(text, origin: .api)
            } else {
                let one = parser.parseOne(text, origin: .api)
                (result, warning) = (one.result.map { [$0] }, one.warning)
            }
            if let warning { log.append(warning.logLine) }
            switch result {
            case .success(let matchers): found += matchers
            case .failure(let error): throw APIError(text: error.text)
            }
        }
        return found
    }

    /// Rejects a query with a part that cannot be read: that part may be a filter, and without it the
    /// response would contain more than was asked for.
    func checkQuery() throws(APIError) {
        if let problem = query.problem { throw APIError(text: "failed to parse query: " + problem) }
    }

    mutating func receiverMatchers() throws(APIError) -> [Matcher] {
        try checkQuery()
        do throws(APIError) {
            return try matchers("receiver_matchers")
        } catch {
            throw APIError(text: "failed to parse receiver_matchers param: " + error.text)
        }
    }

    /// The query of GET /alerts and GET /alerts/groups.
    mutating func alerts() throws(APIError) -> AlertQuery {
        try checkQuery()
        var alerts = AlertQuery(matchers: try matchers("filter"))
        if let pattern = query.last("receiver") {
            do throws(RegexpError) {
                alerts.receiver.name = try Regexp("^(?:" + pattern + ")$")
            } catch {
                throw APIError(text: "failed to parse receiver param: " + error.text)
            }
        }
        alerts.receiver.matchers = try receiverMatchers()
        alerts.active = query.bool("active", default: true)
        alerts.silenced = query.bool("silenced", default: true)
        alerts.inhibited = query.bool("inhibited", default: true)
        return alerts
    }

    /// The query of GET /silences.
    mutating func silences() throws(APIError) -> SilenceQuery {
        try checkQuery()
        var silences = SilenceQuery(matchers: try matchers("filter"))
        silences.active = query.bool("active", default: true)
        silences.expired = query.bool("expired", default: true)
        silences.pending = query.bool("pending", default: true)
        return silences
    }
}

extension QueryParameters {
    /// The value of a parameter, or nil if it is missing.
    /// - Parameter expected: What `parse` accepts, for the error text.
    func value<Value>(_ name: String, _ expected: String, _ parse: (String) -> Value?) throws(APIError)
        -> Value?
    {
        guard let text = last(name) else { return nil }
        guard let value = parse(text) else {
            throw APIError(text: "\(name) must be \(expected), not \(Quote.quote(text))")
        }
        return value
    }

    func time(_ name: String) throws(APIError) -> Timestamp? {
        try value(name, "an RFC 3339 time") { try? Timestamp.parseAPI($0).moment }
    }

    func fingerprint() throws(APIError) -> Fingerprint? {
        try value("fingerprint", "up to 16 hexadecimal digits", Fingerprint.init(hex:))
    }
}

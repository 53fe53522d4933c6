internal import AMModel
internal import AMText

extension SilencePolicy {
    /// The section `silence_policy`.
    static let section = Section(
        "config.SilencePolicy", zero: SilencePolicy(),
        fields: [
            Field("max_duration", \.maxDuration, .optional(duration)),
            Field("comment_pattern", \.commentPattern, pattern),
            Field("require_one_of", \.requiredLabels, labels),
            Field("max_alerts", \.maxAlerts, count),
        ])

    private static let duration = FieldType<GoDuration>.checked(.duration) { (value, _) throws(ConfigError) in
        if value < .seconds(1) { throw ConfigError("silence_policy: max_duration must be at least 1s") }
    }

    private static let pattern = FieldType<Regexp?>.text(
        zero: nil, isEmpty: { $0 == nil }, print: { .text($0?.pattern ?? "") }
    ) { (text, value, _) throws(ConfigError) in
        do throws(RegexpError) {
            value = try Regexp(text)
        } catch {
            throw ConfigError("silence_policy: comment_pattern: \(error.text)")
        }
    }

    private static let labels = FieldType<[String]>.checked(.list(.string)) {
        (names, decoding) throws(ConfigError) in
        for name in names where !decoding.environment.dialect.isValidLabelName(name) {
            throw ConfigError("silence_policy: require_one_of: invalid label name \(Quote.quote(name))")
        }
    }

    private static let count = FieldType<Int?>.text(
        zero: nil, isEmpty: { $0 == nil }, print: { FieldType<Int64>.int.print(Int64($0 ?? 0)) }
    ) { (text, value, _) throws(ConfigError) in
        // Reject `max_alerts: 0`. A user may expect it to mean no limit, as in other settings. Here it would
        // forbid every silence that matches a firing alert.
        guard let number = Int(text), number > 0 else {
            throw ConfigError(
                "silence_policy: max_alerts must be a positive number, not \(Quote.quote(text))")
        }
        value = number
    }
}

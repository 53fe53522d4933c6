package import AMText

extension SilenceDraft {
    /// The error of the API's own checks, which come before those of the silence; nil: none.
    /// Source: api/v2/api.go postSilencesHandler.
    package func requestError(now: Timestamp) -> String? {
        let beginsAtOnce = annotations[SilenceAnnotation.acknowledgement] != nil
        if startsAt >= endsAt, !beginsAtOnce {
            return "Failed to create silence: start time must be before end time"
        }
        if endsAt < now { return "Failed to create silence: end time can't be in the past" }
        return nil
    }

    /// Compiles and checks the draft.
    /// Returns: its matcher set, in posted order. Throws: the error of the first rule that fails.
    /// Source: silence/silence.go validateSilence.
    package func checked(_ dialect: MatcherDialect) throws(SilenceError) -> [SilenceMatcher] {
        if matchers.isEmpty { throw Self.invalid("matcher set 0 is empty") }
        var set: [SilenceMatcher] = []
        var excludesEmptyValue = false
        for (i, matcher) in matchers.enumerated() {
            let place = "invalid label matcher \(i) in set 0: "
            // Alertmanager also refuses values here that are not valid UTF-8. A Swift `String` always is.
            guard dialect.isValidLabelName(matcher.name) else {
                throw Self.invalid(place + "invalid label name " + Quote.quote(matcher.name))
            }
            do throws(RegexpError) {
                set.append(.matcher(try matcher.compiled()))
                if try !matcher.matchesEmpty() { excludesEmptyValue = true }
            } catch {
                throw Self.invalid(
                    place + "invalid regular expression " + Quote.quote(matcher.value) + ": " + error.text)
            }
        }
        guard excludesEmptyValue else {
            throw Self.invalid("matcher set 0: at least one matcher must not match the empty string")
        }
        if startsAt.isZero { throw Self.invalid("invalid zero start timestamp") }
        if endsAt.isZero { throw Self.invalid("invalid zero end timestamp") }
        if endsAt < startsAt { throw Self.invalid("end time must not be before start time") }
        return set
    }

    private static func invalid(_ text: String) -> SilenceError { .invalid("invalid silence: " + text) }
}

extension SilenceDraft.DraftMatcher {
    /// Compiles the pattern without anchors first, so that an error shows it as the user wrote it.
    fileprivate func compiled() throws(RegexpError) -> Matcher {
        switch op {
        case .equal, .notEqual: break
        case .regexp, .notRegexp: _ = try Regexp(value)
        }
        return try Matcher(name: name, op: op, value: value)
    }

    /// Whether the matcher matches the empty string. Negative matchers never count as doing so. The pattern
    /// needs no anchors here, because an empty text has no other part to match.
    /// Source: silence/silence.go matchesEmpty.
    fileprivate func matchesEmpty() throws(RegexpError) -> Bool {
        switch op {
        case .equal: value.isEmpty
        case .regexp: try Regexp(value).matchesWhole("")
        case .notEqual, .notRegexp: false
        }
    }
}

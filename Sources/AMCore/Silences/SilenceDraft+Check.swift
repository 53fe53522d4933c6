package import AMText

extension SilenceDraft {
    /// Returns the error of the API's own checks, which run before the silence is validated, or nil if they
    /// pass.
    /// Source: api/v2/api.go postSilencesHandler.
    package func requestError(now: Timestamp) -> String? {
        // An acknowledgement always begins now, so its `startsAt` is not checked.
        if startsAt >= endsAt, !isAcknowledgement {
            return "Failed to create silence: start time must be before end time"
        }
        if endsAt < now { return "Failed to create silence: end time can't be in the past" }
        return nil
    }

    /// Compiles and checks the draft.
    /// - Returns: Its matcher set, in posted order.
    /// - Throws: The error of the first rule that fails.
    /// Source: silence/silence.go validateSilence.
    package func checked(_ dialect: MatcherDialect) throws(SilenceError) -> [SilenceMatcher] {
        if matchers.isEmpty { throw Self.invalid("matcher set 0 is empty") }
        var set: [SilenceMatcher] = []
        var excludesEmptyValue = false
        for (i, matcher) in matchers.enumerated() {
            var prefix: String { "invalid label matcher \(i) in set 0: " }
            // Alertmanager also rejects values here that are not valid UTF-8. A Swift `String` always is.
            guard dialect.isValidLabelName(matcher.name) else {
                throw Self.invalid(prefix + "invalid label name " + Quote.quote(matcher.name))
            }
            do throws(RegexpError) {
                let compiled = try matcher.compiled()
                set.append(.matcher(compiled))
                // At least one matcher must reject the empty string. As in Alertmanager, `!=` and `!~` always
                // satisfy this rule, even if they accept the empty string.
                let isNegative = matcher.op == .notEqual || matcher.op == .notRegexp
                if isNegative || !compiled.matches("") { excludesEmptyValue = true }
            } catch {
                throw Self.invalid(
                    prefix + "invalid regular expression " + Quote.quote(matcher.value) + ": " + error.text)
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
    /// Compiles the matcher. A regular expression must also be valid without the anchors that are added
    /// around it, and an error shows it as the user wrote it.
    fileprivate func compiled() throws(RegexpError) -> Matcher {
        // Only a pattern with ")", such as `a)(b`, can be invalid alone but valid inside the anchoring group.
        let mayCloseGroup = (op == .regexp || op == .notRegexp) && value.utf8.contains(UInt8(ascii: ")"))
        if !mayCloseGroup, let matcher = try? Matcher(name: name, op: op, value: value) { return matcher }
        _ = try Regexp(value)
        return try Matcher(name: name, op: op, value: value)
    }
}

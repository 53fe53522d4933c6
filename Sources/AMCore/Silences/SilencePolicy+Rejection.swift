package import AMText

extension SilencePolicy {
    /// Returns why the policy rejects a silence, naming the setting, or nil if it is allowed.
    /// Acknowledgements apply only to alerts that already fire, so only their duration is limited.
    /// - Parameter firing: Counts the firing alerts that it matches.
    package func rejection(of silence: Silence, now: Timestamp, firing: () -> Int) -> String? {
        func broken(_ key: String, _ problem: String) -> String { "silence_policy.\(key): \(problem)" }
        if let maxDuration {
            let limit = "a silence may last at most \(maxDuration.prometheusText)"
            if silence.endsAt > max(silence.startsAt, now) + maxDuration {
                return broken("max_duration", limit)
            }
            if silence.annotations[SilenceAnnotation.repetition] != nil {
                return broken("max_duration", limit + ", so it cannot repeat")
            }
        }
        guard silence.purpose == .mute else { return nil }
        if let commentPattern, !commentPattern.matches(silence.comment) {
            return broken("comment_pattern", "the comment must contain a match of \(commentPattern.pattern)")
        }
        if !requiredLabels.isEmpty, !requiredLabels.contains(where: silence.pins) {
            let labels = requiredLabels.joined(separator: " or ")
            return broken(
                "require_one_of", "the silence must pin \(labels), with = or with =~ and a list such as a|b")
        }
        guard let maxAlerts else { return nil }
        let count = firing()
        if count <= maxAlerts { return nil }
        return broken("max_alerts", "the silence matches \(count) firing alerts (limit: \(maxAlerts))")
    }
}

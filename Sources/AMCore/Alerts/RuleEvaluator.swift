internal import AMText
internal import CPure

/// Recognizes the posts of a *rule evaluator*, such as Prometheus, Loki or vmalert. Such a sender repeats an
/// alert while it fires, and posts its end. So if the alert expires, the sender has probably restarted, and the
/// alert gets the resolve grace. For a job, the expiry is the end, and its next failure must page.
enum RuleEvaluator {
    /// Parts of the `generatorURL` of Prometheus (also Thanos and Mimir), vmalert, Loki and Grafana.
    private static let urlParts: [StaticString] = [
        "g0.expr=", "/vmalert/", "/explore?", "/alerting/grafana/",
    ]
    /// Grafana before 2025 posts no end for these.
    private static let grafanaErrors: [StaticString] = ["DatasourceError", "DatasourceNoData"]

    /// Returns `AlertTimes.isFromRuleEvaluator` for a post.
    /// - Parameter old: The stored times of the alert, or nil if it is new.
    static func isSender(
        of posted: AlertTimes, over old: AlertTimes?, body: @autoclosure () -> AlertBody
    ) -> Bool {
        // Scene: `an alert under resolve_timeout has no grace`
        guard !posted.isTimeout else { return false }
        if let old, posted.endsAt < old.endsAt || old.isResolved(at: posted.updatedAt),
            posted.endsAt <= posted.updatedAt + AlertMerge.clockTolerance
        {
            // This is the end from a sender whose clock is ahead. The merge may keep the later `endsAt`.
            // Scene: `an end from a fast clock earns no grace`
            return false
        }
        // A post that does not extend the alert, such as a script's, changes nothing.
        // Scene: `a post that does not extend an alert leaves its grace`
        if let old, old.isFromRuleEvaluator, posted.endsAt <= old.endsAt { return true }
        let body = body()
        // Scene: `an alert whose expiry is its normal end gets no grace`
        return body.withGeneratorURL(namesEvaluator) && !body.withAlertname(endsByExpiry)
    }

    private static func namesEvaluator(_ url: UnsafeRawBufferPointer) -> Bool {
        guard let text = url.baseAddress?.assumingMemoryBound(to: UInt8.self) else { return false }
        return urlParts.contains { am_find(text, url.count, 0, $0.utf8Start, $0.utf8CodeUnitCount) >= 0 }
    }

    private static func endsByExpiry(_ name: UnsafeRawBufferPointer) -> Bool {
        AlwaysFiring.mayDescribe(name)
            || grafanaErrors.contains {
                name.sameBytes(as: UnsafeRawBufferPointer(start: $0.utf8Start, count: $0.utf8CodeUnitCount))
            }
    }
}

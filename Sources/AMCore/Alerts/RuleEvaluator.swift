internal import AMText

/// Recognizes the posts of a *rule evaluator*, such as Prometheus, Loki or vmalert. Such a sender repeats an
/// alert while it fires, and posts its end. So if the alert expires, the sender has probably restarted, and the
/// alert gets the resolve grace. For a job, the expiry is the end, and its next failure must page.
enum RuleEvaluator {
    /// The `generatorURL` of Prometheus, Thanos and Mimir contains the first, and that of vmalert the second.
    private static let urlParts: [StaticString] = ["g0.expr=", "/vmalert/"]
    /// Alerts whose expiry is their normal end: the first two report a dead Prometheus that way, and Grafana
    /// before 2025 posts no end for the others.
    private static let expiringNames: [StaticString] = [
        "Watchdog", "DeadMansSwitch", "DatasourceError", "DatasourceNoData",
    ]

    /// Returns `AlertTimes.isFromRuleEvaluator` for a post. Call it only on the node where the post arrives:
    /// a peer gets the merged `startsAt`, which is old for every sender.
    /// - Parameter old: The stored times of the alert, or nil if it is new.
    static func isSender(
        of posted: AlertTimes, over old: AlertTimes?, body: @autoclosure () -> AlertBody
    ) -> Bool {
        // Scene: `an alert under resolve_timeout has no grace`
        guard !posted.isTimeout else { return false }
        let isRepeat = old.map { repeats(posted, $0) } ?? false
        // A post that does not extend the alert, such as that of a second evaluator, changes nothing.
        // Scene: `a post that does not extend an alert leaves its mark`
        if let old, old.isFromRuleEvaluator, isRepeat || posted.endsAt <= old.endsAt { return true }
        let body = body()
        // Scene: `an alert whose expiry is its normal end gets no grace`
        return (isRepeat || body.withGeneratorURL(namesEvaluator)) && !body.withAlertname(endsByExpiry)
    }

    /// Whether a post shows that its sender remembers the alert from its previous post.
    /// Scene: `only the alerts of a rule evaluator get the grace`
    private static func repeats(_ posted: AlertTimes, _ old: AlertTimes) -> Bool {
        let extends = posted.updatedAt < old.endsAt && old.endsAt < posted.endsAt
        // A job may give the start of its run, which is old too, but is after its previous post.
        return extends && posted.startsAt + AlertMerge.clockTolerance < posted.updatedAt
            && posted.startsAt <= old.updatedAt
    }

    private static func namesEvaluator(_ url: UnsafeRawBufferPointer) -> Bool {
        urlParts.contains { part in
            let bytes = Self.bytes(of: part)
            return url.indices.contains { url[$0] == bytes[0] && url[$0...].starts(with: bytes) }
        }
    }

    private static func endsByExpiry(_ name: UnsafeRawBufferPointer) -> Bool {
        expiringNames.contains { name.sameBytes(as: bytes(of: $0)) }
    }

    private static func bytes(of text: StaticString) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount)
    }
}

internal import AMText

/// Pairs the notifications of a shadow with the peers' notifications, and judges the unpaired ones.
///
/// The two *sides* are the shadow and the peers. A notification's *partner* is one from the other side, for
/// the same group and integration, within `ComparisonTiming.window`. An alert is *unexplained* if only one
/// side has reported it, and different timers do not account for that.
///
/// | a notification | verdict |
/// | --- | --- |
/// | has a partner with the same alerts | same, at once |
/// | is a repetition, and the other side has an entry within `repeatWindow` | no difference |
/// | has no unexplained alert when its window ends | same if it has a partner, else no difference |
/// | has an unexplained alert, and a partner that is not paired yet | other alerts |
/// | has an unexplained alert, and no such partner | only ours, or only theirs |
///
/// Several notifications of one side may be the same as one of the other, so `ShadowTally` counts the pairs.
/// Gossip can lose an entry or a silence, so no difference is reported before a peer has sent its whole state.
struct Comparison: Sendable {
    /// The result of judging one notification.
    struct Verdict: Sendable {
        enum Outcome: Sendable {
            case same
            /// The notification has no partner, but does not count as a difference.
            case excused
            case different(ShadowDifference)
            /// The notification is part of a pair, whose difference is in the verdict of the other one.
            case partner
        }

        let notification: ComparedNotification
        let outcome: Outcome
    }

    struct Review {
        var verdicts: [Verdict] = []
        var nextAt: Timestamp?
        /// The minimum time between requests for a peer's state, or nil if no state is needed.
        var wantedStateInterval: GoDuration?

        fileprivate mutating func scheduleReview(at time: Timestamp) { nextAt = min(nextAt ?? time, time) }
    }

    /// The recent notifications of one group and integration. In the order of their arrival.
    private struct Track: Sendable {
        var all: [ComparedNotification] = []
        var reviewAt = Timestamp.zero
    }

    private var tracks: [LogKey: Track] = [:]
    /// How many notifications are kept, and how many of them are not judged yet.
    private(set) var count = 0
    private(set) var pending = 0
    /// When the whole state of a peer last arrived.
    var peerStateReceivedAt = Timestamp.zero

    func has(_ key: LogKey) -> Bool { tracks[key] != nil }

    mutating func add(_ notification: ComparedNotification) -> [Verdict] {
        var verdicts: [Verdict] = []
        change(notification.key) { track in
            var new = notification
            if new.side == .peers, new.isTooFrequent(after: track.all) { new.isFasterThanOurTimers = true }
            Self.pair(&new, with: &track.all, &verdicts)
            if new.isPending, new.isRepetition, let entry = new.otherSide,
                new.time - entry.timestamp <= new.timing.repeatWindow
            {
                Self.close(&new, isSame: new.firing.isSubset(of: entry.openAlerts), &verdicts)
            }
            for i in track.all.indices where track.all[i].side != new.side && track.all[i].isRepetition {
                let isSame = track.all[i].firing.isSubset(of: new.firing)
                Self.close(&track.all[i], isSame: isSame, &verdicts)
            }
            track.all.append(new)
            track.reviewAt = .zero
        }
        return verdicts
    }

    /// Pairs a new notification with those that have the same alerts.
    private static func pair(
        _ new: inout ComparedNotification, with earlier: inout [ComparedNotification],
        _ verdicts: inout [Verdict]
    ) {
        var isDuplicate = false
        for i in earlier.indices.reversed()
        where new.isInWindow(of: earlier[i]) && new.hasAlerts(of: earlier[i]) {
            if !earlier[i].isPaired, !new.isPaired || new.side == .shadow {
                (earlier[i].isPaired, new.isPaired) = (true, true)
                close(&earlier[i], as: new.hasFailed ? .partner : .same, &verdicts)
            }
            if new.isPaired { close(&new, as: earlier[i].hasFailed ? .partner : .same, &verdicts) }
            isDuplicate = new.side == .peers
        }
        if isDuplicate { close(&new, isSame: false, &verdicts) }
    }

    private static func close(
        _ notification: inout ComparedNotification, isSame: Bool, _ verdicts: inout [Verdict]
    ) {
        close(&notification, as: isSame ? .same : .excused, &verdicts)
    }

    private static func close(
        _ notification: inout ComparedNotification, as outcome: Verdict.Outcome, _ verdicts: inout [Verdict]
    ) {
        if notification.isPending { verdicts.append(Verdict(notification: notification, outcome: outcome)) }
        notification.isPending = false
    }

    /// Checks the current state of the alerts in pending notifications, and judges the notifications that are
    /// due.
    mutating func review(_ known: inout KnownAlerts, _ tables: Tables, at now: Timestamp) -> Review {
        var (review, due) = (Review(), [(text: String, key: LogKey)]())
        // any order, those that are due are sorted
        for (key, track) in tracks {
            if track.reviewAt <= now {
                due.append((key.text, key))
            } else {
                review.scheduleReview(at: track.reviewAt)
            }
        }
        let peerStateReceivedAt = peerStateReceivedAt
        for (_, key) in due.sorted(by: { $0.text.precedesByBytes($1.text) }) {
            change(key) { track in
                var next: [Timestamp] = []
                for i in track.all.indices where track.all[i].isPending {
                    let again = Self.judge(
                        i, of: &track.all, peerStateReceivedAt, &known, tables, at: now, &review)
                    if let again { next.append(again) }
                }
                track.all.removeAll { !$0.isPending && $0.timing.keptUntil($0.time) <= now }
                next += track.all.filter { !$0.isPending }.map { $0.timing.keptUntil($0.time) }
                guard let first = next.min() else { return }
                track.reviewAt = first
                review.scheduleReview(at: first)
            }
        }
        return review
    }

    /// Judges the notification at index `i`, if that is possible yet.
    /// - Returns: When to check it again, or nil if it was judged.
    private static func judge(
        _ i: Int, of all: inout [ComparedNotification], _ peerStateReceivedAt: Timestamp,
        _ known: inout KnownAlerts,
        _ tables: Tables, at now: Timestamp, _ review: inout Review
    ) -> Timestamp? {
        var one = all[i]
        defer { all[i] = one }
        let near = all.indices.filter { one.isInWindow(of: all[$0]) }
        let partners = near.map { all[$0] }
        one.sample(one.unexplained(by: partners, known), &known, tables, at: now)
        let alerts = partners.contains(where: \.hasFailed) ? [] : one.unexplained(by: partners, known)
        let free = near.filter { !all[$0].isPaired }
            .min { (all[$0].time - one.time).magnitude < (all[$1].time - one.time).magnitude }
        if alerts.isEmpty {
            if one.side == .shadow {
                if now < one.dueAt { return one.dueAt }
                // Wait for the partner's verdict, because the partner may have alerts that this notification
                // lacks.
                if let free, all[free].isPending { return all[free].dueAt }
                if let free { (all[free].isPaired, one.isPaired) = (true, true) }
            }
            close(&one, isSame: one.isPaired, &review.verdicts)
            return nil
        }
        if now < one.dueAt { return min(one.nextSampleAt ?? one.dueAt, one.dueAt) }
        guard peerStateReceivedAt >= one.dueAt - one.timing.tolerance else {
            review.wantedStateInterval = min(
                review.wantedStateInterval ?? one.timing.stateRequestInterval, one.timing.stateRequestInterval
            )
            return now
        }
        if let free {
            (all[free].isPaired, one.isPaired) = (true, true)
            close(&all[free], as: .partner, &review.verdicts)
        }
        let explainer = DifferenceExplainer(one, alerts: alerts, known, tables, at: now)
        close(&one, as: .different(explainer.difference(hasPartner: free != nil)), &review.verdicts)
        return nil
    }

    private mutating func change(_ key: LogKey, _ body: (inout Track) -> Void) {
        var track = tracks.removeValue(forKey: key) ?? Track()
        let before = (count: track.all.count, pending: track.all.count(where: \.isPending))
        body(&track)
        count += track.all.count - before.count
        pending += track.all.count(where: \.isPending) - before.pending
        if !track.all.isEmpty { tracks[key] = track }
    }
}

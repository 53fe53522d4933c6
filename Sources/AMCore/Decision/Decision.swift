internal import AMText

/// What one integration is sent about one group. This is AMServer's `needsUpdate`: every notification of a
/// group, and every forecast of one, comes from `Decision.make`.
///
/// | word | meaning |
/// | --- | --- |
/// | gap | A stop or a pause of this node. Senders then get a *resend window* of 135 seconds to repeat their alerts. |
/// | unconfirmed | The alert has expired in or after a gap, or in its resolve grace, and its sender may yet post it. |
/// | expired | It has a resolve grace, and Alertmanager would not have it as firing. `Withholding` decides how the tables below see it. |
/// | owed | It is unconfirmed, and nobody has been notified of it. |
/// | expired unheard | It was unconfirmed, and no post came. Or it ended in a gap, and this node heard that from a peer. |
/// | still open | The receiver was paged and has got no resolution, but the alert pages again if it fires. |
/// | unseen | It is still open, because the node that notified last had started without data and lacked it. |
/// | open | The receiver knows it as firing or still open. |
/// | former receiver | It was paged by a step or in an earlier shift, and gets only the alerts that are open. |
/// | spared | It was escalated while acknowledged, and does not page this receiver, who knows of it. |
/// | entry | The integration's last notification about the group, in the notification log. |
///
/// **1. Each alert gets an `AlertPart`**, from its `Standing`, what the receiver knows, and its mute.
///
/// | standing | receiver knows it as | not muted | acknowledged or spared | muted |
/// | --- | --- | --- | --- | --- |
/// | firing, owed | anything | paging | listed | omitted |
/// | unconfirmed | firing, or unseen | listed | listed | omitted |
/// | unconfirmed | anything else | omitted | omitted | omitted |
/// | resolved⁰, expired unheard | open | resolved | resolved | omitted¹ |
/// | resolved⁰ | not open | resolved² | resolved² | omitted |
/// | expired unheard | not open | omitted³ | omitted³ | omitted |
/// | resolved before a gap, with a later entry | still open, after the resend window | resolved | resolved | omitted¹ |
/// | resolved before a gap, with a later entry | anything else | omitted³ | omitted³ | omitted |
///
/// - ⁰ Also if it resolved before a gap, and nobody has notified the receiver since.
/// - ¹ Resolved with `notify_resolved_when_muted`. That causes a message only when no alert stays open. For an
///   integration that opens incidents, it is in no other message, and closes the incident if no alert holds it.
/// - ² Omitted if it resolved while it was acknowledged; if nothing else is listed, it still closes an open incident.
///   Also omitted from the page after a withheld resolution that has reported it.
/// - ³ Resolved if `notify_missed` owes a notification.
///
/// **2. The first row that applies gives the reason.** A former receiver skips the rows marked ⁴.
///
/// | alerts | reason |
/// | --- | --- |
/// | some paging, and a step is due that the receiver has not got⁴ | the step's reason |
/// | some paging, and the shift has changed since the entry⁴ | first notification |
/// | some paging whose mute or acknowledgement has ended since the entry⁴ | no longer muted |
/// | some paging that the receiver does not know as firing⁴ | first notification, or new alerts added |
/// | some paging that began again after an acknowledgement, since the entry⁴ | new alerts added |
/// | some paging or listed, and some newly resolved, with `send_resolved`⁴ | some alerts resolved |
/// | some paging, and the entry is older than `repeat_interval`⁴ | repeat interval elapsed |
/// | some paging, after a withheld resolution that had the reason of one of the first three rows⁴ | that reason |
/// | some paging, and a failed attempt has reached some recipients⁴ | new alerts added |
/// | only resolved ones, and the receiver has the group as firing, or has missed or partly got its page⁴ | all alerts resolved |
/// | the last open ones are resolved | all alerts resolved, or some if others are listed |
/// | an acknowledgement has begun or was lifted, with `notify_acknowledged` | acknowledged, or no longer muted |
/// | a spared one for which nobody else is paged, after `repeat_interval`⁴ | repeat interval elapsed |
/// | an open one was silenced, with `notify_silenced` | silenced |
///
/// **3. The next log entry** lists the alerts of the message. It lists resolved alerts even if the
/// integration lacks `send_resolved`. `NextEntry` says which other alerts stay open. Sometimes no message
/// reports the end of an incident, because the alert was muted or the message failed. The alert then moves
/// from firing to still open, so that its next incident pages. `IncidentEnd.applies` has the exact conditions.
///
/// Source: notify/notify.go DedupStage.needsUpdate.
enum Decision: Sendable {
    case nothing
    /// The only reason to notify arose while the delivery waited. The nodes with a lower position have had no
    /// time to report it, so it is left to the next flush.
    case leaveToNextFlush
    /// Nothing is sent yet. The message would resolve the whole group just after startup, while a sender may
    /// be about to post a firing alert. Or it has a new alert whose `group_wait` is not over.
    case postpone
    case send(Message)

    struct Message: Sendable {
        var reason: NotifyReason
        /// The indices of the message's alerts in the list that was passed to `make`.
        var positions: [Int] = []
        /// What the notification log records after a success.
        var entry = NextEntry()
        /// Whether the message has an alert that pages, so that the delays of escalation steps may count from
        /// this message.
        var hasPagingAlert = false
        var hasNewAlert = false
        /// The indices of the alerts that it reports as resolved, although they are in their grace or fire again.
        var endedEarly: [Int] = []
    }

    /// The state of a delivery before it waited for the nodes with a lower position, or for a retry.
    struct BeforeWait: Sendable {
        /// The alerts that are passed to `make`, in the same order, as they were before the wait.
        var alerts: [AlertFacts]
        /// The resolved alerts of the log entry at that time.
        var reported: [UInt64]
    }

    static func make(
        _ knowledge: ReceiverKnowledge, _ alerts: [AlertFacts], _ rules: DeliveryRules,
        beforeWait: BeforeWait? = nil
    ) -> Decision {
        guard var message = Withholding.message(knowledge, alerts, rules) else { return .nothing }
        if let beforeWait {
            // Send only if there was a reason to notify before the wait too, so that the nodes with a lower
            // position have had their turn. A resolution is no such reason if it had already been reported
            // then, or if the alert fires again now.
            let returned = zip(beforeWait.alerts, alerts).filter {
                $0.standing.isResolved && !$1.standing.isResolved
            }
            var earlier = knowledge
            earlier.addResolved(beforeWait.reported + returned.map(\.0.hash))
            // Nor is an alert that fired then, and whose resolution a peer has reported since.
            // Scene: `the third node repeats nothing of the messages that it has waited for`
            let before = zip(beforeWait.alerts, alerts).map { then, now in
                now.standing.isResolved && knowledge[now.hash] == .resolved ? now : then
            }
            guard Withholding.message(earlier, before, rules) != nil else {
                return .leaveToNextFlush
            }
        }
        if rules.awaitsGroupWait, message.hasNewAlert { return .postpone }
        // Scene: `a withheld resolution goes first just after a restart too`
        if message.reason == .allAlertsResolved, !message.entry.precedesPage,
            mayStillFire(knowledge, alerts, rules)
        {
            return .postpone
        }
        message.entry.keepsAllOpen = rules.hasPeers && rules.awaitsSenders
        // Pass on what this node waits for. Otherwise any node would resolve the group after this message.
        // Scene: `a message of a node that lacks an unconfirmed alert keeps that alert open`
        if rules.hasPeers, rules.mayLackUnconfirmedAlerts {
            message.entry.unseen = missingAlerts(knowledge, alerts, rules)
        }
        return .send(message)
    }

    /// A shortcut for the most common flush. If it returns true, `make` would return `nothing`.
    /// - Parameter paging: The hashes of the alerts that are not muted. All of them must be firing, and their
    ///   group must use neither on-call nor acknowledgements.
    static func isUnchanged(
        _ paging: some Sequence<UInt64>, since entry: LogEntry, repeatInterval: GoDuration, at now: Timestamp
    ) -> Bool {
        entry.timestamp >= now - repeatInterval && paging.elementsEqual(entry.firing)
    }

    /// Amends a log entry for incidents that have ended without a notification, by moving their alerts from
    /// firing to still open. Returns nil if nothing changes. The entry keeps its timestamp, because nothing
    /// was sent, and `repeat_interval` counts from the timestamp.
    /// - Parameter notifiedAt: The entry's timestamp, unless a wrong clock has dated it in the future.
    static func entry(
        replacing entry: LogEntry, of notifiedAt: Timestamp, after ends: [UInt64: IncidentEnd],
        pagesEachIncident: Bool
    ) -> LogEntry? {
        func hasEnded(_ alert: UInt64) -> Bool {
            ends[alert]?.applies(toEntryOf: notifiedAt, pagesEachIncident: pagesEachIncident) == true
        }
        guard entry.firing.contains(where: hasEnded) else { return nil }
        var next = entry
        next.keepOpen(Set(entry.stillOpen + entry.firing.filter(hasEnded)), isOwn: true)
        next.firing.removeAll(where: hasEnded)
        return next
    }

    /// Whether a group that looks resolved may have a firing alert that this node has not received yet.
    private static func mayStillFire(
        _ knowledge: ReceiverKnowledge, _ alerts: [AlertFacts], _ rules: DeliveryRules
    )
        -> Bool
    {
        guard waitsForAlerts(rules) else { return false }
        // Wait if an alert was resolved before the shutdown, because it may have fired again while the node
        // was down.
        // Scene: `a resolution from before the stop waits until its sender could contradict it`
        // An expired alert is no such case, because Alertmanager has reported it long before.
        // Scene: `the night route closes its incident just after a restart too`
        let open = alerts.filter { knowledge[$0.hash].isOpen && $0.expiredAt == nil }
        // But Alertmanager reports an end that is posted now, and the next failure then opens an incident.
        // Scene: `a stored end does not delay the closing for an end that is posted after a restart`
        let hasPostedEnd = open.contains { $0.standing == .resolved && $0.mute != .muted }
        return !hasPostedEnd && open.contains(where: \.isStoredResolution)
            || !missingAlerts(knowledge, alerts, rules).isEmpty
    }

    private static func waitsForAlerts(_ rules: DeliveryRules) -> Bool {
        // Scene: `a node that starts empty during the grace does not resolve the group`
        guard rules.awaitsSenders || rules.mayLackUnconfirmedAlerts else { return false }
        // Do not wait if the integration lacks `send_resolved` and this node wrote the entry. Such an entry
        // may list alerts that resolved long ago, and waiting for them would make the next incident look like
        // a repeat.
        // Scene: `without send_resolved, an incident just after a restart in a cluster pages`
        // The same holds for a foreign entry, so it gets only the resend window, and not the resolve grace.
        // Scene: `without send_resolved, a new incident in the grace after a switch pages`
        return rules.integration.sendResolved || rules.isEntryForeign && rules.awaitsSenders
    }

    /// The alerts of the log entry that may still fire, although the group lacks them.
    private static func missingAlerts(
        _ knowledge: ReceiverKnowledge, _ alerts: [AlertFacts], _ rules: DeliveryRules
    ) -> Set<UInt64> {
        guard waitsForAlerts(rules), let entry = knowledge.entry else { return [] }
        // A node without peers need not wait if it wrote the entry itself. It knows all alerts of that entry,
        // so one that the group lacks has moved to another route.
        // Scene: `a single node does not wait for an alert that has left the group`
        guard rules.isEntryForeign || rules.hasPeers else { return [] }
        // Wait if the entry lists a firing alert that the group lacks. For example, a peer has paged for db1
        // and db2. This node starts empty, and the first post that it gets resolves db1. db2 still fires, but
        // "all alerts resolved" would close the incident at the receiver.
        // Scene: `after a switch, a group is resolved only when the senders have had their time`
        return knowledge.unseen.union(entry.firing).subtracting(alerts.lazy.map(\.hash))
    }
}

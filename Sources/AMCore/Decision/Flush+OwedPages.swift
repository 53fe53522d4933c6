internal import AMText

/// The one case in which an unconfirmed alert pages: the node accepted it, and a gap began before anybody was
/// notified. Its page is then *owed*. Otherwise the failure of a job that posts only once would go unnoticed.
extension Flush {
    /// The stage that sets `isOwed` on such alerts. It reads only the group's newest log entry, because the
    /// older entry of a failing integration would make an alert look as if nobody had been notified.
    /// Scene: `an alert of which nobody was told is notified after a stop of up to an hour`
    mutating func markOwedPages(_ logged: inout LogByAlert, _ tables: Tables) -> StageResult {
        let unconfirmed = remaining.filter {
            // The resolve grace alone owes nothing, because Alertmanager would not page either.
            // Scene: `an alert that expired before its first flush pages when it returns`
            snapshot[$0].life == .unconfirmed
                && startedAt.wall < tables.gapTracker.confirmationDeadline(
                    of: snapshot[$0].times, withGrace: false) ?? .zero
        }
        guard !unconfirmed.isEmpty else { return .pass }
        let last = tables.logEntries(of: groupKey, tables.route(of: group)).max {
            $0.timestamp < $1.timestamp
        }
        let (told, stillOpen) = (Set(last?.firing ?? []), Set(last?.stillOpen ?? []))
        let notifiedAt = last?.timestamp ?? .zero
        for i in unconfirmed {
            let alert = snapshot[i]
            let lastContact = tables.gapTracker.lastContact(with: alert.times)
            // No page is owed if the last notification listed the alert as firing.
            // Scene: `an alert that no sender repeats is listed, pages nobody and is resolved`
            if told.contains(alert.hash) { continue }
            // Nor if a peer has notified the group since this node last knew the alert's state. That
            // notification would have listed the alert if it were still firing.
            // Scene: `a stored gap from the future does not hide what a peer has sent`
            // A safe start forgets the gaps, so only the alert's last post shows when that was.
            // Scene: `an expired alert pages after a safe start although its group has notified before`
            if max(lastContact, alert.times.updatedAt) < notifiedAt { continue }
            // Nor if a peer has supplied it after its expiry. This node cannot know whether it was inhibited.
            // Scene: `a supplied alert is owed no page`
            if tables.gapTracker.hasResolveGrace(alert.times),
                let gap = tables.gapTracker.gap(after: alert.times),
                gap.begin < alert.times.updatedAt, alert.times.endsAt <= gap.end
            {
                continue
            }
            // Nor after a long downtime, when the page would wake somebody for a problem that is long over.
            // Scene: `an alert of which nobody was told is notified after a stop of up to an hour`
            if startedAt.wall - alert.times.updatedAt > tables.gapTracker.maxUnconfirmedTime { continue }
            // Nor if the alert has paged earlier, and the last notification only left it out.
            // Scene: `an alert that is still open is owed a page only for a later incident`
            // But if the alert began after that notification, the earlier page was for its previous incident.
            // Scene: `an alert that is still open is owed a page only for a later incident`
            if stillOpen.contains(alert.hash), alert.times.startsAt <= notifiedAt { continue }
            snapshot[i].isOwed =
                !wasMuted(alert, before: lastContact, tables)
                && !wasNotifiedOnOtherRoute(alert, before: lastContact, &logged, tables)
            if snapshot[i].isOwed { snapshot[i].expiredAt = nil }
        }
        return .pass
    }

    /// Whether nobody was notified of the alert because it was muted. No page is owed then, even if the mute
    /// has ended, because the problem may be over too.
    private func wasMuted(_ alert: FlushAlert, before lastContact: Timestamp, _ tables: Tables) -> Bool {
        // Check one nanosecond before `lastContact`. If a peer has reported the inhibiting alert as resolved,
        // that alert was backdated to end exactly then.
        // Scene: `an inhibited alert is owed no page when a peer has resolved its source`
        let instant = GoDuration(nanoseconds: 1)
        return isMuted(alert, at: max(lastContact - instant, alert.times.updatedAt), tables)
    }

    private func isMuted(_ alert: FlushAlert, at moment: Timestamp, _ tables: Tables) -> Bool {
        // Scene: `an alert that was silenced at the stop is not notified when the silence is over`
        if tables.silences.covered(tables.alerts[alert.slot], at: moment, tables.labels.texts) { return true }
        // Scene: `an inhibited alert is owed no page when a peer has resolved its source`
        if tables.inhibitor(of: alert.slot, at: moment) != nil { return true }
        // Scene: `an alert that a time interval muted at the stop is owed no page`
        return !tables.settings.intervals(muting: tables.route(of: group).route, at: moment).isEmpty
    }

    /// Whether an alert has paged before a changed route brought it into this group.
    private func wasNotifiedOnOtherRoute(
        _ alert: FlushAlert, before lastContact: Timestamp, _ logged: inout LogByAlert, _ tables: Tables
    ) -> Bool {
        // An entry from before `startsAt` is about an earlier incident.
        // Scene: `the page for an earlier incident on another route does not settle an owed one`
        let keys = logged.keys(listing: alert.hash, since: alert.times.startsAt, in: tables.notificationLog)
        // If this group was created after the node last knew the alert's state, the alert has come here from
        // another route. Then a page from any group counts.
        // Scene: `an unconfirmed alert that was told does not page because a route changes`
        if lastContact < tables.groups[group].createdAt { return !keys.isEmpty }
        // Otherwise ignore the groups that still contain the alert. With `continue`, another route may have
        // notified a chat while this group still owes the page.
        // Scene: `a page stays owed although another route has told its own receiver`
        let current = tables.alerts[alert.slot].groups.flatMap { tables.logEntries(of: $0).map(\.key) }
        // So only the entry of a group that the alert has left counts.
        // Scene: `an alert that has paged on its former route is not owed a page after a second start`
        return !keys.allSatisfy(current.contains)
    }
}

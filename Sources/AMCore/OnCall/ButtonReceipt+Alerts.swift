package import AMText

extension ButtonReceipt {
    /// A receipt from the notification log. A receipt is the ID of a Pushover message that keeps sounding
    /// until somebody presses its button.
    package struct Logged: Sendable {
        package let receipt: ButtonReceipt
        /// Whether it is the latest receipt of its log entry, and that entry still has unresolved alerts.
        package let isCurrent: Bool
    }

    /// Returns the receipts in the notification log that are not too old.
    package static func all(in view: AlertmanagerView, at now: Timestamp) -> [Logged] {
        var found: [Logged] = []
        // any order, the rounds choose by time
        view.logEntries.forEach { _, entry in
            guard let entry, entry.key.integration == AckChannel.pushover.integration else { return }
            for key in [replacedKey, valueKey] {
                guard let receipt = ButtonReceipt(entry, key), !receipt.isTooOld(at: now) else { continue }
                found.append(
                    Logged(receipt: receipt, isCurrent: key == valueKey && !entry.openAlerts.isEmpty))
            }
        }
        return found
    }

    private var link: AckLink {
        AckLink(
            groupHash: TextHash.of(key.groupKey), receiverHash: AckLink.hash(receiver: key.receiver),
            latestStart: latestStart, sentAt: Timestamp(seconds: sentAt.seconds))
    }
}

extension ButtonReceipt {
    /// Whether the message should keep sounding. Its receiver must still be paged for the group, and one of
    /// its alerts must still wait for a response (see `LinkedAlerts.hasUnanswered`). Also true if this node
    /// does not know the alerts, for example after a restart without a journal.
    package func isWanted(in view: AlertmanagerView, at now: Timestamp) -> Bool {
        let linked = LinkedAlerts(link, in: view, at: now, freeSince: now)
        if linked.absence == .unknown { return true }
        return (linked.absence == nil || linked.hasUnanswered)
            && view.pages(integration, about: key.groupKey, at: now)
    }

    /// Decides what a press of the message's button does. It acknowledges only alerts that have been neither
    /// silenced nor acknowledged since the message, and are not inhibited now. Pushover reports a press for a
    /// week, and an old press must not renew an acknowledgement that has expired or was withdrawn.
    /// - Parameter sizeLimit: The maximum size of a silence in bytes, or 0 for no limit.
    package func press(in view: AlertmanagerView, at now: Timestamp, sizeLimit: Int = 0)
        -> ButtonPress.Decision
    {
        let linked = LinkedAlerts(link, in: view, at: now, freeSince: sentAt)
        if linked.absence == .unknown {
            return .respond(PressResult(.unavailable, AckNotice(.unknown, .button)))
        }
        return ButtonPress(token: "", via: .pushover).decide(
            about: linked, view.settings, at: now, sizeLimit: sizeLimit)
    }
}

extension AlertmanagerView {
    /// Whether an integration belongs to the receiver of a group with this key, or to a step that is due.
    fileprivate func pages(_ id: IntegrationID, about groupKey: String, at now: Timestamp) -> Bool {
        let keyHash = TextHash.of(groupKey)
        return groups.indices.contains { index in
            guard let group = groups[index], group.keyHash == keyHash || group.keyHash == 0 else {
                return false
            }
            let entry = routes.entries[group.route]
            guard entry.recipient(named: id.receiver).integration(id) != nil,
                GroupKey.text(routeKey: entry.key, labels: labels.set(group.labels)).sameBytes(as: groupKey)
            else { return false }
            let escalation = index < watches.endIndex ? watches[index]?.escalation : nil
            // If the group has no watch yet, as on a new node, assume that all steps are due.
            let steps: [Escalation.RunningStep] =
                escalation?.running(of: entry.route, settings).filter { $0.dueAt <= now }
                ?? settings.steps(of: entry.route, allDueAt: now)
            let own: String = settings.asSchedule(entry.route.receiver).participant(at: now)
            return ([own] + steps.map { $0.person(at: now) }).contains(where: id.receiver.sameBytes)
        }
    }

    /// Whether no silence or acknowledgement of an alert has ended after a time.
    func hasNoSilenceEnded(_ alert: Alert, after moment: Timestamp, at now: Timestamp) -> Bool {
        !alert.silences.contains { number in
            let silence = silences[taken: number]
            if let escalatedAt = silence.escalationTime(of: alert.fingerprint) { return moment < escalatedAt }
            return silence.state(at: now) == .expired && max(moment, silence.startsAt) < silence.endsAt
                && silence.effect(onAlertSince: alert.times.beganAt) != .predates
        }
    }
}

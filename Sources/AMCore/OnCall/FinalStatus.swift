package import AMText

/// What became of a phone call or a message after a service such as Twilio had accepted it: it arrived,
/// failed or was not answered.
package struct FinalStatus: Sendable {
    let sent: Notification
    let result: FinalResult
    let wait: GoDuration

    /// - Parameter wait: The time from the end of the attempt to this status.
    package init(of sent: Notification, _ result: FinalResult, after wait: GoDuration) {
        (self.sent, self.result, self.wait) = (sent, result, wait)
    }

    /// Returns the status for each group that the message covered. Voicemail answers calls too, so a call
    /// that asks for a key press counts as unanswered while nobody has acted on its alerts.
    /// - Parameter wasEscalated: Whether the receiver has responded by escalating.
    func ofEachGroup(_ tables: Tables, at now: Timestamp, wasEscalated: Bool) -> [FinalStatus] {
        sent.parts.map { part in
            let isIgnored =
                result == .arrived && sent.integration.ackDuration != nil && !wasEscalated
                && part.alerts.contains { $0.isFiringAndUnhandled(since: part.flushedAt, tables, at: now) }
            return FinalStatus(
                of: part, isIgnored ? .unanswered(FinalResult.noKey) : result, after: wait)
        }
    }

    var isUnanswered: Bool { if case .unanswered = result { true } else { false } }

    /// Whether a failure counts in the metric, on which people are paged. An unanswered call is no fault of
    /// the server, and change notices also go to people who are away and have switched off their phone.
    var countsAsFailed: Bool { !isUnanswered && !sent.isChangeNotice }

    /// Why nobody was reached, or nil if the message arrived.
    package var failure: String? {
        switch result {
        case .arrived: nil
        case .failed(let text), .unanswered(let text): text
        }
    }

    /// The attempt as the history shows it.
    var event: NotificationEvent {
        let id = IntegrationID(sent)
        let attempt = NotificationAttempt(
            number: sent.attempt, reason: sent.reason.rawValue, seconds: wait.inSeconds, failure: failure)
        return NotificationEvent(
            group: EventGroup(key: sent.groupKey, labels: sent.groupLabels, receiver: sent.receiver),
            integration: (id.kind, id.index), alerts: sent.alerts, origin: .own(attempt))
    }

    func logLine(failure: String) -> LogLine {
        let fields = IntegrationID(sent).logFields(groupKey: sent.groupKey) + [LogField("err", failure)]
        return LogLine(
            .warn, "Notification was accepted, but did not arrive", component: "dispatcher", fields)
    }
}

extension NotifiedAlert {
    /// Whether the alert fires, and nobody has acknowledged or silenced it after `since`.
    fileprivate func isFiringAndUnhandled(since: Timestamp, _ tables: Tables, at now: Timestamp) -> Bool {
        guard !isResolved, acknowledgedBy.isEmpty, let slot = tables.alerts.find(fingerprint),
            !tables.isResolved(slot, at: now)
        else { return false }
        let marks = AlertMarks(of: slot, notifiesUnmuted: true, tables, at: now)
        return !marks.muting.isSilenced && marks.muting.acknowledgedBy == nil
            && max(marks.muteEndedAt, marks.refiredAt, marks.escalatedAt) <= since
    }
}

/// The latest `FinalStatus` of an integration for a group, as the notification log stores it. It has a record
/// of its own, because the notification's entry is overwritten whenever the service accepts another message.
struct LoggedStatus: Sendable, Equatable {
    /// When the flush that sent the message began. Of two statuses, the one with the later time counts.
    var flushedAt: Timestamp
    var hasFailed: Bool
    /// When the failure began, if this status is a failure. For a success, when the previous failure began,
    /// or zero if there was none.
    var since: Timestamp
}

extension NotificationLog {
    func status(of groupKey: String, _ id: IntegrationID) -> LoggedStatus? {
        if case .status(let status, _, _) = record(.status(groupKey, id)) { status } else { nil }
    }
}

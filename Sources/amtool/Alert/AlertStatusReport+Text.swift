import AMClient
import AMCore
import AMText

// Status reports as text and as JSON.
extension OutputFormats {
    func text(_ reports: [AlertStatusReport]) -> String {
        if output == .json { return Self.list(reports.map(Self.object)) }
        return reports.map(text).joined(separator: "\n")
    }

    private func text(_ report: AlertStatusReport) -> String {
        var out = ""
        if let alert = report.alert {
            let shown: FittedTable.Cell = state(of: alert, isUnconfirmed: report.isUnconfirmed)
            out += paint(report.labels.description, .bold) + ": " + paint(shown.text, shown.style)
            out += "\(shown.text == "active" ? "" : ", firing") since \(date(alert.startsAt))\n"
        } else {
            out += paint(report.labels.description, .bold) + ": no such alert now; if it fired:\n"
        }
        if report.isUnconfirmed {
            out += " - unconfirmed: \(Self.noLongerSent(resolvingAt: report.resolvesAt.map { date($0) }))\n"
            out += "   Its rule may have been changed or deleted, or its sender may be restarting.\n"
            out += "   It causes no reminders, but a first notification may still be sent.\n"
        }
        out += lines(holding: report).map { " - \(VisibleText.shown($0))\n" }.joined()
        for status in report.groups {
            out +=
                " - \(VisibleText.shown(summary(of: status)))\n"
                + details(of: status, for: report.alert).map { "   \($0)\n" }.joined()
        }
        return out
    }

    private func lines(holding report: AlertStatusReport) -> [String] {
        var out = report.silences.map { silence in
            let comment = silence.content.comment.isEmpty ? "" : ": " + Self.plain(silence.content.comment)
            let author = Self.plain(silence.content.createdBy)
            let what =
                silence.isAcknowledgement
                ? "acknowledged by \(author) (\(silence.id))" : "silenced by \(silence.id) of \(author)"
            return "\(what) until \(date(silence.content.endsAt))\(comment)"
        }
        // List only the ids of silences whose details are missing, because they ended between the request for
        // the alerts and the request for the silences.
        let shown = Set(report.silences.map(\.id))
        out += (report.alert?.status.silencedBy ?? []).filter { !shown.contains($0) }
            .map { "silenced by \($0)" }
        out += report.inhibitors.map { alert in
            "inhibited by \(LabelSet(alert.labels.pairs.map { Label($0.name, $0.value) }))"
        }
        let known = Set(report.inhibitors.map(\.fingerprint))
        return out
            + (report.alert?.status.inhibitedBy ?? []).filter { !known.contains($0) }
            .map { "inhibited by the alert \($0)" }
    }

    private func summary(of status: AlertStatusReport.GroupStatus) -> String {
        let count = status.group.map { " of \($0.alertCount) alert\($0.alertCount == 1 ? "" : "s")" } ?? ""
        guard let route = status.route else {
            return "\(status.receiver): in the group \(status.labels)\(count)"
        }
        return "\(status.receiver): in the group \(status.labels)\(count); \(route.timing)"
    }

    /// The time intervals that mute the group, its last notifications, the server's forecast, and its next flush.
    private func details(of status: AlertStatusReport.GroupStatus, for alert: APIAlert?) -> [String] {
        var out: [String] = []
        if !status.mutedBy.isEmpty {
            let cause = status.isOutsideIntervals ? "outside" : "muted by"
            out.append(paint("\(cause) \(status.mutedBy.joined(separator: ", "))", .yellow))
        }
        guard let group = status.group, let alert else { return out }
        if !group.onCall.isEmpty { out.append("on call now: \(Self.plain(group.onCall))") }
        if !group.integrations.contains(where: { $0.receiver.isEmpty || $0.receiver == group.onCall }) {
            let name = Self.plain(group.onCall.isEmpty ? group.receiver : group.onCall)
            out.append(paint(AlertExplanation.withoutIntegrations(name), .yellow))
        }
        for integration in group.integrations {
            let owner = integration.receiver.isEmpty ? "" : Self.plain(integration.receiver) + "/"
            let name = owner + "\(Self.plain(integration.name))[\(integration.index)]: "
            if let last = integration.told {
                let why = last.reason.isEmpty ? "" : Self.plain(last.reason) + ", "
                let counts = "\(last.firing) firing, \(last.resolved) resolved"
                let summary = Self.deliveryText(for: last, of: integration, in: group, about: alert)
                out.append(name + "\(summary) \(date(last.at)) (\(why)\(counts))")
            } else if integration.failed == nil, integration.place == nil {
                out.append(name + "not notified of this group yet")
            }
            if let failed = integration.failed {
                let isUnanswered = FinalResult.isUnanswered(failed.error)
                let text =
                    "\(isUnanswered ? "not answered" : "failed") \(date(failed.at)): \(Self.plain(failed.error))"
                out.append(paint(name + text, isUnanswered ? .yellow : .red))
            }
            if let queued = integration.place {
                let text = "waits in the queue as number \(queued.position), since \(date(queued.since))"
                out.append(paint(name + text, .yellow))
            }
        }
        // If an escalation is running, skip its steps here, because the next loop lists them.
        for page in group.forecast
        where !page.isForOtherAlerts && (page.condition.isEmpty || group.escalation == nil) {
            let name = Self.plain("\(page.member.isEmpty ? page.receiver : page.member)/\(page.integration)")
            out.append(
                "\(name): next \(page.isRetry ? "attempt" : "page") \(date(page.at)) (\(Self.plain(page.reason)))"
            )
        }
        for step in group.escalation?.next ?? [] {
            let name = Self.plain(step.receiver + (step.member.isEmpty ? "" : " (\(step.member))"))
            let unless = step.condition == "failed" ? "delivered" : "acknowledged"
            let owner =
                !step.medium.isEmpty
                ? "a \(Self.plain(step.medium)) to "
                : step.integration.isEmpty ? "" : Self.plain(step.integration) + " of "
            out.append(
                "escalates to \(owner)\(name) \(date(step.at)) unless \(unless), if it is still firing then")
        }
        out.append(group.dueAt.map { "next flush \(date($0))" } ?? "a flush is running")
        return out
    }

    /// Describes what the group's last message means for one of its alerts. The caller appends the time.
    private static func deliveryText(
        for message: APIExplanation.Integration.Told, of integration: APIExplanation.Integration,
        in group: APIExplanation.Group, about alert: APIAlert
    ) -> String {
        // Only an unconfirmed alert is listed after its `endsAt`.
        if alert.endsAt.moment < message.at.moment, message.listsAlert == false {
            return "no longer has this alert as firing; last message of the group"
        }
        // Ignore a `startsAt` that is after `updatedAt`. If a sender posts only `endsAt`, the server copies it
        // to `startsAt`, so the alert is sent long before it seems to begin.
        let beganLater =
            message.at.moment < alert.startsAt.moment && alert.startsAt.moment <= alert.updatedAt.moment
        // A restarted sender gives a later start to an alert that has been sent. Only the server knows that.
        let isListed = message.listsAlert == true
        if beganLater, !isListed {
            return "this alert has not been sent; last message of the group"
        }
        // Say "notified" only if the last message surely had the alert. It may have been silenced at that
        // time, or be new in a message that still waits or has failed.
        let isUpToDate = group.dueAt != nil && integration.failed == nil && integration.place == nil
        let wasIncluded = isListed && alert.status.state == "active" || !beganLater && group.state == "active"
        return wasIncluded && isUpToDate ? "notified" : "last message of the group"
    }

    /// Puts an untrusted string on one line, with control characters made visible.
    private static func plain(_ text: String) -> String {
        FittedTable.plain(text).joined(separator: " ")
    }

    private static func object(_ report: AlertStatusReport) -> JSONObject {
        var out = JSONObject()
        if let alert = report.alert { out.object("alert", alert.json) }
        out.map("labels", report.labels.labels.map { ($0.name, $0.value) })
        out.boolIfTrue("unconfirmed", report.isUnconfirmed)
        out.textIfAny("resolvesAt", report.resolvesAt?.description ?? "")
        out.objects("silences", report.silences.map(\.json))
        out.objects("inhibitors", report.inhibitors.map(\.json))
        out.objects("groups", report.groups.map(object))
        return out
    }

    private static func object(_ status: AlertStatusReport.GroupStatus) -> JSONObject {
        if let group = status.group { return group.json }
        var out = JSONObject()
        out.map("labels", status.labels.labels.map { ($0.name, $0.value) })
        out.texts("mutedBy", status.mutedBy)
        out.text("receiver", status.receiver)
        return out
    }
}

extension Route {
    /// When the route notifies.
    var timing: String {
        var parts = [
            "group_wait \(groupWait.prometheusText), group_interval \(groupInterval.prometheusText), "
                + "repeat_interval \(repeatInterval.prometheusText)"
        ]
        if !activeTimeIntervals.isEmpty {
            parts.append("active_time_intervals \(activeTimeIntervals.joined(separator: ", "))")
        }
        if !muteTimeIntervals.isEmpty {
            parts.append("mute_time_intervals \(muteTimeIntervals.joined(separator: ", "))")
        }
        parts += escalation.map(\.summary)
        return parts.joined(separator: "; ")
    }
}

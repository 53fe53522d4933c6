internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds integrations whose `after` is so long that an escalation step notifies somebody else first.
    mutating func reviewDelays() {
        var firstSteps: [[UInt8]: EscalationStep] = [:]
        walk(settings.route, at: ConfigPath().key("route")) { route, _ in
            let steps = route.escalation.filter { $0.condition == .unacknowledged }
            guard let step = steps.min(by: { $0.after < $1.after }) else { return }
            for name in settings.asSchedule(route.receiver).participants.map({ Array($0.utf8) })
            where firstSteps[name].map({ step.after < $0.after }) ?? true {
                firstSteps[name] = step
            }
        }
        for (receiverIndex, receiver) in settings.receivers.enumerated() {
            guard let step = firstSteps[Array(receiver.name.utf8)] else { continue }
            for integration in receiver.integrations where integration.after >= step.after {
                add(
                    .note, "after-behind-step", at: path(of: integration, in: receiverIndex).key("after"),
                    "this integration waits \(integration.after.prometheusText), but the step to "
                        + "\(Quote.quote(step.receiver)) only \(step.after.prometheusText)",
                    suggestion: "Shorten after, so that the person on call is woken before the next one.")
            }
        }
    }

    /// Finds `announce`, `remind_before`, `notify_changes` and `notify_handover` that cause no notice.
    mutating func reviewNotices() {
        for (receiverIndex, receiver) in settings.receivers.enumerated() {
            if let schedule = settings.schedule(named: receiver.name),
                schedule.remindBefore != nil || schedule.notifiesChanges
            {
                let integrations: [IntegrationRef] = settings.receivers
                    .filter { schedule.hasParticipant($0.name) }.flatMap(\.handoverIntegrations)
                let remindsNobody: Bool = schedule.remindBefore != nil && integrations.isEmpty
                let tellsNobody: Bool =
                    schedule.notifiesChanges && !integrations.contains(where: \.notifiesChanges)
                let notices = [
                    (remindsNobody, "remind_before", "reminder-tells-nobody", "is reminded"),
                    (tellsNobody, "notify_changes", "change-tells-nobody", "learns of changes"),
                ]
                let (cause, target): (String, String) =
                    integrations.isEmpty
                    ? ("none has an integration with notify_handover", "one integration")
                    : ("only calls have notify_handover, and a change places no call", "another integration")
                for (isFound, key, code, effect) in notices where isFound {
                    add(
                        .warning, code, at: ConfigPath().key("receivers").index(receiverIndex).key(key),
                        "no participant of \(Quote.quote(receiver.name)) \(effect): \(cause)",
                        suggestion: "Set notify_handover: true on \(target) of each participant.")
                }
            }
            for (index, name) in (settings.schedule(named: receiver.name)?.announce ?? []).enumerated()
            where settings.receivers.first(where: { $0.name.sameBytes(as: name) })?.handoverIntegrations == []
            {
                add(
                    .warning, "announce-tells-nobody",
                    at: ConfigPath().key("receivers").index(receiverIndex).key("announce").index(index),
                    "receiver \(Quote.quote(name)) gets no handover notices: it has no integration with notify_handover",
                    suggestion: "Set notify_handover: true on one of its integrations.")
            }
        }
        let reached = Set(
            settings.receivers.reachedByHandovers(of: settings.schedules).map { Array($0.name.utf8) })
        for (receiverIndex, receiver) in settings.receivers.enumerated()
        where !reached.contains(Array(receiver.name.utf8)) {
            // Skip an integration that another receiver shares through a YAML alias, because
            // `notify_handover` may be meant for that receiver.
            let paths = receiver.handoverIntegrations.map {
                path(of: $0, in: receiverIndex).key("notify_handover")
            }
            guard let first = paths.first(where: { !isRepeated($0, outside: receiverIndex) }) else {
                continue
            }
            add(
                .note, "handover-never-sent", at: first,
                "receiver \(Quote.quote(receiver.name)) gets no handover notices: no rotation and no announce names it",
                suggestion:
                    "Name it in announce of an on-call receiver, unless it only stands in by overrides.")
        }
    }

    /// Whether the key at a path is shared, through an alias, with an integration of another receiver.
    private func isRepeated(_ key: ConfigPath, outside own: Int) -> Bool {
        let node = written.locations.node(at: key)
        return settings.receivers.enumerated().contains { receiverIndex, receiver in
            receiverIndex != own
                && receiver.handoverIntegrations.contains {
                    written.locations.node(at: path(of: $0, in: receiverIndex).key("notify_handover")) == node
                }
        }
    }

    private func path(of integration: IntegrationRef, in receiver: Int) -> ConfigPath {
        ConfigPath().key("receivers").index(receiver).key(integration.kind + "_configs").index(
            integration.index)
    }
}

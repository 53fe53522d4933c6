internal import AMCore
internal import AMText

extension HistoryRecord {
    /// The record as the API shows it.
    var json: JSONObject {
        var out = JSONObject()
        func begin(_ kind: HistoryKind) {
            out.text("time", time.apiText())
            out.text("kind", kind.rawValue)
            out.textIfAny("node", node)
        }
        switch content {
        case .notification(let notification):
            begin(.notification)
            out.add(notification)
        case .alert(let alert, let startsAt, let endsAt):
            begin(.alert)
            out.add(alert)
            if !alert.annotations.labels.isEmpty { out.add("annotations", alert.annotations) }
            out.text("startsAt", startsAt.apiText())
            if let endsAt { out.text("endsAt", endsAt.apiText()) }
        case .silence(let change):
            begin(.silence)
            out.boolIfTrue("byPeer", change.isByPeer)
            out.text("action", change.action.rawValue)
            if case .user(let name) = change.actor { out.text("changedBy", name) }
            out.boolIfTrue("byServer", change.actor == .server)
            out.add(change.silence)
        case .config(let action, let user):
            begin(.config)
            out.text("action", action.rawValue)
            out.textIfAny("changedBy", user ?? "")
        case .node(let node):
            begin(.node)
            out.text("action", node.hasJoined ? "joined" : "left")
            out.text("name", node.name)
            out.text("address", node.address)
        case .mute(let alert, let receiver, let cause):
            begin(.mute)
            out.text("action", cause == nil ? "unmuted" : "muted")
            out.text("fingerprint", alert.fingerprint.description)
            out.add("labels", alert.labels)
            out.text("receiver", receiver)
            if let cause { out.add(cause) }
        case .shift(let shift):
            begin(.shift)
            out.text("receiver", shift.receiver)
            out.text("member", shift.participant)
            if let cover = shift.cover { out.object("override", JSONObject(cover)) }
        }
        return out
    }
}

extension JSONObject {
    fileprivate mutating func add(_ notification: HistoryRecord.Notification) {
        boolIfTrue("byPeer", notification.attempt == nil)
        text("receiver", notification.group.receiver)
        text("integration", notification.integration)
        textIfAny("medium", notification.medium)
        text("groupKey", notification.group.key)
        add("groupLabels", notification.group.labels)
        text("outcome", notification.attempt?.failure == nil ? "delivered" : "failed")
        if let attempt = notification.attempt {
            textIfAny("error", attempt.failure ?? "")
            textIfAny("unreached", attempt.unreached ?? "")
            text("reason", attempt.reason)
            integer("attempt", attempt.number)
            number("seconds", attempt.seconds)
        } else {
            textIfAny("reason", notification.peerReason)
        }
        integer("firing", notification.firing)
        integer("resolved", notification.resolved)
        let alerts = notification.alerts.map { alert in
            var out = JSONObject()
            out.add(alert)
            return out
        }
        objects("alerts", alerts)
        let truncated = notification.firing + notification.resolved - alerts.count
        if truncated > 0 { integer("truncatedAlerts", truncated) }
    }

    fileprivate mutating func add(_ cause: MuteCause) {
        var details = JSONObject()
        switch cause {
        case .silence(let id, let author, let comment):
            details.text("id", id)
            details.text("createdBy", author)
            details.text("comment", comment)
            object("silence", details)
        case .inhibition(let rule, let source, let labels):
            details.text("fingerprint", source.description)
            details.add("labels", labels)
            details.textIfAny("rule", rule)
            object("inhibitedBy", details)
        case .timeIntervals(let names): texts("timeIntervals", names)
        }
    }

    fileprivate mutating func add(_ alert: HistoryRecord.Alert) {
        text("fingerprint", alert.fingerprint.description)
        add("labels", alert.labels)
        text("status", alert.isResolved ? "resolved" : "firing")
    }

    fileprivate mutating func add(_ silence: Silence) {
        text("id", silence.id)
        let matchers = (silence.matcherSets.first ?? []).map { matcher in
            var out = JSONObject(sorting: [("name", matcher.name), ("value", matcher.value)])
            out.bool("isRegex", matcher.op == .regexp || matcher.op == .notRegexp)
            out.bool("isEqual", matcher.op == .equal || matcher.op == .regexp)
            return out
        }
        objects("matchers", matchers)
        text("startsAt", silence.startsAt.apiText())
        text("endsAt", silence.endsAt.apiText())
        text("createdBy", silence.createdBy)
        text("comment", silence.comment)
        add("annotations", silence.annotations)
    }

    fileprivate mutating func add(_ key: String, _ labels: LabelSet) {
        var bytes: [UInt8] = []
        JSONText.append(labels, to: &bytes)
        raw(key, bytes)
    }
}

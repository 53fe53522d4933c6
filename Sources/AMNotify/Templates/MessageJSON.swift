internal import AMCore
internal import AMText

/// The body that webhooks send: the data of a notification as JSON, with keys in Alertmanager's order and a
/// newline at the end.
struct MessageJSON {
    let notification: Notification
    /// The alerts that are sent, in order.
    let alerts: ArraySlice<NotifiedAlert>
    /// The number of alerts that are left out.
    let truncated: Int
    let externalURL: String
    /// The version of the format.
    var version = "4"

    init(_ notification: Notification, maxAlerts: Int, externalURL: String) {
        self.notification = notification
        self.externalURL = externalURL
        let kept = maxAlerts > 0 ? min(maxAlerts, notification.alerts.count) : notification.alerts.count
        alerts = notification.alerts.prefix(kept)
        truncated = notification.alerts.count - kept
    }

    /// - Parameter limit: The most alerts in the list. Everything else covers all alerts.
    func bytes(showing limit: Int = .max) -> [UInt8] {
        var out = ByteBuilder(capacity: 1280 + alerts.count * 768)
        field("{\"receiver\":", Regexp.quoteMeta(notification.receiver), &out)
        let isFiring = alerts.contains { !$0.isResolved }
        field(",\"status\":", isFiring ? "firing" : "resolved", &out)
        out.append(",\"alerts\":[")
        for (i, alert) in alerts.prefix(limit).enumerated() {
            if i > 0 { out.append(",") }
            append(alert, &out)
        }
        field("],\"notification_reason\":", notification.reason.rawValue, &out)
        map(",\"groupLabels\":", notification.groupLabels, &out)
        map(",\"commonLabels\":", LabelSet(commonTo: alerts.map(\.labels)), &out)
        map(",\"commonAnnotations\":", LabelSet(commonTo: alerts.map(\.annotations)), &out)
        map(",\"routeLabels\":", notification.routeLabels, &out)
        field(",\"externalURL\":", externalURL, &out)
        if !notification.ackURL.isEmpty { field(",\"ackURL\":", notification.ackURL, &out) }
        field(",\"version\":", version, &out)
        field(",\"groupKey\":", notification.groupKey, &out)
        out.append(",\"truncatedAlerts\":")
        out.append(Array("\(truncated)}\n".utf8))
        return out.array
    }

    private func append(_ alert: NotifiedAlert, _ out: inout ByteBuilder) {
        field("{\"status\":", alert.isResolved ? "resolved" : "firing", &out)
        map(",\"labels\":", alert.labels, &out)
        map(",\"annotations\":", alert.annotations, &out)
        time(",\"startsAt\":\"", alert.startsAt, offset: alert.startOffset, &out)
        time("\",\"endsAt\":\"", alert.endsAt, offset: alert.endsAt.isZero ? 0 : alert.endOffset, &out)
        field("\",\"generatorURL\":", alert.generatorURL, &out)
        field(",\"fingerprint\":", alert.fingerprint.description, &out)
        if !alert.acknowledgedBy.isEmpty { field(",\"acknowledgedBy\":", alert.acknowledgedBy, &out) }
        out.append("}")
    }

    private func time(_ key: StaticString, _ moment: Timestamp, offset: Int16, _ out: inout ByteBuilder) {
        var text: [UInt8] = []
        text.reserveCapacity(40)
        moment.appendRFC3339Nano(to: &text, offsetSeconds: Int(offset) * 60)
        out.append(key)
        out.append(text)
    }

    private func field(_ key: StaticString, _ text: String, _ out: inout ByteBuilder) {
        out.append(key)
        out.append(json: text)
    }

    private func map(_ key: StaticString, _ labels: LabelSet, _ out: inout ByteBuilder) {
        out.append(key)
        out.append("{")
        for (i, label) in labels.labels.enumerated() {
            if i > 0 { out.append(",") }
            out.append(json: label.name)
            out.append(":")
            out.append(json: label.value)
        }
        out.append("}")
    }
}

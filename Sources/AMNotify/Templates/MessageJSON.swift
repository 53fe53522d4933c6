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
        var out: [UInt8] = []
        out.reserveCapacity(1280 + alerts.count * 768)
        field("{\"receiver\":", Regexp.quoteMeta(notification.receiver), &out)
        let isFiring = alerts.contains { !$0.isResolved }
        field(",\"status\":", isFiring ? "firing" : "resolved", &out)
        raw(",\"alerts\":[", &out)
        for (i, alert) in alerts.prefix(limit).enumerated() {
            if i > 0 { raw(",", &out) }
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
        out += ",\"truncatedAlerts\":\(truncated)}\n".utf8
        return out
    }

    private func append(_ alert: NotifiedAlert, _ out: inout [UInt8]) {
        field("{\"status\":", alert.isResolved ? "resolved" : "firing", &out)
        map(",\"labels\":", alert.labels, &out)
        map(",\"annotations\":", alert.annotations, &out)
        raw(",\"startsAt\":\"", &out)
        alert.startsAt.appendRFC3339Nano(to: &out, offsetSeconds: Int(alert.startOffset) * 60)
        raw("\",\"endsAt\":\"", &out)
        let endOffset = alert.endsAt.isZero ? 0 : Int(alert.endOffset) * 60
        alert.endsAt.appendRFC3339Nano(to: &out, offsetSeconds: endOffset)
        field("\",\"generatorURL\":", alert.generatorURL, &out)
        field(",\"fingerprint\":", alert.fingerprint.description, &out)
        if !alert.acknowledgedBy.isEmpty { field(",\"acknowledgedBy\":", alert.acknowledgedBy, &out) }
        raw("}", &out)
    }

    private func raw(_ text: StaticString, _ out: inout [UInt8]) { text.withUTF8Buffer { out += $0 } }

    private func field(_ key: StaticString, _ text: String, _ out: inout [UInt8]) {
        raw(key, &out)
        JSONWriter.string(text, to: &out)
    }

    private func map(_ key: StaticString, _ labels: LabelSet, _ out: inout [UInt8]) {
        raw(key, &out)
        raw("{", &out)
        for (i, label) in labels.labels.enumerated() {
            if i > 0 { raw(",", &out) }
            JSONWriter.string(label.name, to: &out)
            raw(":", &out)
            JSONWriter.string(label.value, to: &out)
        }
        raw("}", &out)
    }
}

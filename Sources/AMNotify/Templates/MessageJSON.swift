internal import AMModel
internal import AMText

/// The body that webhooks send: the data of a notification as JSON, with keys in Alertmanager's order and a
/// newline at the end.
struct MessageJSON {
    let notification: Notification
    /// The alerts that are sent, in order.
    let alerts: [NotifiedAlert]
    /// The number of alerts that are left out.
    let truncated: Int
    let externalURL: String
    /// The version of the format.
    var version = "4"
    /// The `metadata` field, which only the incident.io integration sets. It is omitted if empty.
    var metadata = LabelSet()

    init(_ notification: Notification, maxAlerts: Int, externalURL: String) {
        self.notification = notification
        self.externalURL = externalURL
        alerts = notification.listedAlerts(atMost: maxAlerts)
        truncated = notification.alerts.count - alerts.count
    }

    /// - Parameter limit: The maximum number of alerts to list. The other fields still cover all alerts.
    func bytes(showing limit: Int = .max) -> [UInt8] {
        var out = ByteBuilder(capacity: 1280 + alerts.count * 768)
        field("{\"receiver\":", Regexp.quoteMeta(notification.receiver), &out)
        field(",\"status\":", notification.isFiring ? "firing" : "resolved", &out)
        out.append(",\"alerts\":[")
        var (labels, annotations) = (CommonLabels(), CommonLabels())
        var body = ByteBuilder()
        var time: [UInt8] = []
        for (i, alert) in alerts.enumerated() {
            body.removeAll()
            alert.appendLabels(to: &body)
            let detailsOffset = body.count
            alert.appendDetails(to: &body)
            body.read { body in
                labels.add(body)
                annotations.add(UnsafeRawBufferPointer(rebasing: body[detailsOffset...]))
                guard i < limit else { return }
                if i > 0 { out.append(",") }
                append(alert, body: body, &time, &out)
            }
        }
        field("],\"notification_reason\":", notification.reason.rawValue, &out)
        map(",\"groupLabels\":", notification.groupLabels, &out)
        out.append(",\"commonLabels\":")
        labels.appendJSON(to: &out)
        out.append(",\"commonAnnotations\":")
        annotations.appendJSON(to: &out)
        map(",\"routeLabels\":", notification.routeLabels, &out)
        field(",\"externalURL\":", externalURL, &out)
        if !notification.ackURL.isEmpty { field(",\"ackURL\":", notification.ackURL, &out) }
        field(",\"version\":", version, &out)
        field(",\"groupKey\":", notification.groupKey, &out)
        out.append(",\"truncatedAlerts\":")
        out.append(Array(String(truncated).utf8))
        if !metadata.labels.isEmpty { map(",\"metadata\":", metadata, &out) }
        out.append("}\n")
        return out.array
    }

    /// - Parameters:
    ///   - body: The alert's labels, annotations and URL, encoded as an `AlertBody`.
    ///   - time: A scratch buffer for formatting timestamps.
    private func append(
        _ alert: NotifiedAlert, body: UnsafeRawBufferPointer, _ time: inout [UInt8], _ out: inout ByteBuilder
    ) {
        var cursor = BodyCursor(body)
        field("{\"status\":", alert.isResolved ? "resolved" : "firing", &out)
        out.append(",\"labels\":")
        out.appendJSONObject(from: &cursor)
        out.append(",\"annotations\":")
        out.appendJSONObject(from: &cursor)
        out.append(",\"startsAt\":\"")
        append(alert.startsAt, offset: alert.startOffset, &time, &out)
        out.append("\",\"endsAt\":\"")
        append(alert.endsAt, offset: alert.endOffset, &time, &out)
        out.append("\",\"generatorURL\":")
        out.append(json: cursor.text() ?? UnsafeRawBufferPointer(start: nil, count: 0))
        field(",\"fingerprint\":", alert.fingerprint.description, &out)
        if !alert.acknowledgedBy.isEmpty { field(",\"acknowledgedBy\":", alert.acknowledgedBy, &out) }
        if let silence = alert.silence {
            field(",\"silencedBy\":", silence.author, &out)
            field(",\"silenceComment\":", silence.comment, &out)
            field(",\"silencedUntil\":", silence.endsAt.rfc3339Nano(), &out)
        }
        out.append("}")
    }

    private func append(_ moment: Timestamp, offset: Int16, _ text: inout [UInt8], _ out: inout ByteBuilder) {
        if moment.isZero { return out.append("0001-01-01T00:00:00Z") }
        text.removeAll(keepingCapacity: true)
        moment.appendRFC3339Nano(to: &text, offsetSeconds: Int(offset) * 60)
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

internal import AMCore
internal import AMText

/// The part of an alert's JSON that depends on its routes. Many alerts share one instance.
final class AlertRouting: Sendable {
    fileprivate let receivers: [UInt8]
    fileprivate let mutedBy: [String]
    fileprivate let extraMembers: [UInt8]

    /// - Parameter mutedBy: The names of the time intervals that mute the alert's group.
    /// - Parameter extraMembers: JSON members to add after those of API v2, with a leading comma, such as
    ///   `,"routes":[1]`.
    init(receivers: [String], mutedBy: [String] = [], extraMembers: String = "") {
        self.receivers = JSONText.receivers(receivers)
        self.mutedBy = mutedBy
        self.extraMembers = Array(extraMembers.utf8)
    }
}

/// Writes the alerts of a view as JSON of the API.
/// The keys are in Alertmanager's order: annotations, endsAt, fingerprint, receivers, startsAt, status,
/// updatedAt, generatorURL, labels.
struct AlertWriter {
    private let view: AlertmanagerView
    private let zone: Zone
    private var reader: StatusReader
    private var period: Zone.Period
    private var labels: LabelWriter
    private var starts = TimeText()
    private var ends = TimeText()
    private var updates = TimeText()

    /// JSON moves to the response in pieces of this many bytes, so that its buffer stays in the CPU's cache.
    private static var flushSize: Int { 4096 }

    /// - Parameter count: About how many alerts will be written.
    init(_ view: AlertmanagerView, count: Int, zone: Zone, at now: Timestamp) {
        self.view = view
        self.zone = zone
        reader = StatusReader(view, at: now)
        period = zone.period(at: now)
        labels = LabelWriter(view.labels, alertCount: count)
    }

    /// Appends the first few alerts, separated by commas.
    /// - Returns: The number of alerts written, at least 1.
    @inline(never)
    mutating func append(
        someOf slots: ArraySlice<AlertSlot>, to out: inout [UInt8],
        routing: (UnpackedAlerts.Head) -> AlertRouting
    ) -> Int {
        let alerts = UnpackedAlerts(slots, of: view, known: labels.known)
        alerts.texts.read { texts in
            alerts.values.read {
                append(alerts, BodyCursor(texts), BodyCursor($0), to: &out, routing: routing)
            }
        }
        return alerts.heads.count
    }

    @inline(always)
    private mutating func append(
        _ alerts: borrowing UnpackedAlerts, _ texts: BodyCursor, _ values: BodyCursor,
        to out: inout [UInt8], routing: (UnpackedAlerts.Head) -> AlertRouting
    ) {
        var (texts, values, first) = (texts, values, 0)
        let allLabels = alerts.labels
        var json = ByteBuilder(capacity: min(1024 * alerts.heads.count, 2 * Self.flushSize))
        defer { json.read { $0.append(to: &out) } }
        // The alerts of a group mostly share their generator URL, which always has a `&` to escape.
        var lastURL = ByteBuilder()
        var urlMember = ByteBuilder()
        for alert in alerts.heads {
            let routing = routing(alert)
            if json.count > 0 { json.append(UInt8(ascii: ",")) }
            if json.count >= Self.flushSize {
                json.read { $0.append(to: &out) }
                json.removeAll()
            }
            json.append(#"{"annotations":"#)
            json.appendJSONObject(from: &texts)
            append(alert, routing, to: &json)
            if let url = texts.text(), !url.isEmpty {
                if !lastURL.read({ $0.sameBytes(as: url) }) {
                    lastURL.removeAll()
                    lastURL.append(url)
                    urlMember.removeAll()
                    urlMember.append(#","generatorURL":"#)
                    urlMember.append(json: url)
                }
                urlMember.read { json.append($0) }
            }
            json.append(#","labels":"#)
            labels.append(
                allLabels.span.extracting(first..<first + alert.labelCount), values: &values, to: &json)
            first += alert.labelCount
            if !routing.extraMembers.isEmpty { json.append(routing.extraMembers) }
            json.append(UInt8(ascii: "}"))
        }
    }

    /// Appends the members from `endsAt` to `updatedAt`.
    @inline(never)
    private mutating func append(
        _ alert: UnpackedAlerts.Head, _ routing: AlertRouting, to json: inout ByteBuilder
    ) {
        let times = alert.times
        json.append(#","endsAt":""#)
        ends.append(times.endsAt, offsetSeconds: Int(times.endOffset) * 60, to: &json)
        json.append(#"","fingerprint":""#)
        json.append(bytesOf: Self.hex(UInt32(alert.fingerprint.rawValue >> 32)))
        json.append(bytesOf: Self.hex(UInt32(truncatingIfNeeded: alert.fingerprint.rawValue)))
        json.append(#"","receivers":"#)
        json.append(routing.receivers)
        json.append(#","startsAt":""#)
        starts.append(times.startsAt, offsetSeconds: Int(times.startOffset) * 60, to: &json)
        json.append(#"","status":"#)
        if alert.mayBeSuppressed || !routing.mutedBy.isEmpty, let status = suppression(alert.slot, routing) {
            json.append(status)
        } else {
            json.append(#"{"inhibitedBy":[],"mutedBy":[],"silencedBy":[],"state":"active"}"#)
        }
        json.append(#","updatedAt":""#)
        if !period.contains(times.updatedAt) { period = zone.period(at: times.updatedAt) }
        updates.append(times.updatedAt, offsetSeconds: period.offsetSeconds, to: &json)
        json.append(UInt8(ascii: "\""))
    }

    /// The status of an alert, or nil if it is active.
    @inline(never)
    private mutating func suppression(_ slot: AlertSlot, _ routing: AlertRouting) -> [UInt8]? {
        let status = reader.status(of: slot)
        if status.isActive && routing.mutedBy.isEmpty { return nil }
        var json: [UInt8] = []
        json.reserveCapacity(256)
        json += #"{"inhibitedBy":["#.utf8
        if let source = status.inhibitedBy { JSONWriter.string(source.description, to: &json) }
        json += #"],"mutedBy":"#.utf8
        JSONText.append(list: routing.mutedBy, to: &json)
        json += #","silencedBy":"#.utf8
        JSONText.append(list: status.silencedBy, to: &json)
        json += #","state":"suppressed"}"#.utf8
        return json
    }

    /// Formats a number as eight ASCII hex digits, packed into one integer.
    @inline(always)
    private static func hex(_ number: UInt32) -> UInt64 {
        let ones: UInt64 = 0x0101_0101_0101_0101
        var digits = UInt64(number)
        digits = (digits | digits << 16) & 0x0000_FFFF_0000_FFFF
        digits = (digits | digits << 8) & 0x00FF_00FF_00FF_00FF
        digits = (digits | digits << 4) & 0x0F0F_0F0F_0F0F_0F0F
        // Digits from 10 up need 39 added, to skip from the character after "9" to "a".
        let letters = (digits &+ 6 &* ones) >> 4 & ones
        return (digits &+ 0x30 &* ones &+ 39 &* letters).bigEndian
    }
}

internal import AMCore
internal import AMText

/// Writes the alerts of a view as JSON of the API, one after the other.
/// Shape: keys in Alertmanager's order: annotations, endsAt, fingerprint, receivers, startsAt, status,
/// updatedAt, generatorURL, labels.
struct AlertWriter {
    private let view: AlertmanagerView
    private let zone: Zone
    private var reader: StatusReader
    private var period: Zone.Period
    private var starts = TimeText()
    private var ends = TimeText()
    private var updates = TimeText()

    init(_ view: AlertmanagerView, zone: Zone, at now: Timestamp) {
        self.view = view
        self.zone = zone
        reader = StatusReader(view, at: now)
        period = zone.period(at: now)
    }

    /// - Parameter receivers: The list of receivers as JSON.
    /// - Parameter mutedBy: The names of the time intervals that mute the alert's group.
    mutating func append(
        slot: UInt32, receivers: [UInt8], mutedBy: [String], to out: inout [UInt8]
    ) {
        guard let alert = view.shown(slot) else { return }
        var body = ByteBuilder()
        let detailsOffset = alert.appendBody(view.labels, to: &body)
        var json = ByteBuilder()
        BodyTranscoder.with(&body) { texts in
            let times = alert.times
            texts.cursor.position = detailsOffset
            json.append(#"{"annotations":"#)
            texts.appendObject(to: &json)
            json.append(#","endsAt":""#)
            ends.append(times.endsAt, offsetSeconds: Int(times.endOffset) * 60, to: &json)
            json.append(#"","fingerprint":"#)
            Self.append(alert.fingerprint, to: &json)
            json.append(#","receivers":"#)
            json.append(receivers)
            json.append(#","startsAt":""#)
            starts.append(times.startsAt, offsetSeconds: Int(times.startOffset) * 60, to: &json)
            json.append(#"","status":"#)
            if alert.mayBeSuppressed || !mutedBy.isEmpty {
                Self.append(reader.status(of: slot), mutedBy: mutedBy, to: &json)
            } else {
                json.append(Self.active)
            }
            json.append(#","updatedAt":""#)
            if !period.contains(times.updatedAt) { period = zone.period(at: times.updatedAt) }
            updates.append(times.updatedAt, offsetSeconds: period.offsetSeconds, to: &json)
            json.append(UInt8(ascii: "\""))
            if !texts.isAtEmptyText {
                json.append(#","generatorURL":"#)
                texts.appendString(to: &json)
            }
            json.append(#","labels":"#)
            texts.cursor.position = 0
            texts.appendObject(to: &json)
            json.append(UInt8(ascii: "}"))
        }
        json.read { $0.append(to: &out) }
    }

    /// Appends a label set as an object.
    func appendLabels(_ run: LabelRun, to out: inout [UInt8]) {
        JSONText.append(view.labels.set(run), to: &out)
    }

    private static var active: StaticString {
        #"{"inhibitedBy":[],"mutedBy":[],"silencedBy":[],"state":"active"}"#
    }

    private static func append(_ status: AlertStatus, mutedBy: [String], to json: inout ByteBuilder) {
        if status.isActive && mutedBy.isEmpty { return json.append(active) }
        json.append(#"{"inhibitedBy":["#)
        if let source = status.inhibitedBy { append(source, to: &json) }
        var lists: [UInt8] = []
        lists.reserveCapacity(256)
        lists += #"],"mutedBy":"#.utf8
        JSONText.append(list: mutedBy, to: &lists)
        lists += #","silencedBy":"#.utf8
        JSONText.append(list: status.silencedBy, to: &lists)
        json.append(lists)
        json.append(#","state":"suppressed"}"#)
    }

    /// Appends a fingerprint as a string.
    private static func append(_ fingerprint: Fingerprint, to json: inout ByteBuilder) {
        let digits: StaticString = "0123456789abcdef"
        json.append(UInt8(ascii: "\""))
        for i in 0..<16 { json.append(digits.utf8Start[Int(fingerprint.rawValue &>> (60 - 4 * i) & 0xF)]) }
        json.append(UInt8(ascii: "\""))
    }
}

/// Writes times in the format of the API. It keeps the text of the last day, which most alerts share.
struct TimeText {
    /// Unit: days since 1970, at the offset.
    private var day = Int64.min
    private var offsetSeconds = 0
    /// The text before and after `15:04:05.000`.
    private var date: [UInt8] = []
    private var zone: [UInt8] = []

    mutating func append(_ moment: Timestamp, offsetSeconds: Int, to out: inout ByteBuilder) {
        let local = moment.seconds &+ Int64(offsetSeconds)
        let second = UInt32((local % 86_400 + 86_400) % 86_400)
        let day = (local &- Int64(second)) / 86_400
        if day != self.day || offsetSeconds != self.offsetSeconds {
            (self.day, self.offsetSeconds) = (day, offsetSeconds)
            date.removeAll(keepingCapacity: true)
            moment.appendAPI(to: &date, offsetSeconds: offsetSeconds)
            let clock = date.prefix { $0 != UInt8(ascii: "T") }.count + 1
            zone.replaceSubrange(0..., with: date.dropFirst(clock + 12))
            date.removeSubrange(clock...)
        }
        let millisecond = UInt32(clamping: moment.nanoseconds) / 1_000_000
        out.append(date)
        Self.append(second / 3600, then: UInt8(ascii: ":"), to: &out)
        Self.append(second / 60 % 60, then: UInt8(ascii: ":"), to: &out)
        Self.append(second % 60, then: UInt8(ascii: "."), to: &out)
        Self.append(millisecond / 10, then: Self.lastDigit(millisecond), to: &out)
        out.append(zone)
    }

    /// Appends a number in two digits, and one more byte.
    @inline(__always)
    private static func append(_ number: UInt32, then byte: UInt8, to out: inout ByteBuilder) {
        out.append(bytesOf: (lastDigit(number / 10), lastDigit(number), byte))
    }

    private static func lastDigit(_ number: UInt32) -> UInt8 { UInt8(ascii: "0") + UInt8(number % 10) }
}

/// Parts of JSON texts.
enum JSONText {
    /// Appends a list of strings.
    static func append(list: [String], to out: inout [UInt8]) {
        out.append(UInt8(ascii: "["))
        for (i, text) in list.enumerated() {
            if i > 0 { out.append(UInt8(ascii: ",")) }
            JSONWriter.string(text, to: &out)
        }
        out.append(UInt8(ascii: "]"))
    }

    /// Appends a label set as an object.
    static func append(_ set: LabelSet, to out: inout [UInt8]) {
        out.append(UInt8(ascii: "{"))
        for (i, label) in set.labels.enumerated() {
            if i > 0 { out.append(UInt8(ascii: ",")) }
            JSONWriter.string(label.name, to: &out)
            out.append(UInt8(ascii: ":"))
            JSONWriter.string(label.value, to: &out)
        }
        out.append(UInt8(ascii: "}"))
    }

    /// Names of receivers as the API lists them.
    static func receivers(_ names: [String]) -> [UInt8] {
        var out: [UInt8] = [UInt8(ascii: "[")]
        for (i, name) in names.enumerated() {
            out.append(contentsOf: (i > 0 ? ",{\"name\":" : "{\"name\":").utf8)
            JSONWriter.string(name, to: &out)
            out.append(UInt8(ascii: "}"))
        }
        out.append(UInt8(ascii: "]"))
        return out
    }

    /// Appends `"key":"value"`, or `,"key":"value"`.
    static func append(_ key: String, _ value: String, isFirst: Bool = false, to out: inout [UInt8]) {
        if !isFirst { out.append(UInt8(ascii: ",")) }
        JSONWriter.string(key, to: &out)
        out.append(UInt8(ascii: ":"))
        JSONWriter.string(value, to: &out)
    }
}

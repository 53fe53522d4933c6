internal import AMBytes
internal import AMCore
internal import AMText

/// The shifts of the next 90 days as an iCalendar file. Source: RFC 5545.
struct ShiftCalendar {
    /// The maximum length of a line without its line ending, in bytes.
    private static let maxLineLength = 75
    private static let layout = GoTimeLayout("20060102T150405")

    private(set) var bytes: [UInt8] = []
    private let now: Timestamp
    private var end: Timestamp { now + Schedule.horizon }

    init(_ filter: ShiftFilter, _ settings: Settings, at now: Timestamp) {
        self.now = now
        let title = (["On call"] + [filter.participant, filter.receiver].filter { !$0.isEmpty }).joined(
            separator: " - ")
        add("BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//AMServer//On-call//EN")
        add("NAME:" + Self.escaped(title), "X-WR-CALNAME:" + Self.escaped(title))
        add("REFRESH-INTERVAL;VALUE=DURATION:PT1H", "X-PUBLISHED-TTL:PT1H")
        let headLength = bytes.count
        for schedule in settings.schedules where filter.includes(schedule.name) {
            for period in filter.periods(of: schedule, from: now, to: end) { add(period, of: schedule.name) }
        }
        // RFC 5545 requires at least one component, so a calendar without events gets a time zone.
        if bytes.count == headLength {
            add("BEGIN:VTIMEZONE", "TZID:UTC", "BEGIN:STANDARD", "DTSTART:19700101T000000")
            add("TZOFFSETFROM:+0000", "TZOFFSETTO:+0000", "END:STANDARD", "END:VTIMEZONE")
        }
        add("END:VCALENDAR")
    }

    private mutating func add(_ period: Schedule.Period, of receiver: String) {
        let (first, last) = (period.startsAt ?? now, period.endsAt ?? end)
        // The format has whole seconds, and an event must end after its start.
        guard first.seconds < last.seconds else { return }
        let identity = [receiver, period.participant, period.startsAt?.apiText() ?? ""].map {
            Quote.quote($0)
        }
        let hash = Base64.unpaddedURL.encode(Array(Digest.sha256(identity.joined()).prefix(18)))
        add("BEGIN:VEVENT", "UID:\(hash)@amserver", "DTSTAMP:" + Self.text(now))
        add("DTSTART:" + Self.text(first), "DTEND:" + Self.text(last))
        add("SUMMARY:" + Self.escaped("On call: \(period.participant) (\(receiver))"))
        // Omit the override's comment. It may say why somebody is away, which a calendar service must not
        // learn.
        if let cover = period.cover, !cover.replaces.sameBytes(as: period.participant) {
            add("DESCRIPTION:" + Self.escaped("Instead of \(cover.replaces)."))
        }
        // Show the time as free, because whoever is on call can still be invited to a meeting.
        add("TRANSP:TRANSPARENT", "END:VEVENT")
    }

    /// Appends lines, and folds long ones without splitting a UTF-8 sequence.
    private mutating func add(_ lines: String...) {
        for line in lines {
            var length = 0
            for scalar in line.unicodeScalars {
                if length + scalar.utf8.count > Self.maxLineLength {
                    bytes += "\r\n ".utf8
                    length = 1
                }
                bytes += scalar.utf8
                length += scalar.utf8.count
            }
            bytes += "\r\n".utf8
        }
    }

    private static func text(_ moment: Timestamp) -> String { layout.format(moment, in: .utc) + "Z" }

    /// Escapes a TEXT value. Control characters other than the line feed are replaced by spaces.
    private static func escaped(_ text: String) -> String {
        text.unicodeScalars.map { scalar in
            switch scalar {
            case "\\", ";", ",": "\\\(scalar)"
            case "\n": "\\n"
            case "\0"..."\u{1F}", "\u{7F}": " "
            default: String(scalar)
            }
        }.joined()
    }
}

internal import AMModel
internal import AMText

/// Parses the `event_time` of an inbound webhook, which is a Unix time or an ISO 8601 time.
enum EventTime {
    static func parse(_ text: String) -> Timestamp? {
        guard (1...64).contains(text.utf8.count) else { return nil }
        // Ignore times up to 1970, because a service may send zero if it has no timestamp.
        return (unix(text) ?? iso(text)).flatMap { $0 > .epoch ? $0 : nil }
    }

    /// Parses a Unix time in seconds, milliseconds, microseconds or nanoseconds. The unit is the one that
    /// gives a year from 2001 to 2096.
    private static func unix(_ text: String) -> Timestamp? {
        guard let number = Double(text),
            let seconds = [1, 1e3, 1e6, 1e9].map({ number / $0 }).first(where: (1e9..<4e9).contains)
        else { return nil }
        return .epoch + GoDuration(nanoseconds: Int64((seconds * 1e6).rounded()) * 1_000)
    }

    /// RFC 3339, also with a space for the `T`, with an offset such as `+0100`, or without one for UTC.
    private static func iso(_ text: String) -> Timestamp? {
        let (date, rest) = (text.prefix(10), text.dropFirst(11))
        let clock = rest.prefix { $0.isNumber || $0 == ":" || $0 == "." }
        let zone = rest[clock.endIndex...].split(separator: " ").first?.filter { $0 != ":" } ?? "Z"
        let offset =
            ["Z", "UTC"].contains(zone)
            ? "Z" : "\(zone.prefix(3)):\(zone.count == 3 ? "00" : zone.dropFirst(3))"
        return Timestamp(rfc3339: "\(date)T\(clock)\(offset)")
    }
}

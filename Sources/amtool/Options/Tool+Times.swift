import AMClient
import AMCore
import AMText

// The times of the command line.
extension Tool {
    /// Whether a duration or a time of day refers to the past or the future.
    enum Direction { case back, forward }

    /// Parses a time for a command that Alertmanager's amtool lacks. Returns nil for an empty string.
    /// - Parameter origin: The time from which a duration or a time of day counts, or nil for now.
    func time(_ text: String, flag: String, _ direction: Direction = .forward, from origin: APITime? = nil)
        throws(ToolError) -> APITime?
    {
        if text.isEmpty { return nil }
        if let exact = try? GoTimeLayout.rfc3339.parse(text) { return APITime(exact) }
        let (zone, origin) = (system.zones().local, origin?.moment ?? system.now())
        if let local = LocalTime(text) { return APITime(local.moment(in: zone)) }
        if let exact = APITime(text) { return exact }
        if let span = try? GoDuration.parseFlag(text), span >= .zero {
            return APITime(direction == .back ? origin - span : origin + span)
        }
        guard var time = LocalTime(text, layouts: ["15:04"]) else {
            throw ToolError(
                "--\(flag) must be a time such as 2h, 18:00 or 2026-01-05, not \(Quote.quote(text))")
        }
        time.day = LocalTime(origin, in: zone).day
        let isPast = time.moment(in: zone) <= origin
        if isPast == (direction == .forward) { time.day += isPast ? 1 : -1 }
        return APITime(time.moment(in: zone))
    }

    /// Parses a time for a command that also exists in Alertmanager's amtool. It accepts the forms of
    /// `time(_:flag:_:from:)`, but a string with a `T` must be RFC 3339. Error messages are those of
    /// Alertmanager's amtool.
    func compatibleTime(_ text: String, from origin: APITime? = nil) throws(ToolError) -> APITime? {
        if !text.contains("T"), let time = try? time(text, flag: "", from: origin) { return time }
        return try time(text)
    }
}

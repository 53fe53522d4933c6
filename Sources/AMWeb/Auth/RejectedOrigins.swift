package import AMCore
package import AMMessages
package import AMText

/// Rate-limits the log lines about rejected cross-origin requests, because any web page can cause them.
package struct RejectedOrigins: Sendable {
    private static let linesPerMinute = 10
    private static let maxValueLength = 200

    private var minuteEnd = SteadyTime(nanoseconds: 0)
    private var lines = 0

    package init() {}

    /// Returns the log line for a rejected request, or nil if this minute's limit is reached. The line shows
    /// both `Origin` and `Host`, since a proxy that replaces `Host` is the usual cause.
    package mutating func line(about request: HTTPRequest, cause: String, at now: SteadyTime) -> LogLine? {
        if now >= minuteEnd { (minuteEnd, lines) = (now + .minutes(1), 0) }
        guard lines < Self.linesPerMinute else { return nil }
        lines += 1
        let values: [(String, String)] = [
            ("origin", request.headers["Origin"] ?? ""), ("host", request.headers["Host"] ?? ""),
            ("method", request.method), ("path", String(request.target.prefix { $0 != "?" })), ("err", cause),
        ]
        return LogLine(
            .warn, "Rejected a cross-origin request", component: "api",
            values.map { LogField($0, Truncate.runes($1, Self.maxValueLength).text) })
    }
}

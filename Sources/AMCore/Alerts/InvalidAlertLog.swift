internal import AMText

/// Logs why posted alerts were rejected, because Prometheus logs only the status of the response.
struct InvalidAlertLog: Sendable {
    private static let interval: GoDuration = .seconds(10)
    /// In Unicode scalars. A reason may quote a label of any length.
    private static let maxReasonLength: Int = 1_000

    private var nextLineAt: SteadyTime = SteadyTime(nanoseconds: .min)
    /// The number of invalid alerts since the last line.
    private var count: Int = 0

    /// - Parameter errors: One for each invalid alert of a request.
    /// - Returns: The line to log, or nil if all alerts were valid or the last line is too recent.
    mutating func line(about errors: [String], at now: SteadyTime) -> LogLine? {
        count += errors.count
        guard let first = errors.first, nextLineAt <= now else { return nil }
        nextLineAt = now + Self.interval
        let fields = [
            LogField("version", "v2"), LogField("path", "/api/v2/alerts"), LogField("method", "POST"),
            LogField("err", String(first.unicodeScalars.prefix(Self.maxReasonLength))),
            LogField("num_alerts", .int(exchange(&count, with: 0))),
        ]
        return LogLine(.error, "Failed to validate alerts", component: "api", fields)
    }
}

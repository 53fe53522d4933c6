internal import AMBytes
package import AMCore
package import AMMessages
package import AMText

/// Tracks rejected requests that carried alerts or the beats of a heartbeat. Such a rejection would otherwise
/// go unnoticed, because it pages nobody, so the log, the status and a metric report it. Not synchronised:
/// the request handler protects it with a lock.
package struct RejectedPosts: Sendable {
    /// How long the status warns after a rejection. Prometheus posts again within two minutes, so the warning
    /// stays for as long as its posts are rejected.
    private static let shownFor = GoDuration.minutes(10)
    /// The minimum time between two log lines.
    private static let logInterval = GoDuration.minutes(1)
    /// The maximum length of the reason, in Unicode scalars.
    private static let maxReasonLength = 300

    private struct Rejection {
        var at: SteadyTime
        var sender: String
        var status: Int
        var reason: String
    }

    /// The number of rejections, by HTTP status code.
    private(set) var counts: [Int: UInt64] = [401: 0, 403: 0, 429: 0]
    private var last: Rejection?
    /// The number of rejections since the status began to warn.
    private var recent = 0
    private var loggedAt: SteadyTime?

    package init() {}

    /// Records a rejection.
    /// - Returns: A log line, or nil if one was logged within `logInterval`.
    package mutating func note(
        _ request: HTTPRequest, rejectedWith response: HTTPResponse, at now: SteadyTime
    )
        -> LogLine?
    {
        let rejection = Rejection(
            at: now, sender: (try? HostPort(request.remote))?.host ?? request.remote, status: response.status,
            reason: Self.reason(in: response))
        recent = warnings(at: now).isEmpty ? 1 : recent + 1
        last = rejection
        counts[response.status, default: 0] += 1
        if let loggedAt, now < loggedAt + Self.logInterval { return nil }
        loggedAt = now
        return LogLine(
            .warn, "Rejected a request with alerts or a heartbeat", component: "api",
            [
                LogField("sender", rejection.sender), LogField("code", .int(rejection.status)),
                LogField("err", rejection.reason), LogField("count", .int(recent)),
            ])
    }

    /// The warnings for the status, as complete sentences.
    package func warnings(at now: SteadyTime) -> [String] {
        guard let last, now < last.at + Self.shownFor else { return [] }
        return [
            "Requests with alerts or heartbeats were rejected, and notified nobody: \(recent) so far. The last came from "
                + "\(last.sender) and got \(last.status): \(last.reason)."
        ]
    }

    private static func reason(in response: HTTPResponse) -> String {
        guard case .bytes(let body) = response.body else { return "" }
        let text = (try? JSONValue(parsing: body))?.string ?? String(decoding: body, as: UTF8.self)
        return Truncate.runes(text.trimmingWhiteSpace(), maxReasonLength).text
    }
}

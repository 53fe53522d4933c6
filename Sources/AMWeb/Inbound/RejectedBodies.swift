internal import AMBytes
package import AMCore
package import AMMessages
package import AMText

/// Tracks requests that inbound webhooks have rejected. Most senders do not retry, so each rejection is a
/// lost alert, which the log, the status and a metric report. Not synchronised: the request handler protects
/// it with a lock.
package struct RejectedBodies: Sendable {
    /// The label `reason` of the metric.
    enum Reason: String, Sendable {
        case body, method, name, overload, signature

        init(status: Int) {
            switch status {
            case 404: self = .name
            case 405: self = .method
            case 503: self = .overload
            default: self = .body
            }
        }

        /// The maximum log lines per webhook and minute. Lower for wrong signatures, which anybody can send.
        fileprivate var linesPerMinute: Int { self == .signature ? 5 : 100 }
    }

    package struct Rejection: Sendable {
        /// The webhook name in the request, which may be unknown.
        var name: String
        var reason: Reason
        var status: Int
        var text: String
        var configured: [String: any InboundConverter]
    }

    struct Key: Hashable {
        /// Empty if no webhook of the requested name is configured.
        var webhook: String
        var reason: Reason
    }

    private struct Tally {
        var count: UInt64 = 0
        /// The number of rejections since the status began to warn.
        var recent = 0
        var last: (at: SteadyTime, sender: String, status: Int, text: String)
        var minute: (start: SteadyTime, lines: Int)
    }

    /// How long the status warns after a rejection.
    private static let shownFor = GoDuration.hours(1)
    /// The maximum size of the part of a body that is logged, in bytes.
    private static let loggedBytes = 2_048

    private var tallies: [Key: Tally] = [:]

    package init() {}

    /// Records a rejection.
    /// - Returns: A log line, or nil if this minute's limit is reached.
    package mutating func note(_ rejection: Rejection, of request: HTTPRequest, at now: SteadyTime)
        -> LogLine?
    {
        let key =
            rejection.configured[rejection.name] == nil
            ? Key(webhook: "", reason: rejection.reason == .signature ? .signature : .name)
            : Key(webhook: rejection.name, reason: rejection.reason)
        if tallies[key] == nil {
            tallies = tallies.filter { $0.key.webhook.isEmpty || rejection.configured[$0.key.webhook] != nil }
        }
        let sender = (try? HostPort(request.remote))?.host ?? request.remote
        var tally = tallies[key] ?? Tally(last: (now, "", 0, ""), minute: (now, 0))
        tally.count += 1
        tally.recent = now < tally.last.at + Self.shownFor ? tally.recent + 1 : 1
        tally.last = (now, sender, rejection.status, rejection.text)
        if now >= tally.minute.start + .minutes(1) { tally.minute = (now, 0) }
        tally.minute.lines += 1
        tallies[key] = tally
        guard tally.minute.lines <= key.reason.linesPerMinute else { return nil }
        return LogLine(
            .warn, "Rejected an inbound webhook request", component: "api",
            [
                LogField("webhook", key.webhook), LogField("sender", sender),
                LogField("code", .int(rejection.status)), LogField("err", rejection.text),
                LogField("count", .int(tally.recent)),
                LogField("body", GoUTF8.string(Array(request.body.prefix(Self.loggedBytes)))),
            ])
    }

    /// The values of the metric. Every series starts at 0, so that an alerting rule sees the first rejection.
    /// - Parameter names: The names of the configured webhooks.
    func counts(of names: [String]) -> [(key: Key, count: UInt64)] {
        let named = names.flatMap { name in
            [.body, .method, .overload, .signature].map { Key(webhook: name, reason: $0) }
        }
        let others = [Key(webhook: "", reason: .name), Key(webhook: "", reason: .signature)]
        return (named + others).map { ($0, tallies[$0]?.count ?? 0) }
    }

    /// The warnings for the status, as complete sentences, sorted.
    package func warnings(at now: SteadyTime) -> [String] {
        tallies.filter { now < $0.value.last.at + Self.shownFor }.map { key, tally in
            let target =
                key.webhook.isEmpty
                ? "an unknown inbound webhook" : "the inbound webhook \(Quote.quote(key.webhook))"
            return "Posts to \(target) were rejected, and notified nobody: \(tally.recent) so far. The last "
                + "came from \(tally.last.sender) and got \(tally.last.status): \(tally.last.text)."
        }.sorted()
    }
}

import AMClient
import AMCore
import AMText

/// Counts records of the history by alert name, by receiver, and by who acknowledged.
struct HistorySummary {
    struct AlertName {
        /// Delivered notifications that listed an alert of this name.
        var notifications = 0
        /// Those of them that an escalation step caused.
        var escalations = 0
        var fired = 0
        /// How long those that ended had fired.
        var durations: [GoDuration] = []

        var median: GoDuration? { durations.isEmpty ? nil : durations.sorted()[(durations.count - 1) / 2] }
    }

    struct Receiver {
        var delivered = 0
        var escalations = 0
        var failed = 0
    }

    private let matchers: [Matcher]
    private var byName: [String: AlertName] = [:]
    private var byReceiver: [String: Receiver] = [:]
    private var byAuthor: [String: Int] = [:]

    /// Counts only alerts that match: a notification may hold others beside them.
    init(of matchers: [Matcher]) { self.matchers = matchers }

    /// Shape: the noisiest first.
    var alerts: [(key: String, value: AlertName)] {
        byName.sorted { a, b in
            (b.value.notifications, b.value.fired, a.key) < (a.value.notifications, a.value.fired, b.key)
        }
    }

    /// Shape: the busiest first.
    var receivers: [(key: String, value: Receiver)] {
        byReceiver.sorted { a, b in (b.value.delivered, a.key) < (a.value.delivered, b.key) }
    }

    /// How many acknowledgements each author made. Shape: the most first.
    var acknowledgements: [(key: String, value: Int)] {
        byAuthor.sorted { a, b in (b.value, a.key) < (a.value, b.key) }
    }

    mutating func add(_ record: APIHistoryRecord) {
        switch record.content {
        case .alert(let alert, _, nil): byName[alert.name, default: AlertName()].fired += 1
        case .alert(let alert, let start, let end?):
            byName[alert.name, default: AlertName()].durations.append(end.moment - start.moment)
        case .notification(let notification) where notification.outcome == "failed":
            byReceiver[notification.receiver, default: Receiver()].failed += 1
        case .notification(let notification):
            byReceiver[notification.receiver, default: Receiver()].delivered += 1
            let escalations = NotifyReason(rawValue: notification.reason)?.escalation == nil ? 0 : 1
            byReceiver[notification.receiver]?.escalations += escalations
            let alerts = notification.alerts.filter { alert in
                matchers.allSatisfy { $0.matches(alert.labels[$0.name] ?? "") }
            }
            for name in Set(alerts.map(\.name)) {
                byName[name, default: AlertName()].notifications += 1
                byName[name]?.escalations += escalations
            }
        case .silence("created", let silence) where silence.isAcknowledgement:
            byAuthor[silence.createdBy, default: 0] += 1
        case .silence, .config, .member, .other: break
        }
    }
}

extension APIHistoryRecord.Alert {
    var name: String { labels["alertname"] ?? "" }
}

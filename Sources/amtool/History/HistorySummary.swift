import AMClient
import AMCore
import AMText

/// Counts records of the history by alert name, by receiver, and by who acknowledged.
struct HistorySummary {
    struct AlertName {
        /// Delivered notifications that listed an alert of this name. A notification that reaches one
        /// receiver through several integrations counts once. Notices, such as of an acknowledgement or a
        /// handover, do not count.
        var notifications = 0
        /// How many of `notifications` an escalation step caused.
        var escalations = 0
        var fired = 0
        /// How long each resolved alert had fired.
        var durations: [GoDuration] = []

        var median: GoDuration? { durations.isEmpty ? nil : durations.sorted()[(durations.count - 1) / 2] }
    }

    struct Receiver {
        var delivered = 0
        var escalations = 0
        var failed = 0
    }

    /// What `finish` needs of a delivered notification.
    private struct Delivery {
        var time: Timestamp
        var receiver: String
        var groupKey: String
        var integration: String
        var isEscalation: Bool
        var names: Set<String>
    }

    /// Alerts that are meant to fire all the time.
    private static let alwaysFiring = ["Watchdog", "DeadMansSwitch"]
    /// Deliveries through different integrations of a receiver count as one notification if they are less
    /// than this apart. A delivery that was delayed with `after` counts as part of it however late it comes.
    private static let maxDeliveryGap = GoDuration.minutes(10)

    /// The newest comes first.
    private var deliveries: [Delivery] = []
    private let matchers: [Matcher]
    private var byName: [String: AlertName] = [:]
    private var byReceiver: [String: Receiver] = [:]
    /// The end times of each author's acknowledgements. One button press may create many silences with the
    /// same end time, so the set counts them once.
    private var byAuthor: [String: Set<Timestamp>] = [:]

    /// Counts only alerts that match, because a notification may list other alerts too.
    init(of matchers: [Matcher]) { self.matchers = matchers }

    /// The noisiest comes first.
    var alerts: [(key: String, value: AlertName)] {
        byName.filter { !Self.alwaysFiring.contains($0.key) }.sorted { a, b in
            (b.value.notifications, b.value.fired, a.key) < (a.value.notifications, a.value.fired, b.key)
        }
    }

    /// The busiest comes first.
    var receivers: [(key: String, value: Receiver)] {
        byReceiver.sorted { a, b in (b.value.delivered, a.key) < (a.value.delivered, b.key) }
    }

    /// How many acknowledgements each author made. The highest count comes first.
    var acknowledgements: [(key: String, value: Int)] {
        byAuthor.mapValues(\.count).sorted { a, b in (b.value, a.key) < (a.value, b.key) }
    }

    mutating func add(_ record: APIHistoryRecord) {
        switch record.content {
        case .alert(let alert, _, nil): byName[alert.name, default: AlertName()].fired += 1
        case .alert(let alert, let start, let end?):
            byName[alert.name, default: AlertName()].durations.append(end.moment - start.moment)
        case .notification(let notification) where notification.outcome == "failed":
            byReceiver[notification.receiver, default: Receiver()].failed += notification.isUnanswered ? 0 : 1
        case .notification(let notification):
            byReceiver[notification.receiver, default: Receiver()].delivered += 1
            let reason = NotifyReason(rawValue: notification.reason)
            guard reason?.isNotice != true else { return }
            let alerts = notification.alerts.filter { alert in
                matchers.allSatisfy { $0.matches(alert.labels[$0.name] ?? "") }
            }
            deliveries.append(
                Delivery(
                    time: record.time.moment, receiver: notification.receiver,
                    groupKey: notification.groupKey,
                    integration: notification.integration, isEscalation: reason?.escalation != nil,
                    names: Set(alerts.map(\.name))))
        case .silence("created", let silence) where silence.isAcknowledgement:
            byAuthor[silence.createdBy, default: []].insert(silence.endsAt.moment)
        case .silence, .config, .member, .other: break
        }
    }

    /// Counts the notifications. Call this after the last record. A phone call that follows a push message to
    /// the same person counts as part of that notification, not as an escalation.
    mutating func finish() {
        var latest: [[String]: (time: Timestamp, integrations: Set<String>)] = [:]
        while let one = deliveries.popLast() {
            let key = [one.receiver, one.groupKey]
            if let last = latest[key], !last.integrations.contains(one.integration),
                one.isEscalation || one.time - last.time < Self.maxDeliveryGap
            {
                latest[key]?.integrations.insert(one.integration)
                continue
            }
            latest[key] = (one.time, [one.integration])
            let escalations = one.isEscalation ? 1 : 0
            byReceiver[one.receiver]?.escalations += escalations
            for name in one.names {
                byName[name, default: AlertName()].notifications += 1
                byName[name]?.escalations += escalations
            }
        }
    }
}

extension APIHistoryRecord.Alert {
    var name: String { labels["alertname"] ?? "" }
}

extension APIHistoryRecord.Notification {
    var isUnanswered: Bool { FinalResult.isUnanswered(error) }
}

import AMClient
import AMCore
import AMText

/// Counts records of the history by alert name, by receiver, and by who acknowledged.
struct HistorySummary {
    struct AlertName {
        /// See `PageCounter`.
        var pages = 0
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
        var pages = 0
        /// Counted as `AlertName.notifications` is.
        var delivered = 0
        var escalations = 0
        var failed = 0
    }

    /// The newest comes first.
    private var deliveries: [JoinedNotification] = []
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
        byName.filter { !AlwaysFiring.describes($0.key) }.sorted { a, b in
            (b.value.pages, b.value.notifications, b.value.fired, a.key)
                < (a.value.pages, a.value.notifications, a.value.fired, b.key)
        }
    }

    /// The busiest comes first.
    var receivers: [(key: String, value: Receiver)] {
        byReceiver.sorted { a, b in
            (b.value.pages, b.value.delivered, a.key) < (a.value.pages, a.value.delivered, b.key)
        }
    }

    /// How many acknowledgements each author made. The highest count comes first.
    var acknowledgements: [(key: String, value: Int)] {
        byAuthor.mapValues(\.count).sorted { a, b in (b.value, a.key) < (a.value, b.key) }
    }

    /// Whether somebody was notified of a critical alert, and so may have been paged.
    var hasCriticalAlerts: Bool { deliveries.contains { !$0.criticalAlerts.isEmpty } }

    mutating func add(_ record: APIHistoryRecord) {
        switch record.content {
        case .alert(let alert, _, nil): byName[alert.name, default: AlertName()].fired += 1
        case .alert(let alert, let start, let end?):
            byName[alert.name, default: AlertName()].durations.append(end.moment - start.moment)
        case .notification(let notification) where notification.outcome == "failed":
            byReceiver[notification.receiver, default: Receiver()].failed += notification.isUnanswered ? 0 : 1
        case .notification(let notification):
            let reason = NotifyReason(rawValue: notification.reason)
            guard reason?.isNotice != true else { return }
            let alerts = notification.alerts.filter { alert in
                matchers.allSatisfy { $0.matches(alert.labels[$0.name] ?? "") }
            }
            let critical: [APIHistoryRecord.Alert] = alerts.filter {
                $0.status == "firing" && $0.isCritical && !AlwaysFiring.describes($0.name)
            }
            deliveries.append(
                JoinedNotification(
                    time: record.time.moment, receiver: notification.receiver,
                    groupKey: notification.groupKey, integrations: [notification.integration],
                    isEscalation: reason?.escalation != nil, alertNames: Set(alerts.map(\.name)),
                    criticalAlerts: Dictionary(critical.map { ($0.fingerprint, $0.name) }) { first, _ in first
                    }))
        case .silence("created", let silence) where silence.isAcknowledgement:
            byAuthor[silence.createdBy, default: []].insert(silence.endsAt.moment)
        case .silence, .config, .member, .other: break
        }
    }

    /// Counts the notifications and the pages. Call this once, after the last record.
    /// - Parameter participants: Of all schedules, including stand-ins.
    mutating func finish(participants: Set<String>) {
        let notifications: [JoinedNotification] = JoinedNotification.joining(deliveries.reversed())
        for one in notifications {
            let escalations = one.isEscalation ? 1 : 0
            byReceiver[one.receiver, default: Receiver()].delivered += 1
            byReceiver[one.receiver]?.escalations += escalations
            for name in one.alertNames {
                byName[name, default: AlertName()].notifications += 1
                byName[name]?.escalations += escalations
            }
        }
        let pages = PageCounter(notifications, participants: participants)
        for (name, count) in pages.byReceiver { byReceiver[name]?.pages = count }
        for (name, count) in pages.byAlertName { byName[name]?.pages = count }
    }
}

extension APIHistoryRecord.Alert {
    var name: String { labels["alertname"] ?? "" }

    fileprivate var isCritical: Bool {
        Severity(labels["severity"] ?? "") == .critical
            || (name == ManualPage.alertname && labels[ManualPage.idLabel] != nil)
    }
}

extension APIHistoryRecord.Notification {
    var isUnanswered: Bool { FinalResult.isUnanswered(error) }
}

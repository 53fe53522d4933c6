import AMConfig
import AMCore
import AMNotify
import AMText

/// Counts how often people were interrupted by something critical. `pagesOf` in the web interface's
/// `paging.js` has the same rules.
struct PageCounter {
    /// What reaches a receiver within this time interrupts it once.
    static let maxGap: GoDuration = .minutes(10)
    /// The kinds of integrations that are only read, such as chats.
    private static let quietKinds: Set<String> = Set(
        IntegrationCatalogue.known.kinds.filter { !$0.rings }.map(\.name))

    /// Of the receivers that get the same alert, only those with the highest rank are paged. The others get a
    /// copy.
    private enum Rank: Comparable { case quiet, ringing, participant }

    private(set) var byReceiver: [String: Int] = [:]
    /// A page counts for the name of each critical alert in its messages.
    private(set) var byAlertName: [String: Int] = [:]

    /// - Parameters:
    ///   - notifications: The oldest comes first.
    ///   - participants: Of all schedules, including stand-ins.
    init(_ notifications: [JoinedNotification], participants: Set<String>) {
        let critical: [JoinedNotification] = notifications.filter { !$0.criticalAlerts.isEmpty }
        let ranks: [Rank] = critical.map {
            participants.contains($0.receiver) ? .participant : Self.rings($0) ? .ringing : .quiet
        }
        var highest: [String: Rank] = [:]
        for (notification, rank) in zip(critical, ranks) {
            for id in notification.criticalAlerts.keys { highest[id] = max(rank, highest[id] ?? rank) }
        }
        var latest: [String: (time: Timestamp, names: Set<String>)] = [:]
        for (notification, rank) in zip(critical, ranks) {
            let isStep: Bool = notification.isEscalation && Self.rings(notification)
            if !isStep, notification.criticalAlerts.keys.allSatisfy({ highest[$0] != rank }) { continue }
            let receiver: String = notification.receiver
            if latest[receiver].map({ notification.time - $0.time >= Self.maxGap }) ?? true {
                latest[receiver] = (notification.time, [])
                byReceiver[receiver, default: 0] += 1
            }
            for name in notification.criticalAlerts.values {
                if latest[receiver]?.names.insert(name).inserted == true {
                    byAlertName[name, default: 0] += 1
                }
            }
        }
    }

    private static func rings(_ notification: JoinedNotification) -> Bool {
        notification.integrations.contains { !quietKinds.contains(String($0.prefix { $0 != "[" })) }
    }
}

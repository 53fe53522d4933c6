package import AMText

/// A notification that waits for the pause of its integration, for readers.
package struct WaitingNotification: Sendable, Hashable {
    package var integration: IntegrationID
    /// Its place in the line, from 1.
    package var position: Int
    /// The flush that first wanted to send it.
    package var since: Timestamp
}

extension AlertmanagerView {
    /// Limit: how long a notification waits before the status warns.
    private static var longWait: GoDuration { .minutes(5) }

    /// Shape: sorted by integration.
    func waitingNotifications(of group: UInt32) -> [WaitingNotification] {
        places.places(of: group).map(waiting).sorted { $0.integration < $1.integration }
    }

    private func waiting(_ place: Place) -> WaitingNotification {
        WaitingNotification(
            integration: place.delivery.id,
            position: places.lines[place.line].count(before: place.ticket) + 1,
            since: place.delivery.firstFlushedAt ?? takenAt.wall)
    }

    /// The number of places for each kind of integration that has a pause. Shape: sorted by kind.
    package var waitingCounts: [(kind: String, count: Int)] {
        Dictionary(places.lines.map { ($0.kind, $0.tickets.count) }, uniquingKeysWith: +)
            .map { (kind: $0.key, count: $0.value) }.sorted { $0.kind < $1.kind }
    }

    /// One text for each line in which a notification has waited for long.
    package func waitingWarnings(at now: Timestamp) -> [String] {
        places.lines.compactMap { line in
            let late = line.tickets.lazy.compactMap(places.place(with:)).first {
                now - ($0.delivery.firstFlushedAt ?? now) > Self.longWait
            }
            let cause = line.failingSince == nil ? "for its pause of \(line.pause)" : "because attempts fail"
            return late.map {
                "notifications to \($0.delivery.id.name) have waited more than "
                    + "\(Self.longWait.prometheusText) \(cause)"
            }
        }
    }
}

internal import AMBytes
internal import AMText

/// What the engine knows: its configuration, and the alerts, groups, silences and notifications under it.
///
/// Only the engine writes the tables. A feature, such as on-call, reads them and returns actions. It must not
/// keep a copy, or the engine's next write would copy the table (copy-on-write).
struct Tables: Sendable {
    private let addressOnly: AddressOnly = AddressOnly()
    var settings: Settings
    var routes: RouteTable
    var routeSets = RouteSets()
    var labels: LabelTable
    var alerts = AlertTable()
    var groups = GroupTable()
    var silences = SilenceTable()
    var inhibition: InhibitionRules
    var notificationLog = NotificationLog()
    var replacedResolutions: ReplacedResolutions = ReplacedResolutions()
    /// The running flushes by number. A flush is removed from here while the engine works on it.
    var flushes: [UInt64: Flush] = [:]
    /// Decides when an expired alert counts as resolved. Only a node that shares alerts changes the default.
    var endRule = EndRule()
    /// The gaps: when this node could not receive alerts.
    var gapTracker: GapTracker

    @inline(always)
    func life(of slot: AlertSlot, at moment: Timestamp) -> Life {
        gapTracker.life(of: alerts[slot].times, endRule, at: moment)
    }

    func isResolved(_ slot: AlertSlot, at moment: Timestamp) -> Bool {
        life(of: slot, at: moment) == .resolved
    }

    /// The entries of the notification log that the integrations of a route have for a group.
    func logEntries(of groupKey: String, _ route: RouteTable.Entry) -> [LogEntry] {
        route.recipients.flatMap { receiver in
            receiver.integrations.compactMap { notificationLog[LogKey(groupKey, receiver, $0)] }
        }
    }

    func logEntries(of group: GroupIndex) -> [LogEntry] { logEntries(of: key(of: group), route(of: group)) }

    /// The running flush of a group that is for all its integrations.
    func flush(of group: GroupIndex) -> Flush? { groups[group].flush.flatMap { flushes[$0] } }

    /// All running flushes of a group, oldest first.
    func flushes(of group: GroupIndex) -> [Flush] { groups[group].flushes.compactMap { flushes[$0] } }

    /// Finds a delivery in the running flushes of a group. The group may be gone.
    func findDelivery(in group: GroupIndex, where condition: (Delivery) -> Bool) -> (
        flush: UInt64, index: Int
    )? {
        for number in groups.slots[group]?.flushes ?? [] {
            if let index = flushes[number]?.deliveries.firstIndex(where: condition) { return (number, index) }
        }
        return nil
    }

    /// The alerts that running flushes refer to. After a reload, an alert may have left the flush's group.
    var flushedSlots: SlotSet {
        var slots = SlotSet()
        // any order, it is a set
        for flush in flushes.values {
            for alerts in [flush.snapshot] + flush.deliveries.compactMap(\.inFlight?.origin?.alerts) {
                for alert in alerts { slots.insert(alert.slot) }
            }
        }
        return slots
    }

    /// The route of a group.
    func route(of group: GroupIndex) -> RouteTable.Entry { routes.entries[groups[group].route] }

    /// The labels by which a group's alerts are grouped.
    func groupLabels(of group: GroupIndex) -> LabelSet { labels.texts.set(groups[group].labels) }

    /// The key of a group in the notification log and in messages.
    func key(of group: GroupIndex) -> String {
        GroupKey.text(routeKey: routes.entries[groups[group].route].key, labels: groupLabels(of: group))
    }

    /// The hash by which the notification log knows an alert.
    func hash(of slot: AlertSlot) -> UInt64 { AlertHash.hash(of: alerts[slot].labels, labels.texts) }

    /// Labels and details of an alert in encoded form.
    func body(of slot: AlertSlot) -> AlertBody {
        AlertReader(alerts: alerts, labels: labels.texts).body(of: slot)
    }

    /// The receiver of a route, or the participant who is on call for it.
    func ownRecipient(of route: RouteTable.Entry, at moment: Timestamp) -> Receiver {
        let name: String = route.receiver.name
        return route.recipient(named: settings.schedule(named: name)?.participant(at: moment) ?? name)
    }
}

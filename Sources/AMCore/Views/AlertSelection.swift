package import AMText

/// A query for alerts.
package struct AlertQuery: Sendable {
    /// All of them must match the labels of an alert.
    package var matchers: [Matcher]
    /// The receivers to which the alerts must go.
    package var receiver: ReceiverQuery
    /// Whether alerts that are neither silenced nor inhibited are included.
    package var active = true
    /// Whether silenced alerts are included.
    package var silenced = true
    /// Whether inhibited alerts are included.
    package var inhibited = true
    /// Whether only unconfirmed alerts are included.
    package var isOnlyUnconfirmed: Bool = false

    /// Creates a query, by default for all alerts.
    package init(matchers: [Matcher] = [], receiver: ReceiverQuery = ReceiverQuery()) {
        self.matchers = matchers
        self.receiver = receiver
    }

    /// Whether the result depends on the status of alerts.
    var asksStatus: Bool { !(active && silenced && inhibited) }

    /// Whether every firing alert matches.
    package var selectsAll: Bool {
        matchers.isEmpty && !asksStatus && !isOnlyUnconfirmed && receiver.name == nil
            && receiver.matchers.isEmpty
    }

    func accepts(_ status: AlertStatus) -> Bool {
        if !active && status.isActive { return false }
        if !silenced && !status.silencedBy.isEmpty { return false }
        return inhibited || status.inhibitedBy == nil
    }
}

/// Tests whether alerts of a view match a query at one point in time. It ignores the query's `receiver`,
/// which `ReceiverFilter` tests.
struct AlertSelector {
    private let view: AlertmanagerView
    private let query: AlertQuery
    private let now: Timestamp
    private var filter: AlertFilter
    private var reader: StatusReader
    private let isOpen: Bool

    init(_ query: AlertQuery, _ view: AlertmanagerView, at now: Timestamp) {
        self.view = view
        self.query = query
        self.now = now
        filter = AlertFilter(query.matchers, in: view.labels)
        reader = StatusReader(view, at: now)
        isOpen = filter.isOpen
    }

    /// Whether an alert matches. Alerts that were resolved before `now` never do.
    mutating func accepts(_ slot: AlertSlot) -> Bool {
        // Fields are read one by one, because copying the whole alert would cost more than everything else.
        guard let endsAt = view.alerts[slot]?.times.endsAt else { return false }
        if endsAt < now, !view.isListed(slot, at: now) { return false }
        if query.isOnlyUnconfirmed, !view.isUnconfirmed(slot, at: now) { return false }
        if !isOpen {
            guard let labels = view.alerts[slot]?.labels, filter.matches(labels) else { return false }
        }
        return !query.asksStatus || query.accepts(reader.status(of: slot))
    }

    /// The slots that may match, in ascending order without duplicates, or nil if all slots must be tested.
    mutating func candidates() -> [AlertSlot]? {
        guard let slots = filter.candidates()?.sorted() else { return nil }
        // Remove duplicates: the index of a label may list a slot twice if the slot was freed and used again.
        return slots.indices.compactMap { $0 > 0 && slots[$0] == slots[$0 - 1] ? nil : slots[$0] }
    }
}

extension AlertmanagerView {
    /// The slots of the alerts that match a query.
    /// Sorted by fingerprint.
    package func select(_ query: AlertQuery, at now: Timestamp) -> [AlertSlot] {
        var selector = AlertSelector(query, self, at: now)
        var receivers = ReceiverFilter(query.receiver, self)
        let candidates = selector.candidates()
        var found = FingerprintOrder(capacity: candidates?.count ?? alertCount)
        for i in 0..<(candidates?.count ?? alerts.count) {
            let slot = candidates?[i] ?? AlertSlot(ordinal: i)
            if selector.accepts(slot), let print = identity(slot, &receivers) {
                found.add(slot, fingerprint: print)
            }
        }
        return found.slots(of: self)
    }

    /// The fingerprint of an alert, or nil if its receivers do not match.
    private func identity(_ slot: AlertSlot, _ receivers: inout ReceiverFilter) -> UInt64? {
        guard let set = alerts[slot]?.routeSet, receivers.passes(routeSet: set) else { return nil }
        return alerts[slot]?.fingerprint.rawValue
    }

    /// The names of all receivers of an alert, in match order, with duplicates.
    package func receivers(routeSet: UInt32) -> [String] {
        routeSets.lists[Int(routeSet)].map { routes.entries[$0].receiver.name }
    }
}

import AMText

/// The routing tree as a flat list. A route's *position* is its index in `entries`.
package struct RouteTable: Sendable {
    /// One route of the tree.
    package struct Entry: Sendable {
        /// The route; its `children` are empty here.
        package var route: Route
        /// The route's part of a group key, from `GroupKey.routeKey`. Routes with equal matchers along their
        /// paths have the same key.
        package var key: String
        /// The position of its parent and its index among the parent's children, or nil for the root and for
        /// implicit routes.
        var parent: (position: Int, index: Int)?
        /// Identifies the route across reloads. It consists of the key, the receiver, `group_by`, and a
        /// counter that distinguishes routes in which all three are equal.
        package var identity: String
        /// Positions of its children in order.
        package var children: [Int]
        package var receiver: Receiver
        /// The route's receiver, the receivers of its escalation steps and their stand-ins, and the
        /// participants and stand-ins of any schedules among them.
        package var recipients: [Receiver] = []
        /// Whether the route or its receivers use an on-call feature: a schedule, escalation steps, `after`,
        /// `notify_when_unmuted`, `notify_acknowledged`, `notify_silenced` or `notify_resolved_when_muted`.
        package var usesOnCall = false
        /// Whether one of its recipients has an integration with `after`.
        package var hasDelays = false
        /// Routes with the same key share their entries in the notification log, and this number
        /// distinguishes their escalations there. Only routes with `tracksUnacknowledgedTime` are numbered,
        /// from 0.
        package var escalationNumber = 0
        /// The receivers that one route with this key notifies directly, and another route with this key
        /// notifies in an escalation step. Both routes then use the same entry in the notification log.
        package var sharedReceivers: Set<ByteKey> = []

        /// Whether the route's groups track how long their alerts have been unacknowledged.
        package var tracksUnacknowledgedTime: Bool { hasDelays || !route.escalation.isEmpty }

        /// Whether a failed notification can trigger another one: an escalation step with `if: failed`, or an
        /// integration with `after`.
        package var escalatesOnFailure: Bool {
            hasDelays || route.escalation.contains { $0.condition == .failed }
        }

        /// Whether the given `identity`, which may come from an earlier configuration, belongs to a route
        /// with the same key as this one.
        package func hasKey(ofIdentity identity: String) -> Bool {
            identity.utf8.starts(with: "\(key)|\"".utf8)
        }

        /// Looks up a receiver in `recipients`. If a reload has removed it, the result has no integrations.
        package func recipient(named name: String) -> Receiver {
            recipients.first { $0.name.sameBytes(as: name) } ?? Receiver(name: name)
        }
    }

    /// The routes in pre-order, so each comes before its children. The root is at index 0. The implicit routes
    /// follow the tree.
    package private(set) var entries: [Entry] = []
    package private(set) var implicit = ImplicitRoutes()
    /// The number of routes in the tree, which is also the position of the first implicit route.
    package private(set) var treeCount = 0
    /// The names of all receivers of the configuration.
    package private(set) var receiverNames: Set<ByteKey> = []

    package var implicitEntries: ArraySlice<Entry> { entries[treeCount...] }

    /// Flattens the routing tree of a configuration.
    /// - Precondition: The receiver of every route exists.
    package init(_ settings: Settings) {
        var receivers = [ByteKey: Receiver](minimumCapacity: settings.receivers.count)
        for receiver in settings.receivers.reversed() { receivers[ByteKey(receiver.name)] = receiver }
        var seen = [ByteKey: Int](minimumCapacity: settings.route.children.count + 1)
        entries.reserveCapacity(settings.route.children.count + 1)
        add(settings.route, parent: nil, receivers: receivers, seen: &seen)
        treeCount = entries.count
        for route in settings.implicitRoutes { add(route, parent: nil, receivers: receivers, seen: &seen) }
        implicit = ImplicitRoutes(entries, treeCount: treeCount)
        addRecipients(settings, receivers)
        compareRoutesWithEqualKeys(settings)
        receiverNames = Set(receivers.keys)
    }

    private mutating func compareRoutesWithEqualKeys(_ settings: Settings) {
        func participants(_ name: String, _ schedule: (String) -> Schedule?) -> [ByteKey] {
            (schedule(name)?.participantsAndStandIns ?? [name]).map(ByteKey.init)
        }
        guard entries.contains(where: \.tracksUnacknowledgedTime) else { return }
        let byKey = Dictionary(grouping: entries.indices) { ByteKey(entries[$0].key) }
        // any order, each route is in one list
        for alike in byKey.values where alike.count > 1 {
            var shared = Set<ByteKey>()
            // Number the routes with escalation steps first, so that overrides do not change their numbers.
            // The other routes are numbered only because a recipient has `after`, and an override can add or
            // remove such a recipient.
            let timed = alike.filter { entries[$0].tracksUnacknowledgedTime }
            let numbered =
                timed.filter { !entries[$0].route.escalation.isEmpty }
                + timed.filter { entries[$0].route.escalation.isEmpty }
            for (number, i) in numbered.enumerated() {
                entries[i].escalationNumber = number
                let steps = Set(
                    entries[i].route.escalation.flatMap {
                        participants($0.receiver, settings.schedule(ofStepTo:))
                    })
                let others = alike.filter { $0 != i }.flatMap {
                    participants(entries[$0].receiver.name, settings.schedule(named:))
                }
                shared.formUnion(steps.intersection(others))
            }
            for i in alike { entries[i].sharedReceivers = shared }
        }
    }

    private mutating func addRecipients(_ settings: Settings, _ receivers: [ByteKey: Receiver]) {
        for i in entries.indices {
            var names = entries[i].route.receiverNames(settings.schedules)
            if !settings.schedules.isEmpty || !settings.absencesFromSteps.isEmpty {
                let overrides: [Override] = settings.schedules(of: entries[i].route).flatMap(\.overrides)
                for name in overrides.map(\.standIn) where !names.contains(where: name.sameBytes) {
                    names.append(name)
                }
            }
            entries[i].recipients =
                names.count == 1 ? [entries[i].receiver] : names.compactMap { receivers[ByteKey($0)] }
            entries[i].hasDelays = entries[i].recipients.contains {
                $0.integrations.contains { $0.after > .zero }
            }
            entries[i].usesOnCall =
                entries[i].recipients.count > 1 || entries[i].hasDelays || entries[i].route.notifyWhenUnmuted
                || entries[i].receiver.integrations.contains {
                    $0.notifyAcknowledged || $0.notifySilenced || $0.notifyResolvedWhenMuted
                }
        }
    }

    /// The id of the route at a position, which is unique within the tree.
    package func id(at position: Int) -> String {
        GroupKey.routeID(
            parent: entries[position].parent.map { (id(at: $0.position), $0.index) },
            matchers: entries[position].route.matchers)
    }

    /// The positions of the routes by identity.
    package var positions: [ByteKey: Int] {
        Dictionary(entries.indices.map { (ByteKey(entries[$0].identity), $0) }) { first, _ in first }
    }

    /// Whether both trees route every alert to the same receivers and groups.
    package func routesAlike(_ other: RouteTable) -> Bool {
        entries.count == other.entries.count
            && entries.indices.allSatisfy { i in
                entries[i].identity.sameBytes(as: other.entries[i].identity)
                    && entries[i].children == other.entries[i].children
                    && entries[i].route.continues == other.entries[i].route.continues
                    && entries[i].route.matchers == other.entries[i].route.matchers
                    && entries[i].route.groupBy == other.entries[i].route.groupBy
            }
    }

    /// `Entry.identity` without its counter.
    private static func identity(of route: Route, key: String) -> String {
        var text: [UInt8] = []
        text.reserveCapacity(256)
        text += key.utf8
        text.append(UInt8(ascii: "|"))
        Quote.append(route.receiver, to: &text)
        text.append(UInt8(ascii: "|"))
        switch route.groupBy {
        case .all: text += "...".utf8
        case .names(let names):
            for (index, name) in names.sorted().enumerated() {
                if index > 0 { text.append(UInt8(ascii: ",")) }
                Quote.append(name, to: &text)
            }
        }
        return String(decoding: text, as: UTF8.self)
    }

    @discardableResult
    private mutating func add(
        _ route: Route, parent: (position: Int, index: Int)?, receivers: [ByteKey: Receiver],
        seen: inout [ByteKey: Int]
    ) -> Int {
        guard let receiver = receivers[ByteKey(route.receiver)] else {
            preconditionFailure("a route names the receiver \(route.receiver), which the configuration lacks")
        }
        let key = GroupKey.routeKey(parent: parent.map { entries[$0.position].key }, matchers: route.matchers)
        let base: String = Self.identity(of: route, key: key)
        let nth: Int = seen.updateValue(1, forKey: ByteKey(base)) ?? 0
        if nth > 0 { seen[ByteKey(base)] = nth + 1 }
        var bare = route
        bare.children = []
        let at = entries.count
        entries.append(
            Entry(
                route: bare, key: key, parent: parent, identity: base + "|\(nth)", children: [],
                receiver: receiver))
        for i in route.children.indices {
            let c = add(route.children[i], parent: (at, i), receivers: receivers, seen: &seen)
            entries[at].children.append(c)
        }
        return at
    }
}

internal import AMText

/// A notification of one group that waits for the pause of one integration.
struct Place: Sendable {
    /// The index of its line.
    var line: Int
    var ticket: Ticket
    /// The delivery that took the place, or that last confirmed it.
    var delivery: Delivery
    /// Hashes of the alerts that it would have reported as firing.
    var firing: [UInt64]
    /// Whether it was taken after a failed attempt, and no flush has confirmed it since.
    var followsFailure: Bool
}

/// The lines, and the places in them. Views copy it.
struct PlaceTable: Sendable {
    /// Shape: in the order of the configuration.
    var lines: [Line] = []
    /// The index of the line of each integration that has a pause.
    private(set) var lineIndices: [IntegrationID: Int] = [:]
    /// Those among them that do not report resolved alerts.
    private var withoutResolved: Set<IntegrationID> = []
    /// The places of each waiting group, and the hash of its key. Shape: each integration once.
    private var byGroup: [UInt32: (keyHash: UInt64, places: [Place])] = [:]
    /// The waiting groups by the hash of their key. Routes with equal matchers share keys.
    private var byKeyHash: [UInt64: [UInt32]] = [:]

    init() {}

    /// The lines of a configuration, without places. Those that existed before keep their times.
    init(_ receivers: [Receiver], after old: PlaceTable) {
        let known = Dictionary(uniqueKeysWithValues: old.lines.map { ($0.key, $0) })
        var indexByKey: [Line.Key: Int] = [:]
        for receiver in receivers {
            for integration in receiver.integrations where integration.pause > .zero {
                let key = Line.Key(integration, of: receiver)
                let index = indexByKey[key] ?? lines.count
                if index == lines.count {
                    var line = known[key] ?? Line(key)
                    line.removeTickets()
                    (line.pause, line.dueAt, indexByKey[key]) = (.zero, nil, index)
                    lines.append(line)
                }
                lines[index].pause = max(lines[index].pause, integration.pause)
                let id = IntegrationID(integration, of: receiver)
                lineIndices[id] = index
                if !integration.sendResolved { withoutResolved.insert(id) }
            }
        }
    }

    /// Whether a log entry stands for a message. An end may have been only logged.
    func wasSent(_ entry: LogEntry) -> Bool {
        !entry.firing.isEmpty || !entry.resolved.isEmpty && !withoutResolved.contains(entry.key.integrationID)
    }

    func places(of group: UInt32) -> [Place] { byGroup[group]?.places ?? [] }

    func place(of group: UInt32, _ id: IntegrationID) -> Place? {
        places(of: group).first { $0.delivery.id == id }
    }

    func place(with ticket: Ticket) -> Place? { places(of: ticket.group).first { $0.ticket == ticket } }

    /// Shape: the next one first.
    func places(in line: Int) -> [Place] { lines[line].tickets.compactMap(place(with:)) }

    /// The places that wait to write this entry of the notification log.
    func places(for key: LogKey) -> [Place] {
        byKeyHash[NotificationLog.hash(key.groupKey), default: []].compactMap {
            place(of: $0, key.integrationID)
        }
    }

    /// Fault: if the group has a place for the integration.
    mutating func add(_ place: Place, keyHash: UInt64) {
        let group = place.ticket.group
        precondition(self.place(of: group, place.delivery.id) == nil, "a group has one place for an entry")
        if byGroup[group] == nil { byKeyHash[keyHash, default: []].append(group) }
        byGroup[group, default: (keyHash, [])].places.append(place)
        lines[place.line].add(place.ticket)
    }

    mutating func remove(_ place: Place) {
        let group = place.ticket.group
        lines[place.line].remove(place.ticket)
        byGroup[group]?.places.removeAll { $0.ticket == place.ticket }
        guard let (keyHash, rest) = byGroup[group], rest.isEmpty else { return }
        byGroup[group] = nil
        byKeyHash[keyHash]?.removeAll { $0 == group }
        if byKeyHash[keyHash]?.isEmpty == true { byKeyHash[keyHash] = nil }
    }
}

internal import AMText

extension Flush {
    /// If a notification announces firing alerts, sets `isNew` on those that its integration does not know as
    /// firing, or that page again after a mute or an acknowledgement. For the notice of a silence, sets each
    /// alert's `silence` instead, and for that of an acknowledgement its `acknowledgedAt`.
    /// - Parameter positions: The index in the flush of each alert in `list`.
    func markNews(in list: inout [NotifiedAlert], among positions: [Int], of i: Int, _ tables: Tables) {
        let (marks, reason) = (plan.marks, deliveries[i].reason)
        if reason == .silenced {
            for index in list.indices { list[index].silence = marks?[positions[index]].silence }
        }
        if reason == .acknowledged {
            for index in list.indices where !list[index].acknowledgedBy.isEmpty {
                list[index].acknowledgedAt = marks?[positions[index]].muting.acknowledgedAt
            }
        }
        guard reason.announcesFiring else { return }
        let previous = reason == .firstNotification ? nil : tables.notificationLog[logKey(of: i)]
        let (known, all) = (Set(previous?.firing ?? []), alerts(of: i))
        for (index, position) in positions.enumerated() where !list[index].isResolved {
            let backAt = marks.map { max($0[position].muteEndedAt, $0[position].refiredAt) } ?? .zero
            list[index].isNew = !known.contains(all[position].hash) || backAt > deliveries[i].comparedWith
        }
    }
}

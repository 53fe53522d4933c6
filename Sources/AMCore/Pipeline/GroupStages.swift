internal import AMText

/// The stages that a flush passes as a whole.
extension Alertmanager {
    /// Removes alerts that a firing alert inhibits.
    mutating func dropInhibited(_ flush: inout Flush) -> StageResult {
        let moment = flush.startedAt.wall
        return suppress(&flush, .inhibition) { state, one in
            state.inhibition.table.source(of: state.alerts[one.slot], at: moment) != nil
        }
    }

    /// Removes all alerts while none of the route's active time intervals applies.
    mutating func dropOutsideActiveTime(_ flush: inout Flush) -> StageResult {
        groups[flush.group].mutedBy = []
        guard !flush.activeTimeIntervals.isEmpty else { return .pass }
        if flush.activeTimeIntervals.contains(where: { isActive($0, flush.startedAt.wall) }) { return .pass }
        groups[flush.group].mutedBy = flush.activeTimeIntervals
        counters.suppressed[.activeTimeInterval, default: 0] += UInt64(flush.remaining.count)
        flush.remaining = []
        return .drop
    }

    /// Removes all alerts while one of the route's mute time intervals applies.
    mutating func dropInMuteTime(_ flush: inout Flush) -> StageResult {
        let muting = flush.muteTimeIntervals.flatMap { name in
            elements(name).filter { $0.contains(flush.startedAt.wall) }.map { _ in name }
        }
        guard !muting.isEmpty else { return .pass }
        groups[flush.group].mutedBy = muting
        counters.suppressed[.muteTimeInterval, default: 0] += UInt64(flush.remaining.count)
        flush.remaining = []
        return .drop
    }

    /// Removes alerts that an active silence matches. Acknowledged ones stay in the message.
    mutating func dropSilenced(_ flush: inout Flush) -> StageResult {
        counters.silenceQueries += UInt64(flush.remaining.count)
        for i in flush.remaining {
            counters.silencesScanned += UInt64(alerts[flush.snapshot[i].slot].silences.count)
        }
        let moment = flush.startedAt.wall
        // Such a route is flushed at the very end of a silence, which otherwise still belongs to it.
        let flushesAtEnd = routes.entries[groups[flush.group].route].route.notifyWhenUnmuted
        return suppress(&flush, .silence) { state, one in
            state.alerts[one.slot].silences.contains { number in
                guard let silence = state.silences.slots[Int(number)] else { return false }
                return silence.state(at: moment) == .active && silence.acknowledgesUpTo == nil
                    && !(flushesAtEnd && silence.endsAt == moment)
            }
        }
    }

    private mutating func suppress(
        _ flush: inout Flush, _ why: Counters.Suppression, _ isMuted: (Alertmanager, Flush.FlushAlert) -> Bool
    ) -> StageResult {
        let kept = flush.remaining.filter { !isMuted(self, flush.snapshot[$0]) }
        let gone = flush.remaining.count - kept.count
        if gone > 0 { counters.suppressed[why, default: 0] += UInt64(gone) }
        emitMuted(flush, kept: kept, why)
        flush.remaining = kept
        return kept.isEmpty ? .drop : .pass
    }

    func elements(_ name: String) -> [TimeInterval] {
        settings.timeIntervals.first { $0.name.sameBytes(as: name) }?.elements ?? []
    }

    private func isActive(_ name: String, _ moment: Timestamp) -> Bool {
        elements(name).contains { $0.contains(moment) }
    }

    /// Stores for each alert of the group whether it is suppressed or active.
    mutating func noteStates(_ flush: Flush, active: [Int]) {
        if active.count == flush.snapshot.count {
            groups[flush.group].noteStates { _ in true }
            return
        }
        var slots = Set<UInt32>()
        for i in active { slots.insert(flush.snapshot[i].slot) }
        groups[flush.group].noteStates { slots.contains($0) }
    }
}

extension Group {
    fileprivate mutating func noteStates(_ isActive: (UInt32) -> Bool) {
        for i in alerts.indices { states[i] = isActive(alerts[i]) ? .active : .suppressed }
    }
}

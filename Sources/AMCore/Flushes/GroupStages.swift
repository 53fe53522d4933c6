internal import AMText

/// The stages that a flush passes as a whole.
extension Alertmanager {
    /// Removes alerts that a firing alert inhibits.
    mutating func dropInhibited(_ flush: inout Flush) -> StageResult {
        guard !tables.settings.inhibitRules.isEmpty else { return .pass }
        let moment = flush.startedAt.wall
        let kept = flush.remaining.filter { tables.inhibitor(of: flush.snapshot[$0].slot, at: moment) == nil }
        return keep(kept, of: &flush, suppressing: .inhibition)
    }

    /// Removes all alerts while none of the route's active time intervals applies.
    mutating func dropOutsideActiveTime(_ flush: inout Flush) -> StageResult {
        let isOutside = tables.settings.isOutside(flush.activeTimeIntervals, at: flush.startedAt.wall)
        return isOutside ? keep([], of: &flush, suppressing: .activeTimeInterval) : .pass
    }

    /// Removes all alerts while one of the route's mute time intervals applies.
    mutating func dropInMuteTime(_ flush: inout Flush) -> StageResult {
        let muting = tables.settings.applyingElements(of: flush.muteTimeIntervals, at: flush.startedAt.wall)
        guard !muting.isEmpty else { return .pass }
        return keep([], of: &flush, suppressing: .muteTimeInterval)
    }

    /// Removes alerts that a silence mutes. Acknowledged ones stay in the message.
    mutating func dropSilenced(_ flush: inout Flush) -> StageResult {
        counters.silenceQueries += UInt64(flush.remaining.count)
        var scanned = 0
        for i in flush.remaining { scanned += tables.alerts[flush.snapshot[i].slot].silences.count }
        counters.silencesScanned += UInt64(scanned)
        guard scanned > 0 else { return .pass }
        let kept = flush.remaining.filter { !flush.muting(of: $0, tables).isSilenced }
        return keep(kept, of: &flush, suppressing: .silence)
    }

    /// Gives the flush a delivery for each integration of its recipients, and runs their stages.
    mutating func beginDeliveries(_ flush: inout Flush) -> StageResult {
        let due = flush.addressRecipients(tables, at: now)
        for i in flush.deliveries.indices {
            // A queue keeps interrupted pages until it has made an attempt for them.
            if !queues.all.isEmpty, let item = queues[flush.itemID(of: i, tables)], !item.followsFailure,
                flush.deliveries[i].interruptedPages.isEmpty
            {
                flush.deliveries[i].interruptedPages = item.delivery.interruptedPages
            }
            flush.resumeInterruptedPages(of: i, tables)
        }
        for i in due { advance(&flush, i) }
        return .pass
    }

    private mutating func keep(_ kept: [Int], of flush: inout Flush, suppressing why: Counters.Suppression)
        -> StageResult
    {
        guard kept.count < flush.remaining.count else { return .pass }
        counters.suppressed[why, default: 0] += UInt64(flush.remaining.count - kept.count)
        events?.alertsMuted(flush, kept: kept, why, tables)
        flush.remaining = kept
        return kept.isEmpty ? .drop : .pass
    }
}

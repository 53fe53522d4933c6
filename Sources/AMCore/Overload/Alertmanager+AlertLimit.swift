internal import AMText

extension Alertmanager {
    /// Logs rejections. While the limit is reached, also removes resolved alerts without waiting for the next
    /// garbage collection.
    mutating func reviewAlertLimit() {
        for line in alertLimit.review(at: now.steady) { log(line) }
        if alertLimit.isReached { _ = collectSlice() }
    }

    /// At the limit, tries to free capacity for a new alert. It removes resolved alerts. If that is not
    /// enough, it ends the resolve grace of others (`endOldestGraces`).
    mutating func makeRoomForAlert() {
        if alertLimit.isReached, now.steady >= alertLimit.nextSearch {
            // The search for resolved alerts may be partway through the table, so continue it first. If that
            // frees too little, search again, because alerts that were already checked may have resolved
            // since.
            if collectFrom > .lowest { _ = collectSlice() }
            if alertLimit.isReached, collectSlice() {
                alertLimit.nextSearch = now.steady + options.limits.overload.searchPause
            }
        }
        endOldestGraces()
    }

    /// At the limit, cuts short the resolve grace, in which an alert still counts as firing after its
    /// `endsAt`. The alerts whose `endsAt` is oldest are resolved. Their capacity is free at once, and their
    /// next flush reports them.
    mutating func endOldestGraces() {
        guard options.resolveGrace > .zero, alertLimit.isFull,
            now.steady >= alertLimit.nextSearchForUnconfirmed
        else { return }
        var found: [(endsAt: Timestamp, slot: AlertSlot)] = []
        for slot in tables.alerts.slots.indices {
            guard let times = tables.alerts.slots[slot]?.times, tables.gapTracker.hasResolveGrace(times),
                tables.life(of: slot, at: now.wall) == .unconfirmed
            else { continue }
            found.append((times.endsAt, slot))
        }
        for (_, slot) in found.sorted(by: <).prefix(alertLimit.evictionBatchSize) {
            endGrace(of: slot)
            alertLimit.setLeaving(true, slot)
        }
        if found.count <= alertLimit.evictionBatchSize || alertLimit.isFull {
            alertLimit.nextSearchForUnconfirmed = now.steady + options.limits.overload.searchPause
        }
    }
}

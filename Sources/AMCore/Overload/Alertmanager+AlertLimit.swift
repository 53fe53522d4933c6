internal import AMText

extension Alertmanager {
    /// Logs rejections. While the limit is reached, also removes resolved alerts without waiting for the next
    /// garbage collection.
    mutating func reviewAlertLimit() {
        for line in alertLimit.review(at: now.steady) { log(line) }
        if alertLimit.isReached { _ = collectSlice() }
    }

    /// At the limit, frees capacity before a new alert is rejected: removes resolved alerts, and resolves
    /// early some whose `endsAt` has passed.
    mutating func makeRoomForAlert() {
        if alertLimit.isReached, now.steady >= alertLimit.nextSearch {
            // Finish the search in progress first, then start anew: alerts that it has passed may have
            // resolved since.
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
        for (endsAt, slot) in found.sorted(by: <).prefix(alertLimit.evictionBatchSize) {
            resolve(slot, backdatedTo: endsAt)
            alertLimit.setLeaving(true, slot)
        }
        if found.count <= alertLimit.evictionBatchSize || alertLimit.isFull {
            alertLimit.nextSearchForUnconfirmed = now.steady + options.limits.overload.searchPause
        }
    }
}

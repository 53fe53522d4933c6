package import AMText

/// Finds out which alerts have changed by comparing each view with the one before it.
///
/// The engine records nothing for this, so it costs nothing while nobody asks. A comparison also finds the
/// changes that no input causes: an alert that times out, a silence that ends, a time interval that begins.
package struct AlertRevisions: Sendable {
    /// The difference between a revision and the current one.
    package struct Changes: Sendable {
        /// The alerts that are new or have changed, as slots of the last view.
        package var slots: [AlertSlot]
        /// Sorted; none of them is in `slots`.
        package var removed: [Fingerprint]
    }

    private struct Entry {
        var fingerprint: Fingerprint
        var digest: ContentDigest
        /// When the alert last changed.
        var revision: UInt64
    }

    /// Increases with each view that differs from the one before it; 0 before the first.
    package private(set) var revision: UInt64 = 0
    /// The earliest revision since which all changes are known.
    private var oldest: UInt64 = 0
    private var generation: Int?
    /// By slot. Nil if the slot has no firing alert.
    private var entries = IndexedArray<AlertSlot, Entry?>()
    /// The alerts that were removed and the revision that removed each, oldest first.
    private var removals: [(fingerprint: Fingerprint, revision: UInt64)] = []
    private let keptRemovals: Int

    /// At least `keptRemovals` removed alerts are remembered, and at most twice as many.
    package init(keptRemovals: Int = 32_768) { self.keptRemovals = keptRemovals }

    /// Makes the firing alerts of a view the current revision.
    package mutating func update(to view: AlertmanagerView, at now: Timestamp) {
        let next = revision + 1
        if generation != view.generation {
            // After a reload the routes and receivers of all alerts may have changed, so earlier revisions
            // are no longer valid.
            (generation, revision, oldest) = (view.generation, next, next)
        }
        entries.grow(to: view.alerts.count, with: nil)
        var statuses = StatusReader(view, at: now)
        var muting = MutingReader(view, at: now)
        var firing = AlertSelector(AlertQuery(), view, at: now)
        for slot in entries.indices {
            var current: Entry?
            if slot < view.alerts.endIndex, firing.accepts(slot), let alert = view.shown(slot) {
                var digest = ContentDigest()
                digest.add(alert, alert.mayBeSuppressed ? statuses.status(of: slot) : AlertStatus())
                digest.add(muting.intervals(routeSet: alert.routeSet))
                digest.add(view.unconfirmedUntil(alert.times, at: now) ?? .zero)
                current = Entry(fingerprint: alert.fingerprint, digest: digest, revision: next)
            }
            let previous = entries[slot]
            guard previous?.digest != current?.digest else { continue }
            if let previous, previous.fingerprint != current?.fingerprint {
                removals.append((previous.fingerprint, next))
            }
            entries[slot] = current
            revision = next
        }
        if removals.count > 2 * keptRemovals {
            oldest = max(oldest, removals[removals.count - keptRemovals - 1].revision)
            removals = removals.suffix(keptRemovals)
        }
    }

    /// What has changed after a revision, or nil if the revision is unknown or too old.
    package func changes(since known: UInt64) -> Changes? {
        guard oldest...revision ~= known else { return nil }
        var gone = Set(removals.reversed().prefix { $0.revision > known }.map(\.fingerprint))
        var slots: [AlertSlot] = []
        for slot in entries.indices {
            guard let entry = entries[slot], entry.revision > known else { continue }
            slots.append(slot)
            gone.remove(entry.fingerprint)
        }
        return Changes(slots: slots, removed: gone.sorted())
    }
}

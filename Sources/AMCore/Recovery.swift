package import AMText

/// Builds the engine from a journal record by record, so that the state is never in memory twice.
package struct Recovery: Sendable {
    private var engine: Alertmanager
    private let routePositions: [ByteKey: Int]
    /// Buffered until all have been read, because they must be restored in the order of `updatedAt`.
    private var silences: [Silence] = []
    private var safeStart: SafeStart?
    /// The alerts of inbound webhooks that are restored even if `safeStart` drops other alerts to break a
    /// crash loop.
    private var keptInboundAlerts: [Change] = []
    private var unrepeatedAlerts: UnrepeatedAlerts
    /// Whether alerts were left out or moved to other slots, so that the journal must be rewritten.
    private var needsWholeState = false

    /// Up to this many unused slots in the alert table are tolerated without moving alerts and rewriting the
    /// journal.
    private static let toleratedFreeSlots = 4096

    /// - Parameter shortStarts: How many consecutive runs before this one ended soon after startup.
    package init(
        options: EngineOptions, settings: Settings, randomSource: SeededRandom, now: Now, shortStarts: Int = 0
    ) {
        safeStart = SafeStart(after: shortStarts, options)
        unrepeatedAlerts = UnrepeatedAlerts(options.limits.overload)
        engine = Alertmanager(blank: options, settings: settings, randomSource: randomSource, now: now)
        routePositions = engine.routes.positions
    }

    /// Restores one record of the journal.
    /// Records must come in this order: first `alive`, `gaps` and `stateFiles`, then silences, log entries,
    /// groups by number, and alerts by slot.
    package mutating func restore(_ change: Change) {
        if !change.isSilence { restoreSilences() }
        if safeStart?.holdsBack(change) == true {
            guard case .alert(let slot, let row) = change else { return }
            if engine.admitToInboundReserve(row.body, row.times) {
                keptInboundAlerts.append(change)
            } else if !row.times.isFromRuleEvaluator,
                engine.tables.gapTracker.life(of: row.times, at: engine.now.wall) != .resolved
            {
                unrepeatedAlerts.add(row, slot: slot)
            }
            return
        }
        switch change {
        case .alive(let moment): engine.tables.gapTracker.restore(aliveAt: moment)
        case .gaps(let gaps): engine.tables.gapTracker.restore(gaps)
        case .stateFiles(let files): engine.stateFiles = files
        case .silence(let silence): silences.append(silence)
        case .logEntry(let entry): _ = engine.tables.notificationLog.put(entry)
        case .group(let row): engine.restore(row, routePositions)
        case .alert(let slot, let row): restore(row, slot: slot)
        case .details, .refresh, .membership, .dropAlert, .dropGroup, .dropSilence, .dropLogEntry, .startOver:
            preconditionFailure("a journal returns whole rows only")
        }
    }

    /// Returns the engine after everything was restored.
    package mutating func finish() -> Alertmanager {
        restoreSilences()
        if let safe = safeStart.take() { end(safe) }
        engine.endRestoring()
        if needsWholeState { engine.writeWholeState() }
        return engine
    }

    /// Restores an alert if the limit on all alerts allows it. An alert that has a high slot from a past
    /// alert storm is moved to a low one, because the tables use memory up to the highest slot.
    private mutating func restore(_ row: AlertRow, slot stored: AlertSlot) {
        guard
            engine.alertLimit.admits(row.body, at: engine.now.steady)
                || engine.admitToInboundReserve(row.body, row.times)
        else { return needsWholeState = true }
        let isSparse = stored.ordinal >= 2 * engine.tables.alerts.count + Self.toleratedFreeSlots
        if isSparse { needsWholeState = true }
        let slot = needsWholeState ? engine.tables.alerts.slots.endIndex : stored
        engine.restore(row, slot: slot)
    }

    private mutating func end(_ safe: SafeStart) {
        if let rows = safe.rows {
            for row in rows { restore(row) }
            return
        }
        engine.alertLimit.beginSafeStart(limit: safe.limit, at: engine.now.steady)
        needsWholeState = true
        engine.tables.gapTracker = GapTracker(at: engine.now, engine.settings, engine.options)
        for row in unrepeatedAlerts.changes + keptInboundAlerts { restore(row) }
        engine.log(safe.line(keeping: engine.tables.alerts.count))
    }

    private mutating func restoreSilences() {
        guard !silences.isEmpty else { return }
        engine.restore(silences: silences)
        silences = []
    }
}

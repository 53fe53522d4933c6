package import AMText

/// Builds the engine from a journal record by record, so that the state is never in memory twice.
package struct Recovery: Sendable {
    private var engine: Alertmanager
    private let routePositions: [ByteKey: Int]
    /// They wait for the last one, because they are restored in the order of their changes.
    private var silences: [Silence] = []

    package init(options: EngineOptions, settings: Settings, randomSource: SeededRandom, now: Now) {
        engine = Alertmanager(blank: options, settings: settings, randomSource: randomSource, now: now)
        routePositions = engine.routes.positions
    }

    /// Restores one record of the journal.
    /// Shape: the node's own records, silences, log entries, groups by number, and alerts by slot.
    package mutating func take(_ change: Change) {
        if !change.isSilence { restoreSilences() }
        switch change {
        case .alive(let moment): engine.restore(aliveAt: moment)
        case .stateFiles(let files): engine.stateFiles = files
        case .silence(let silence): silences.append(silence)
        case .logEntry(let entry): _ = engine.tables.notificationLog.put(entry)
        case .group(let row): engine.restore(row, routePositions)
        case .alert(let slot, let row): engine.restore(row, slot: slot)
        case .details, .refresh, .membership, .dropAlert, .dropGroup, .dropSilence, .dropLogEntry, .startOver:
            preconditionFailure("a journal returns whole rows only")
        }
    }

    /// Returns the engine after everything was restored.
    package mutating func finish() -> Alertmanager {
        restoreSilences()
        engine.endRestoring()
        return engine
    }

    private mutating func restoreSilences() {
        guard !silences.isEmpty else { return }
        engine.restore(silences: silences)
        silences = []
    }
}

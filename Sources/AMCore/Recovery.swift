package import AMText

/// Builds the engine from a journal piece by piece, so that the alerts, which are many, are never in memory
/// twice.
package struct Recovery {
    /// Everything except alerts and log entries, until the first alert comes.
    private var contents = JournalContents()
    private var engine: Alertmanager
    /// The index of each group by its number; nil until the first alert comes.
    private var indexes: [UInt64: UInt32]?

    package init(options: EngineOptions, settings: Settings, randomSource: SeededRandom, now: Now) {
        engine = Alertmanager(blank: options, settings: settings, randomSource: randomSource, now: now)
    }

    /// Restores one record of the journal.
    /// Shape: alerts come after everything else, with ascending slots.
    package mutating func take(_ change: Change) {
        guard case .alert(let slot, let row) = change else {
            precondition(indexes == nil, "a journal returns alerts last")
            if case .logEntry(let entry) = change {
                _ = engine.notificationLog.put(entry)
            } else {
                contents.apply(change)
            }
            return
        }
        engine.restore(row, slot: slot, begin(), aliveAt: contents.aliveAt)
    }

    /// Returns the engine after everything was restored.
    package mutating func finish() -> Alertmanager {
        _ = begin()
        engine.endRestoring()
        return engine
    }

    private mutating func begin() -> [UInt64: UInt32] {
        if let indexes { return indexes }
        let fresh = engine.restoreAllButAlerts(contents)
        indexes = fresh
        let aliveAt = contents.aliveAt
        contents = JournalContents()
        contents.aliveAt = aliveAt
        return fresh
    }
}

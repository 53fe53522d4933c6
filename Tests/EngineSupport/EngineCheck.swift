package import AMCore
import Testing

/// Fails the current test if a turn breaks an invariant of the engine, or leaves a change unwritten. A harness
/// keeps one for each engine.
///
/// A check visits all tables, so it is only done while they are small.
package struct EngineCheck: Sendable {
    /// What the first failed check found. Later turns are not checked, because they would repeat it.
    package private(set) var faults: [String] = []
    private let checksQuietTurns: Bool
    private var comparison = DiskComparison()

    private static let maxRows = 50
    /// Of the quiet turns, which only gossip or find nothing due, one in this many is checked. They are most of
    /// all turns, and a check takes about as long as one of them. It is prime, so that it does not fall in step
    /// with the timers.
    private static let quietTurnsPerCheck: UInt64 = 17
    /// Long scenes mostly repeat their turns. So after this many turns of a process, the disk is compared in only
    /// one turn of three, which still finds a row that stays unwritten.
    private static let turnsWithEachComparison: UInt64 = 30

    /// - Parameter checksQuietTurns: Whether the invariants are checked after every turn while there are few
    ///   alerts. That suits scenes about the membership, which changes in quiet turns.
    package init(checksQuietTurns: Bool = false) { self.checksQuietTurns = checksQuietTurns }

    /// Call after each turn.
    /// - Parameter disk: The journal, with the changes of this turn.
    package mutating func verify(_ engine: Alertmanager, _ disk: JournalContents, after turn: Turn) {
        guard faults.isEmpty else { return }
        comparison.observe(turn, disk)
        let isDue: Bool = !turn.isQuiet || turn.number.isMultiple(of: Self.quietTurnsPerCheck)
        guard isDue || checksQuietTurns else { return }
        let isSmall: Bool = engine.rowCount < Self.maxRows
        if isSmall || checksQuietTurns && engine.tableSizes.alerts < 20 { faults = engine.brokenInvariants() }
        let comparesDisk: Bool = turn.number <= Self.turnsWithEachComparison || turn.number.isMultiple(of: 3)
        if isSmall, isDue, comparesDisk, engine.journalFailure == nil {
            faults += comparison.differences(disk, engine)
        }
        for fault in faults { Issue.record("after turn \(turn.number): \(fault)") }
    }
}

extension Turn {
    fileprivate var isQuiet: Bool {
        guard changes.isEmpty else { return false }
        for effect in effects {
            guard case .gossip = effect else { return false }
        }
        return true
    }
}

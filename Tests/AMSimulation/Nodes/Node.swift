import AMCore
import AMText

/// A process: the engine, and its changes that are on their way to the disk.
/// It is a class, because each read of a machine would otherwise copy the engine.
final class Node {
    var value: Alertmanager
    /// The number of the process. Events for an earlier process are ignored.
    var life: Int
    /// Changes that are not on disk yet, by turn.
    private var writing: [(turn: UInt64, changes: [Change])] = []
    private var durableUpTo: UInt64 = 0
    /// An injected bug: the node does not store the silences and log entries that it gets from its peers.
    var forgetsMerges = false

    init(value: Alertmanager, life: Int) {
        self.value = value
        self.life = life
    }

    /// Reads the engine in place. A computed property of `value` would be called on a copy.
    func read<Result>(_ body: (inout Alertmanager) -> Result) -> Result { body(&value) }

    func turn(_ inputs: [Input], at now: Now) -> Turn {
        let turn = value.turn(inputs, at: now, durableUpTo: durableUpTo)
        if value.journalFailure != nil { writing = [] }
        var changes = turn.changes
        if forgetsMerges, inputs.contains(where: \.isFromOthers) { changes.removeAll(where: \.isShared) }
        if !turn.changes.isEmpty { writing.append((turn.number, changes)) }
        return turn
    }

    /// Writes all changes up to those of a turn. The next turn releases the effects that wait for them.
    func commit(upTo turn: UInt64, _ disk: inout SimDisk) throws(JournalFailure) {
        while let first = writing.first, first.turn <= turn {
            try disk.commit(first.changes)
            durableUpTo = first.turn
            writing.removeFirst()
        }
    }
}

extension Input {
    /// Whether it can contain changes from other nodes.
    fileprivate var isFromOthers: Bool {
        switch self {
        case .gossip, .mesh: true
        default: false
        }
    }
}

extension Change {
    /// Whether it is replicated to all nodes.
    fileprivate var isShared: Bool {
        switch self {
        case .silence, .logEntry: true
        default: false
        }
    }
}

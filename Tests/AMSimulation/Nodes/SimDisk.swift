package import AMCore

/// A disk that keeps exactly what was committed.
package struct SimDisk: Sendable {
    /// The result of all committed changes.
    package private(set) var contents = JournalContents()
    /// Whether writes fail.
    package var isBroken = false
    /// The file with the ID of the node's installation.
    var installation: UInt64?
    /// An injected bug: new alerts and silences are not written, although the commit succeeds.
    var forgetsRows = false
    /// The number of written transactions.
    package private(set) var commits = 0

    package init() {}

    package mutating func load() throws(JournalFailure) -> JournalContents { contents }

    package mutating func commit(_ changes: [Change]) throws(JournalFailure) {
        if isBroken { throw JournalFailure(text: "no space left on device") }
        for change in changes {
            if forgetsRows {
                switch change {
                case .alert, .silence: continue
                default: break
                }
            }
            if case .details(let slot, let patch, _) = change, !forgetsRows {
                let patched = contents.alerts[slot].flatMap { patch.applied(to: $0.body) }
                precondition(patched != nil, "the disk has the details from which a patch was made")
            }
            contents.apply(change)
        }
        commits += 1
    }
}

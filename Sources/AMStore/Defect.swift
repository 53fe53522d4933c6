import AMCore

/// The reason why the journal file accepts no more commits and must be replaced.
struct Defect {
    enum Kind {
        /// A write or an fsync failed, and all of the file's content is in memory. The file is deleted.
        case outdated
        /// The file was damaged or changed by another process after it was loaded into memory. It is set
        /// aside, which means that it is renamed to `NAME.damaged-TIME` and kept for inspection.
        case changed
        /// The file was damaged at startup. It is set aside.
        case damaged
        /// The file could not be read at startup. It is set aside.
        case unread
    }

    var kind: Kind
    /// The reason, for the log line about a file that is set aside.
    var reason: String
    /// What commits fail with.
    var failure: JournalFailure

    init(_ kind: Kind, _ reason: String, path: String) {
        self.kind = kind
        self.reason = reason
        failure = JournalFailure(text: "\(path): \(reason)", needsWholeState: true)
    }

    init(outdatedBy failure: JournalFailure) {
        kind = .outdated
        reason = failure.text
        self.failure = JournalFailure(text: failure.text)
    }
}

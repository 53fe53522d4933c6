import AMCore

/// Why the journal's file takes no more commits and must be replaced.
struct Defect {
    enum Kind {
        /// A write or a synchronization failed, and memory holds all that the file holds. It is deleted.
        case outdated
        /// It was damaged or changed by others while memory held all of it. It is set aside.
        case changed
        /// It was damaged at the start. It is set aside.
        case damaged
        /// It could not be read at the start. It is set aside.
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

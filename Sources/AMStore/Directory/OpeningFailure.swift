import AMCore

/// Why a journal could not be opened.
enum OpeningFailure: Error {
    /// The file does not hold a journal.
    case damaged(String)
    /// This server must not use the journal: another server has it open, a newer version wrote it, or the
    /// path cannot be a directory. Nothing is changed.
    case refused(JournalFailure)
    /// The journal cannot be used now, for a reason other than the file's content.
    case failed(JournalFailure)
    /// A read failed, so the file may be intact.
    case unreadable(SQLiteFailure)

    /// Converts this error to the journal's public error type.
    func asJournalFailure(_ directory: StorageDirectory) -> JournalFailure {
        switch self {
        case .damaged(let text): JournalFailure(text: "\(directory.path)/\(SQLiteJournal.fileName): \(text)")
        case .refused(let failure), .failed(let failure): failure
        case .unreadable(let failure): failure.withRemedy("\(directory.path)/\(SQLiteJournal.fileName)")
        }
    }
}

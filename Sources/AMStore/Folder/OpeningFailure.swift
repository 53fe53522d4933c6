import AMCore

/// Why a journal could not be opened.
enum OpeningFailure: Error {
    /// The file does not hold a journal.
    case damaged(String)
    /// This server must not use it: a running server has it open, a newer version wrote it, or the path
    /// cannot be a folder. Nothing is changed.
    case refused(JournalFailure)
    /// It cannot be used now, for a reason that is not in the file.
    case failed(JournalFailure)
    /// A read failed, so the file may be intact.
    case unreadable(SQLiteFailure)

    /// The failure as callers of the journal get it.
    func asJournalFailure(_ folder: StorageFolder) -> JournalFailure {
        switch self {
        case .damaged(let text): JournalFailure(text: "\(folder.path)/\(SQLiteJournal.fileName): \(text)")
        case .refused(let failure), .failed(let failure): failure
        case .unreadable(let failure): failure.withRemedy("\(folder.path)/\(SQLiteJournal.fileName)")
        }
    }
}

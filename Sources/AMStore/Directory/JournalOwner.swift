import Glibc

/// The owner of a journal, which is the user that the server runs as.
package struct JournalOwner {
    /// The files that opening a journal can create: the lock file, which a backup lacks, and the journal
    /// itself, if a damaged one is replaced.
    package static let namesCreatedByOpening: [String] = [StorageDirectory.lockName, SQLiteJournal.fileName]

    private let user: uid_t
    private let group: gid_t

    init(_ journal: stat) {
        (user, group) = (journal.st_uid, journal.st_gid)
    }

    /// - Throws: If the status of the journal's file cannot be read.
    package init(journalPath: String) throws(FileFailure) {
        guard let status: stat = FileStatus.of(journalPath) else { throw FileFailure("stat", journalPath) }
        self.init(status)
    }

    /// Gives files that this process wrote as root to the journal's owner, so that the server can read them.
    /// Skips paths that are missing or not root's, and does nothing unless this process is root.
    /// - Returns: The first failure, or nil if there was none.
    package func adopt(_ paths: [String]) -> FileFailure? {
        guard geteuid() == 0, user != 0 else { return nil }
        for path in paths where FileStatus.of(path, followsLink: false)?.st_uid == 0 {
            guard lchown(path, user, group) == 0 else { return FileFailure("chown", path) }
        }
        return nil
    }
}

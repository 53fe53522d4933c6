import CFileStatus
import Glibc

/// The inode, size and modification time of a file. Comparing two marks shows whether the file was replaced
/// or changed.
struct FileMark: Equatable {
    private var device: UInt
    private var inode: UInt
    /// The file size in bytes.
    private(set) var size: Int
    private var seconds: Int
    private var nanoseconds: Int

    private init(_ status: stat) {
        device = UInt(status.st_dev)
        inode = UInt(status.st_ino)
        size = Int(status.st_size)
        seconds = status.st_mtim.tv_sec
        nanoseconds = status.st_mtim.tv_nsec
    }

    /// Returns nil if the file does not exist or `stat` fails. `FileStatus.isMissing` distinguishes the two.
    init?(_ path: String) {
        guard let status = FileStatus.of(path) else { return nil }
        self.init(status)
    }

    /// Returns a mark without querying the modification time, if the system allows that. After such a query,
    /// Linux 6.13 and later store a more precise timestamp at the file's next write. That makes a small
    /// commit 50% more expensive.
    static func withoutTime(_ path: String) -> FileMark? {
        var found = am_file_status()
        guard am_status_without_times(path, &found) else { return FileMark(path) }
        var mark = FileMark(stat())
        (mark.device, mark.inode, mark.size) = (UInt(found.device), UInt(found.inode), Int(found.size))
        return mark
    }

    init?(descriptor: CInt) {
        var status = stat()
        guard fstat(descriptor, &status) == 0 else { return nil }
        self.init(status)
    }

    /// Whether both are the same file, even if it was written to in between.
    func isSameFile(as other: FileMark) -> Bool { device == other.device && inode == other.inode }
}

/// Detects when another process moves or changes the open database file, its write-ahead log or the log's
/// index. Data written after such a change would be lost. (Measured: less than 1 µs per file.)
struct FilesInUse {
    private struct File {
        let name: String
        let path: String
        /// The result of the last successful `stat`, or nil if there has been none.
        var mark: FileMark?
        /// Whether the last `stat` failed, so that the mark may be stale.
        var isUnknown: Bool
    }

    /// The database file, its write-ahead log, and the log's index (`-shm`) if there is one, in this order.
    private var all: [File] = []
    /// Whether a background checkpoint is running or has run since the last commit. If so, the size of the
    /// file may change.
    var isCopied = false
    /// The checksum of the write-ahead log after the last commit, or nil if unknown. SQLite reuses the log
    /// file without changing its size, so only the checksum reveals that it was overwritten with an older
    /// copy.
    var logChecksum: UInt64?
    /// The checksum of the file's first pages after the last checkpoint, or nil if unknown. It reveals that
    /// the file was overwritten with an older copy of the same size. The modification time is not enough:
    /// `touch` and network file systems change it too.
    private var firstPages: (checksum: UInt64, mark: FileMark?)?

    init() {}

    /// The current files of a database.
    init(_ directory: StorageDirectory, _ name: String, hasIndex: Bool) {
        all = ([name, name + "-wal"] + (hasIndex ? [name + "-shm"] : [])).map { name in
            let path = directory.path + "/" + name
            let mark = FileMark(path)
            return File(name: name, path: path, mark: mark, isUnknown: mark == nil && !FileStatus.isMissing)
        }
    }

    /// The size of all files when they were last seen.
    var bytes: Int { all.reduce(0) { $0 + ($1.mark?.size ?? 0) } }

    /// The size of the log at the last call of `change`, or nil if unknown.
    var logBytes: Int? { all.count > 1 && !all[1].isUnknown ? all[1].mark?.size : nil }

    /// The name of a file that was replaced or removed, if any.
    var movedName: String? {
        all.first { file in
            guard let now = FileMark(file.path) else { return FileStatus.isMissing }
            return file.mark?.isSameFile(as: now) == false
        }?.name
    }

    static func moved(_ name: String) -> String { "\(name) was moved or removed while in use" }

    /// Records the file's first pages. Call this after a checkpoint.
    mutating func recordFirstPages(of database: Database) {
        firstPages = database.firstPagesChecksum.map { ($0, all.first?.mark) }
    }

    /// Describes the change that another process made since the last call, or returns nil if none is
    /// detected. An overwritten file is recognized by its size or its first pages. After a commit, new sizes
    /// are expected.
    mutating func change(to database: Database, isAfterCommit: Bool) -> String? {
        for index in all.indices {
            let (file, isMain) = (all[index], index == 0)
            guard let now = isMain ? FileMark(file.path) : .withoutTime(file.path) else {
                if FileStatus.isMissing { return Self.moved(file.name) }
                // The open files may still work if the directory is no longer accessible or its file server
                // is briefly down. If they do not work, the commit fails.
                all[index].isUnknown = true
                continue
            }
            guard file.mark?.isSameFile(as: now) ?? file.isUnknown else { return Self.moved(file.name) }
            if !isAfterCommit, !file.isUnknown, let known = file.mark,
                isMain ? !isCopied && now.size != known.size : now.size < known.size
            {
                return "\(file.name) was modified by another process while in use"
            }
            (all[index].mark, all[index].isUnknown) = (now, false)
        }
        guard !isCopied, let file = all.first, file.mark != firstPages?.mark else { return nil }
        if let known = firstPages?.checksum, let found = database.firstPagesChecksum, found != known {
            return "\(file.name) was modified by another process while in use"
        }
        recordFirstPages(of: database)
        return nil
    }
}

/// The marks of a journal's files while the journal is closed. An empty file counts as none.
struct JournalFiles: Equatable {
    private let marks: [FileMark?]

    init(_ directory: StorageDirectory) {
        marks = [SQLiteJournal.fileName, SQLiteJournal.fileName + "-wal", SQLiteJournal.newName].map {
            FileMark(directory.path + "/" + $0).flatMap { $0.size == 0 ? nil : $0 }
        }
    }
}

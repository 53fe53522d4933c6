import CFileStatus
import Glibc

/// Identifies a file and its content, as far as `stat` shows them.
struct FileMark: Equatable {
    private var device: UInt
    private var inode: UInt
    /// Unit: bytes.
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

    /// The file at a path; nil: there is none, or it may not be accessed.
    init?(_ path: String) {
        var status = stat()
        guard stat(path, &status) == 0 else { return nil }
        self.init(status)
    }

    /// A mark that need not show when the file was written. After a question for that time, Linux 6.13 and
    /// later store the exact time of the next write, which makes a small commit half as expensive again.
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

/// The open database file with its log and the log's index, to detect changes by others. What is written
/// after such a change cannot be found again. (Measured: below 1 µs a file.)
struct FilesInUse {
    /// The marks of the files; nil: the file was gone when it had just been opened.
    private var all: [(name: String, path: String, mark: FileMark?)] = []
    /// Whether the log is being copied into the file beside the commits, or was since the last one. Then the
    /// size of the file may differ.
    var isCopied = false
    /// The checksum of the log after the last commit; nil: not known. A log that has started again keeps its
    /// size, so only this shows an older copy that was put over it.
    var logChecksum: UInt64?
    /// The first pages of the file after the last checkpoint; nil: not known. They show an older copy of the
    /// same size. The time of the file does not suffice: `touch` and network file systems change it too.
    private var firstPages: (checksum: UInt64, mark: FileMark?)?

    init() {}

    /// The current files of a database.
    init(_ folder: StorageFolder, _ name: String) {
        all = [name, name + "-wal", name + "-shm"].map { name in
            let path = folder.path + "/" + name
            return (name, path, FileMark(path))
        }
    }

    /// Call when the log was copied into the file.
    mutating func noteContent(of database: Database) {
        firstPages = database.firstPagesChecksum.map { ($0, all.first?.mark) }
    }

    /// The change that another process made since the last call; nil: none that can be seen. A copy over a
    /// file shows in its size or its first pages. After a commit the sizes are those that the commit made.
    mutating func change(to database: Database, isAfterCommit: Bool) -> String? {
        for index in all.indices {
            let (name, path, known) = all[index]
            let isFile = index == 0
            let now = isFile ? FileMark(path) : .withoutTime(path)
            // A process that may no longer access the folder can still write the open files.
            if now == nil, errno == EACCES { continue }
            guard let now, let known, now.isSameFile(as: known) else {
                return "\(name) was moved or removed while in use"
            }
            let isUnexpected = isFile ? !isCopied && now.size != known.size : now.size < known.size
            if !isAfterCommit, isUnexpected { return "\(name) was written by somebody else while in use" }
            all[index].mark = now
        }
        guard !isCopied, let file = all.first, file.mark != firstPages?.mark else { return nil }
        if let known = firstPages?.checksum, let found = database.firstPagesChecksum, found != known {
            return "\(file.name) was written by somebody else while in use"
        }
        noteContent(of: database)
        return nil
    }
}

/// The marks of a journal's files while the journal is closed. An empty file counts as none.
struct JournalFiles: Equatable {
    private let marks: [FileMark?]

    init(_ folder: StorageFolder) {
        marks = [SQLiteJournal.fileName, SQLiteJournal.fileName + "-wal", SQLiteJournal.newName].map {
            FileMark(folder.path + "/" + $0).flatMap { $0.size == 0 ? nil : $0 }
        }
    }
}

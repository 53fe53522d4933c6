import AMCore
import AMSystem
import AMText
import Glibc

/// A backup of a storage directory, whose server may be running. The copy is created and verified in a
/// temporary directory, and only then renamed to the target or written as an archive.
package struct Backup {
    package struct Report: Equatable {
        package var alerts = 0
        package var silences = 0
        package var hasHistory = false
        /// The size of all files.
        package var bytes = 0
        package var warnings: [String] = []
    }

    /// The files of a backup, in the order in which they are archived. The journal comes last. So a truncated
    /// archive has no complete journal, and cannot be mistaken for a good backup.
    private static let names = [
        HistoryFile.name + "-wal", HistoryFile.name, SnapshotFiles.entriesName, SnapshotFiles.silencesName,
        SQLiteJournal.fileName + "-wal", SQLiteJournal.fileName,
    ]
    private static let temporaryPrefix = BackupHold.name + "-"

    private let source: StorageDirectory
    /// The `stat` of the journal file. The copies get the same owner.
    private let journal: stat
    /// Called with the path of a file after each piece of it was copied.
    var progress: (String) -> Void = { _ in }

    /// - Throws: If the directory has no journal that this process can read.
    package init(of storagePath: String) throws(FileFailure) {
        source = StorageDirectory(storagePath)
        let path = source.path + "/" + SQLiteJournal.fileName
        var file = try BackupFile.existing(path)
        if file == nil { file = try BackupFile.existing(source.path + "/" + SQLiteJournal.newName) }
        guard let file else { throw FileFailure("open", path, reason: ENOENT) }
        journal = file.status
    }

    /// Writes a new directory on which a server can start.
    package func write(toDirectory given: String) throws(FileFailure) -> Report {
        let target = StorageDirectory(given).path
        let parent = target.lastIndex(of: "/").map { String(target[...$0]) } ?? "."
        try validateTarget(target, in: parent)
        let copy = try Self.makeDirectory(target + ".incomplete-")
        defer { Self.remove(copy) }
        var report = try make(in: copy)
        let paths: [String] = Self.names.filter(copy.has).map { copy.path + "/" + $0 } + [copy.path]
        if let failure = JournalOwner(journal).adopt(paths) { report.warnings.append(failure.text) }
        do throws(JournalFailure) { try Self.rename(copy, to: target, in: StorageDirectory(parent)) } catch {
            throw FileFailure(error.text)
        }
        return report
    }

    /// Renames a complete copy to the target, and fsyncs the rename.
    private static func rename(
        _ copy: StorageDirectory, to target: String, in parent: StorageDirectory
    ) throws(JournalFailure) {
        func name(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }
        try copy.synchronize()
        // The rename fails if a file or a non-empty directory was created at the target in the meantime.
        try parent.rename(name(copy.path), to: name(target))
        do throws(JournalFailure) { try parent.synchronize() } catch {
            remove(StorageDirectory(target))
            throw error
        }
    }

    /// Writes the backup as a compressed tar archive.
    /// - Parameter parents: Candidate directories for the temporary copy. The first writable one with enough
    ///   space is used.
    package func write(toArchive descriptor: CInt, using parents: [String]) throws(FileFailure) -> Report {
        var files: [(name: String, file: BackupFile)] = []
        let report: Report
        do {
            let copy = try temporaryDirectory(in: parents)
            // Open files stay readable after removal, and nothing is left behind if the process dies while
            // sending.
            defer { Self.remove(copy) }
            report = try make(in: copy)
            for name in Self.names {
                if let file = try BackupFile.existing(copy.path + "/" + name) { files.append((name, file)) }
            }
        }
        var archive = BackupArchive(on: descriptor)
        for (name, file) in files { try archive.add(file, named: name, like: journal) }
        try archive.finish()
        return report
    }

    private func make(in copy: StorageDirectory) throws(FileFailure) -> Report {
        try StorageCopy(from: source, to: copy, progress: progress).run()
        var report = try BackupCheck(source: source, copy: copy).run()
        report.hasHistory = copy.has(HistoryFile.name)
        // Add the missing files as empty ones, so that a restore overwrites those of another state. An old log
        // would be replayed over the database, and old snapshot files would be merged.
        for name in Self.names
        where !copy.has(name) && (report.hasHistory || !name.hasPrefix(HistoryFile.name)) {
            try BackupFile.new(copy.path + "/" + name).synchronize()
        }
        report.bytes = Self.names.reduce(0) { $0 + (copy.size(of: $1) ?? 0) }
        return report
    }

    // MARK: The target

    private func validateTarget(_ target: String, in parent: String) throws(FileFailure) {
        guard let resolved = realpath(parent, nil) else { throw FileFailure("open", parent) }
        defer { free(resolved) }
        let parts = String(cString: resolved).split(separator: "/")
        let above = (0...parts.count).map { "/" + parts.prefix($0).joined(separator: "/") }
        if let storage = FileMark(source.path),
            (above + [target]).contains(where: { FileMark($0)?.isSameFile(as: storage) == true })
        {
            throw FileFailure(
                "\(target) is in the data directory \(source.path); choose a directory outside it")
        }
        var status = stat()
        if lstat(target, &status) == 0 {
            throw FileFailure(
                "\(target) already exists; a backup never overwrites files, so choose a new directory")
        }
    }

    // MARK: The directory of the copy

    private func temporaryDirectory(in parents: [String]) throws(FileFailure) -> StorageDirectory {
        let size = Self.names.reduce(0) { $0 + (source.size(of: $1) ?? 0) }
        // Require twice the size, to leave space for the write-ahead logs and for a server on the same
        // volume.
        let needed = 2 * size + 8 << 20
        var causes: [String] = []
        for parent in parents {
            Self.removeAbandoned(in: parent)
            if let room = FileCalls.freeBytes(at: parent), room < needed {
                causes.append("\(parent) has \(room >> 20) MiB free, and \(needed >> 20) MiB are needed")
                continue
            }
            do throws(FileFailure) {
                return try Self.makeDirectory(parent + "/" + Self.temporaryPrefix)
            } catch {
                causes.append(error.text)
            }
        }
        throw FileFailure("no usable directory for the temporary copy: " + causes.joined(separator: "; "))
    }

    /// Removes this user's temporary copies that are more than an hour old. Killed backups leave them behind.
    private static func removeAbandoned(in parent: String) {
        for name in SystemFile.names(in: parent) where name.hasPrefix(temporaryPrefix) {
            var status = stat()
            guard lstat(parent + "/" + name, &status) == 0, status.st_mode & S_IFMT == S_IFDIR,
                status.st_uid == geteuid(), Int64(status.st_mtim.tv_sec) < SystemClock.wall().seconds - 3600
            else { continue }
            remove(StorageDirectory(parent + "/" + name))
        }
    }

    /// A new directory that only this user can enter.
    private static func makeDirectory(_ prefix: String) throws(FileFailure) -> StorageDirectory {
        var template = Array((prefix + "XXXXXX").utf8CString)
        guard mkdtemp(&template) != nil else { throw FileFailure("mkdir", prefix + "*") }
        return StorageDirectory(
            String(decoding: template.dropLast().map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self))
    }

    private static func remove(_ copy: StorageDirectory) {
        copy.remove(SystemFile.names(in: copy.path))
        rmdir(copy.path)
    }
}

import AMBytes
package import AMCore
import AMSystem
package import AMText
import Glibc

/// The two state files of Alertmanager, `nflog` and `silences`, in the storage directory or in any other.
/// They are read when this server replaces Alertmanager, and written so that Alertmanager can replace this
/// server. Each file is a sequence of records, each prefixed with its length as a varint, without header,
/// checksum or order.
/// Source: silence/silence.go and nflog/nflog.go, loadSnapshot and Snapshot.
package struct SnapshotFiles: Sendable {
    package static let silencesName = SnapshotFileStamps.silencesName
    package static let entriesName = SnapshotFileStamps.entriesName

    /// The result of reading the files that are new: those that this server has neither written nor read
    /// before.
    package struct Found: Sendable {
        package var state = PeerState()
        /// The current stamps (size, modification time and digest) of both files.
        package var files: SnapshotFileStamps
        /// The names of the new files. In the order in which they were read.
        package var names: [String] = []
        /// The damage in the new files.
        package var damages: [Damage] = []
        /// The files whose read failed with a system error. They may be intact, and are left in place.
        package var unread: [Failure] = []
    }

    /// A file whose content is wrong.
    package struct Damage: Sendable, Equatable {
        /// `silences` or `nflog`.
        package var name: String
        /// The error, with Alertmanager's message if it has one.
        package var text: String
        /// The number of records that could be read.
        package var kept = 0
        /// The number of damaged regions. One region may contain several records.
        package var lost = 0
        /// The name under which the file was set aside, or nil if it was not moved.
        package var aside: String?
    }

    /// The error of reading or writing a file.
    package struct Failure: Error, Sendable, Equatable {
        /// `silences` or `nflog`.
        package var name: String
        /// The error, with Alertmanager's message.
        package var text: String
        /// Whether fsync failed, so that the file should be written again.
        package var isOfSync = false
        /// The stamp of the new file if it was renamed into place, but the rename may not survive a power
        /// failure.
        package var written: SnapshotFileStamps.Mark?
        /// Whether the path is not a regular file, so that a retry cannot succeed.
        var isNoFile = false
    }

    private let directory: String
    /// The maximum number of bytes that are read from a file.
    private let limit: Int
    var calls = SystemCalls()

    package init(directory: String, limit: Int = 512 << 20, _ options: JournalOptions = JournalOptions()) {
        calls = options.calls
        var directory = directory
        while directory.utf8.count > 1, directory.hasSuffix("/") { directory.removeLast() }
        self.directory = directory
        self.limit = limit
    }

    /// Reads the files that have changed since `known` was recorded, or returns nil if there are none. A
    /// damaged file is renamed to `NAME.damaged-TIME`, and its readable records are returned. A file that was
    /// deleted only loses its stamp.
    package func read(known: SnapshotFileStamps, at now: Timestamp) -> Found? {
        var found = Found(files: known)
        if let part = read(Self.entriesName, known.entries, at: now, Self.entriesForm, into: &found) {
            (found.state.entries, found.state.entryBytes) = (part.records, part.bytes)
            found.files.entries = part.mark
        }
        if let part = read(Self.silencesName, known.silences, at: now, Self.silencesForm, into: &found) {
            (found.state.silences, found.state.silenceBytes) = (part.records, part.bytes)
            found.files.silences = part.mark
        }
        return found.names.isEmpty && found.unread.isEmpty && found.files == known ? nil : found
    }

    /// Renames a file that differs from `known`, so that content that was never imported is not overwritten.
    /// - Returns: The new name, or nil if nothing was set aside.
    /// - Throws: If the file cannot be read or moved. It must then not be overwritten.
    package func setAsideUnknown(
        _ name: String, known: SnapshotFileStamps.Mark?, at now: Timestamp
    ) throws(Failure) -> String? {
        do throws(Failure) {
            guard let content = try content(of: name, known: known) else { return nil }
            // An empty file holds nothing to lose.
            if content.bytes.isEmpty, content.damage == nil { return nil }
        } catch {
            guard error.isNoFile else { throw error }
        }
        return try setAside(name, at: now)
    }

    /// Replaces the silences file atomically and durably.
    package func write(_ silences: [Silence]) throws(Failure) -> SnapshotFileStamps.Mark {
        try replace(Self.silencesName, with: ClusterCodec.encode(silences))
    }

    package func write(_ entries: [LogEntry]) throws(Failure) -> SnapshotFileStamps.Mark {
        try replace(Self.entriesName, with: ClusterCodec.encode(entries))
    }

    /// The content of one file.
    private struct Part<Record> {
        var records: [Record] = []
        /// The encoded records.
        var bytes: [UInt8] = []
        /// The stamp of the file, or nil if it is missing or was set aside.
        var mark: SnapshotFileStamps.Mark?
    }

    /// Reads one file, and records its name, its damage or the failure.
    private func read<Record>(
        _ name: String, _ known: SnapshotFileStamps.Mark?, at now: Timestamp, _ form: Form<Record>,
        into found: inout Found
    ) -> Part<Record>? {
        var part = Part<Record>()
        if StorageDirectory(directory).lacks(name) { return part }
        var damage: Damage?
        do throws(Failure) {
            guard let content = try content(of: name, known: known) else { return nil }
            part.mark = content.mark
            (part.records, part.bytes, damage) = Self.decode(content.bytes, name, form)
            if let text = content.damage {
                damage = damage ?? Damage(name: name, text: text, kept: part.records.count)
            }
        } catch {
            guard error.isNoFile else {
                found.unread.append(error)
                return nil
            }
            damage = Damage(name: name, text: error.text)
        }
        found.names.append(name)
        guard var damage else { return part }
        // Do not record a damaged file as known: if the rename fails, the next read must find it again.
        part.mark = nil
        do throws(Failure) { damage.aside = try setAside(name, at: now) } catch {
            damage.text += "; " + error.text
        }
        found.damages.append(damage)
        return part
    }

    /// Decodes the records that can be read, and describes the damage.
    private static func decode<Record>(
        _ bytes: [UInt8], _ name: String, _ form: Form<Record>
    ) -> (records: [Record], bytes: [UInt8], damage: Damage?) {
        do throws(ClusterCodecError) {
            return (try form.decode(bytes), bytes, nil)
        } catch {
            let search = RecordSearch(bytes) { record in
                (try? form.decode(record))?.first.map(form.isSound) == true
            }
            // This cannot fail, because the search has already decoded each of these records.
            let records = (try? form.decode(search.records)) ?? []
            let damage = Damage(name: name, text: error.description, kept: search.kept, lost: search.lost)
            return (records, search.records, damage)
        }
    }

    private static var silencesForm: Form<SilenceRecord> {
        Form(decode: ClusterCodec.decodeSilences, isSound: { !$0.id.isEmpty })
    }

    private static var entriesForm: Form<LogEntry> {
        Form(decode: ClusterCodec.decodeLogEntries, isSound: { !$0.key.receiver.isEmpty })
    }

    /// How the records of one of the files are decoded.
    private struct Form<Record> {
        var decode: ([UInt8]) throws(ClusterCodecError) -> [Record]
        /// Whether a record has its mandatory field. This avoids mistaking other bytes for a record.
        var isSound: (Record) -> Bool
    }
}

/// Access to the files.
extension SnapshotFiles {
    private func path(_ name: String) -> String { directory + "/" + name }

    private func failure(_ verb: String, _ name: String, _ code: CInt, at path: String? = nil) -> Failure {
        Failure(
            name: name, text: "\(verb) \(path ?? self.path(name)): \(SystemError.text(code))",
            isNoFile: [EISDIR, ELOOP, ENXIO].contains(code))
    }

    /// The bytes and the stamp of a file.
    private struct Content {
        var bytes: [UInt8] = []
        var mark: SnapshotFileStamps.Mark?
        /// Why the rest was not read, or nil if all was read.
        var damage: String?
    }

    /// Reads a file. Returns nil if it does not exist, or its stamp is the known one.
    private func content(of name: String, known: SnapshotFileStamps.Mark?) throws(Failure) -> Content? {
        for _ in 1..<FileStatus.attempts {
            do throws(Failure) {
                return try contentAtOneAttempt(of: name, known: known)
            } catch {
                // Only the last attempt's error counts.
            }
        }
        return try contentAtOneAttempt(of: name, known: known)
    }

    private func contentAtOneAttempt(
        of name: String, known: SnapshotFileStamps.Mark?
    ) throws(Failure) -> Content? {
        // `stat` recognizes the known file even without permission to read it.
        if let known, let status = FileStatus.of(path(name)), known.size == Int(status.st_size),
            known.modifiedAt == Self.moment(status)
        {
            return nil
        }
        // The open is non-blocking, so that a special file such as a FIFO cannot block startup.
        let file = calls.openForReading(path(name))
        guard file >= 0 else {
            if errno == ENOENT || errno == ENOTDIR { return nil }
            throw failure("open", name, errno)
        }
        defer { close(file) }
        var status = stat()
        guard fstat(file, &status) == 0 else { throw failure("stat", name, errno) }
        guard status.st_mode & S_IFMT == S_IFREG else {
            if status.st_mode & S_IFMT == S_IFDIR { throw failure("read", name, EISDIR) }
            throw Failure(name: name, text: "read \(path(name)): not a regular file", isNoFile: true)
        }
        let modifiedAt = Self.moment(status)
        var content = Content()
        // Read in pieces, because the reported size may be wrong.
        var piece = [UInt8](repeating: 0, count: 1 << 20)
        while content.bytes.count <= limit {
            let got = pread(file, &piece, piece.count, content.bytes.count)
            if got < 0, errno == EINTR { continue }
            if got < 0 { throw failure("read", name, errno) }
            if got == 0 { break }
            content.bytes += piece[..<got]
        }
        if content.bytes.count > limit {
            content.bytes.removeLast(content.bytes.count - limit)
            content.damage = "read \(path(name)): \(SystemError.text(EFBIG))"
        }
        let mark = SnapshotFileStamps.Mark(
            size: content.bytes.count, modifiedAt: modifiedAt, digest: Digest.sha256(content.bytes))
        content.mark = mark
        return content.damage == nil && mark.digest == known?.digest ? nil : content
    }

    /// Renames a file to keep it.
    /// - Returns: Its new name, or nil if it is gone.
    private func setAside(_ name: String, at now: Timestamp) throws(Failure) -> String? {
        do throws(JournalFailure) {
            return try StorageDirectory(directory, calls: calls).setAside(name, at: now)
        } catch {
            throw Failure(name: name, text: error.text)
        }
    }

    private static func moment(_ status: stat) -> Timestamp {
        Timestamp(
            seconds: Int64(status.st_mtim.tv_sec),
            nanoseconds: Int32(truncatingIfNeeded: status.st_mtim.tv_nsec))
    }

    /// Replaces a file in one step. The temporary name is always the same, so that a crash leaves at most one
    /// such file.
    func replace(_ name: String, with bytes: [UInt8]) throws(Failure) -> SnapshotFileStamps.Mark {
        let newPath = path(name) + ".amserver-new"
        let file = calls.createScratchFile(newPath)
        guard file >= 0 else { throw failure("open", name, errno, at: newPath) }
        var isKept = false
        defer {
            close(file)
            if !isKept { unlink(newPath) }
        }
        guard ftruncate(file, 0) == 0 else { throw failure("truncate", name, errno, at: newPath) }
        guard Descriptor.write(bytes, on: file) else { throw failure("write", name, errno, at: newPath) }
        var code = calls.synchronize(file)
        guard code == 0 else {
            throw Failure(name: name, text: failure("sync", name, code, at: newPath).text, isOfSync: true)
        }
        var status = stat()
        guard fstat(file, &status) == 0 else { throw failure("stat", name, errno, at: newPath) }
        code = calls.rename(newPath, path(name))
        guard code == 0 else { throw failure("rename", name, code, at: newPath) }
        isKept = true
        let mark = SnapshotFileStamps.Mark(
            size: bytes.count, modifiedAt: Self.moment(status), digest: Digest.sha256(bytes))
        do throws(JournalFailure) { try StorageDirectory(directory, calls: calls).synchronize() } catch {
            throw Failure(name: name, text: error.text, isOfSync: true, written: mark)
        }
        return mark
    }
}

import AMCore
import Glibc

/// The journal's bookkeeping of disk space. Sizes are in bytes.
struct Room {
    /// The size that the `Reserve` file should have.
    var reserve = 0
    /// The size of the journal when `reserve` was last computed, or nil if it never was.
    var reservedFor: Int?
    /// Whether the last check of free space found that the alerts fit only after the old file is deleted.
    var fitsOnlyWithoutOldFile = false
    /// The safety factor for estimates of the state's size. It grows when a state unexpectedly did not fit.
    var safetyFactor = 1.0
    /// Files that were set aside while all their content was in memory. They are deleted if the journal needs
    /// the space.
    var spareCopies: [String] = []
}

extension SQLiteJournal {
    var reserve: Reserve { Reserve(directory: storage) }

    /// Resizes the `Reserve` file when the journal has grown or shrunk by an eighth. It reserves space for a
    /// second copy of the silences and the notification log, plus an eighth of the journal. A small journal
    /// cannot fill a volume and has no reserve.
    func keepReserve() {
        let (smallest, largestShare) = (1 << 20, 64 << 20)
        let bytes = files.bytes < smallest ? 0 : files.bytes
        if let known = room.reservedFor, abs(bytes - known) <= known / 8 { return }
        room.reservedFor = bytes
        let size = "coalesce(sum(2 * length(name) + length(row) + 32), 0)"
        let sql = "SELECT (SELECT \(size) FROM silence) + (SELECT \(size) FROM log)"
        // If the file cannot be read, the next commit reports it.
        guard let lasting = bytes == 0 ? 0 : try? database.integer(sql) else { return }
        room.reserve = min(bytes / 8, largestShare) + Int(lasting) * 3 / 2
        reserve.resize(to: room.reserve)
    }

    /// Checks that a new file with a state of this size can be written, and that the journal can then
    /// continue for a while.
    func findRoom(for size: StateSize) throws(JournalFailure) {
        let held = max(reserve.size, room.reserve)
        defer { reserve.resize(to: held) }
        var fits = try hasRoom(for: size)
        if !fits || room.fitsOnlyWithoutOldFile, !room.spareCopies.isEmpty {
            removeSpareCopies()
            fits = try hasRoom(for: size)
        }
        guard fits else { throw JournalFailure(call: "write \(path)", ENOSPC) }
        reserve.resize(to: 0)
        _ = try LockingMode.find(in: storage, options)
    }

    private func hasRoom(for size: StateSize) throws(JournalFailure) -> Bool {
        let lasting = Int(Double(size.lasting) * room.safetyFactor)
        let whole = lasting + Int(Double(size.alerts) * room.safetyFactor)
        if options.pageLimit > 0, size.lasting + size.alerts > options.pageLimit * 4096 { return false }
        let isDeleted = outage == nil ? defect?.kind == .outdated : !isUnread && outage?.damage == nil
        let old = Database.endings.reduce(0) { $0 + (storage.size(of: Self.fileName + $1) ?? 0) }
        // The log and the reserve need space too. Without it the journal would fail again at once.
        let working = whole + whole / 4 + min(whole, 8 << 20) + size.growth(options)
        let needed = max(lasting, working - (isDeleted ? old : 0))
        let available = storage.calls.freeBytes(storage.path).map { $0 + reserve.size } ?? .max
        // Call `fill` even if the volume reports too little space. A read-only volume may report that too,
        // and `fill` then throws the real error.
        let found = try reserve.fill(upTo: available < needed ? 0 : min(available, max(needed, whole)))
        room.fitsOnlyWithoutOldFile = found >= needed && found < whole
        return found >= needed
    }

    private func removeSpareCopies() {
        for name in room.spareCopies where storage.has(name) {
            storage.remove(Database.endings.map { name + $0 })
            note(.warn, "Deleted an old, renamed journal file to free disk space", file: name)
        }
        room.spareCopies = []
    }
}

import AMCore
import AMSystem
package import AMText
import Glibc

/// The file `amserver.starts` detects crash loops. It counts the consecutive runs that may have ended early.
///
/// It holds that count and the time of the last startup in seconds, as fixed-length text. It is overwritten
/// in place, which works on a full volume. It is not fsynced, because it only has to survive a killed
/// process.
extension SQLiteJournal {
    static let startsName = "amserver.starts"
    private static let startsLength = 40

    /// Counts this startup. `close` resets the count. Call this before `load`, which may run out of memory.
    /// - Parameter lasting: The minimum duration of a successful run. A run is measured from its startup to
    ///   its last write to the journal.
    /// - Returns: The number of consecutive earlier runs that ended early.
    package func countStart(lasting: GoDuration) -> Int {
        if hangs { return 0 }
        let text = (try? SystemFile.read(startsPath, limit: Self.startsLength)) ?? []
        // If the file is missing or damaged, the count is zero.
        let numbers = String(decoding: text, as: UTF8.self).split { !$0.isNumber }.compactMap { Int64($0) }
        var short = 0
        if numbers.count == 2, numbers.allSatisfy({ $0 < 1 << 40 }) {
            let hasLasted = state.aliveAt.map { $0 >= Timestamp(seconds: numbers[1]) + lasting } ?? false
            if !hasLasted { short = Int(numbers[0]) }
            if numbers[0] > 0 {
                let message =
                    "The last run did not shut down cleanly: it crashed or was killed, or the host failed"
                note(.warn, message, file: Self.startsName)
            }
        }
        hasCountedStart = true
        writeStarts(short + 1)
        return short
    }

    /// Resets the count after a clean shutdown.
    func forgetStarts() {
        if hasCountedStart, storage.isLocked { writeStarts(0) }
        hasCountedStart = false
    }

    private var startsPath: String { storage.path + "/" + Self.startsName }

    private func writeStarts(_ count: Int) {
        var text = Array("\(count) \(max(0, clock.now.seconds))".utf8)
        text += repeatElement(0x20, count: Self.startsLength - 1 - text.count) + [0x0A]
        let file = storage.calls.createScratchFile(startsPath)
        defer { if file >= 0 { Glibc.close(file) } }
        // If the journal has failed, the same cause is already logged.
        guard file < 0 || !Descriptor.write(text, on: file), failure == nil else { return }
        let reason = [LogField("err", SystemError.text(errno))]
        note(
            .warn, "Failed to record this startup; a crash loop will not trigger a safe start",
            file: Self.startsName, reason)
    }
}

import AMCore
import AMStore
import AMSystem
import AMText

/// Persists the installation ID, by which nodes recognize that they belong to the same deployment and may
/// share alerts. A failure is only logged, because peers can also recognize a node by its configuration or
/// its peer list.
final class InstallationStorage: Sendable {
    private let file: InstallationFile
    private let log: @Sendable (LogLine) -> Void
    /// The newest ID, until it is written.
    private let unwritten = ConditionLock<UInt64?>(nil)

    init(directory: String, log: @escaping @Sendable (LogLine) -> Void) {
        file = InstallationFile(directory: directory)
        self.log = log
    }

    func load() -> UInt64? {
        do throws(FileFailure) {
            return try file.read()
        } catch {
            warn("read", error)
            return nil
        }
    }

    /// Writes the ID in the background.
    func save(_ id: UInt64) {
        guard unwritten.withLock({ exchange(&$0, with: id) }) == nil else { return }
        SystemThread.detached(name: "Installation", isBrief: true) { [self] in
            var next: UInt64? = id
            while let id = next {
                do throws(FileFailure) { try file.write(id) } catch { warn("written", error) }
                next = unwritten.change { newest in
                    if newest == id { newest = nil }
                    return newest
                }
            }
        }
    }

    /// Waits up to one second for a write in progress.
    func close() { _ = unwritten.wait(until: SystemClock.steady() + .seconds(1)) { $0 == nil ? true : nil } }

    private func warn(_ verb: String, _ failure: FileFailure) {
        let fields = [LogField("file", InstallationFile.name), LogField("err", failure.text)]
        log(LogLine(.warn, "The installation ID cannot be \(verb)", component: "cluster", fields))
    }
}

import AMCore
import AMNotify
import AMSystem
import AMText
import AMWeb
import Synchronization

/// The most recently loaded configurations. Each has a generation, a number that rises with every reload. The
/// engine decides which one is active. An HTTP request uses the generation of its view, and each notification
/// carries its own, so neither sees a mix of two configurations.
final class ConfigurationStore: Sendable {
    private struct Entry {
        let generation: Int
        let configuration: LoadedConfiguration
        var status: ConfigurationStatus

        init(_ configuration: LoadedConfiguration, generation: Int) {
            self.generation = generation
            self.configuration = configuration
            status = ConfigurationStatus(
                original: configuration.original, hash: configuration.settings.contentHash, isCurrent: true,
                loadedAt: SystemClock.now().wall)
            status.warnings = configuration.statusWarnings
            status.inboundWebhooks = configuration.inboundWebhooks
        }
    }

    /// The newest comes last; never empty.
    private let entries: Mutex<[Entry]>

    /// The number of configurations that are kept: a flush may outlive a few reloads.
    private static let kept = 8

    /// Starts with generation 0.
    init(_ first: LoadedConfiguration) { entries = Mutex([Entry(first, generation: 0)]) }

    /// Adds a configuration that the engine has not applied yet.
    /// - Returns: Its generation.
    func add(_ configuration: LoadedConfiguration) -> Int {
        entries.withLock { entries in
            let generation = entries[entries.count - 1].generation + 1
            entries.append(Entry(configuration, generation: generation))
            if entries.count > Self.kept { entries.removeFirst() }
            return generation
        }
    }

    /// Records a failed reload. The status shows it until a later configuration takes effect.
    func loadFailed(_ text: String) {
        entries.withLock {
            $0[$0.count - 1].status.isCurrent = false
            $0[$0.count - 1].status.failure = (SystemClock.now().wall, text)
        }
    }

    /// Returns the configuration of a generation, or nil if it is no longer kept.
    func configuration(of generation: Int) -> LoadedConfiguration? {
        entries.withLock { entries in entries.last { $0.generation == generation }?.configuration }
    }

    /// The status of a configuration, for API, pages and metrics.
    func status(of generation: Int) -> ConfigurationStatus {
        entries.withLock { entries in
            let index = entries.lastIndex { $0.generation == generation }
            return entries[index ?? 0].status
        }
    }
}

import AMConfig
import AMCore
import AMGossip
import AMNet
import AMNotify
import AMStore
import AMSystem
import AMText

/// Where the engine's events go: to the history and to the event recorder, if they are on.
struct EventConsumers: Sendable {
    private(set) var history: History?
    private(set) var recorder: EventRecorder?

    /// Starts the history and the event recorder, if the flags enable them.
    init(_ services: Services, _ cluster: ClusterSettings?, _ configuration: LoadedConfiguration) {
        let options = services.options
        if options.history.retention > .zero {
            history = History(
                directory: options.storagePath, node: cluster?.gossip.name.description ?? "", options.history,
                log: services.log)
        }
        if services.features.recordsEvents, let client = services.clients?.http {
            recorder = EventRecorder(configuration.eventRecorder, client: client, log: services.log)
        }
        note(.loaded)
    }

    /// The events that the engine has to report.
    var scope: EventScope { recorder != nil ? .all : history != nil ? .changes : .off }

    func submit(_ batch: EventBatch) {
        history?.submit(batch)
        recorder?.submit(batch)
    }

    /// Records a configuration event in the history, with one record for each user who requested the reload.
    func note(_ action: ConfigurationEvent, by users: [String] = []) {
        let events = users.map { Event.configuration(action, user: $0) }
        history?.submit(
            EventBatch(events.isEmpty ? [.configuration(action)] : events, at: SystemClock.wall()))
    }

    func reloaded(_ configuration: LoadedConfiguration, by users: [String]) {
        note(.reloaded, by: users)
        recorder?.configure(configuration.eventRecorder)
    }

    /// Call after the engine has stopped, and before the HTTP client does.
    func close(isDiskHanging: Bool) {
        history?.close(waits: !isDiskHanging)
        recorder?.close()
    }
}

extension ServerOptions {
    static var historyFlags: [Flag<ServerOptions>] {
        [
            .value(
                "history.retention", \.history.retention, default: "30d",
                help: "How long the history keeps its records; 0: no history." + FlagHelp.own
            ) { text in
                guard let retention = try? GoDuration.parseFlag(text), retention >= .zero else {
                    throw FlagError(
                        "--history.retention must be a duration such as 30d, not \(Quote.quote(text))")
                }
                return retention
            },
            .value(
                "history.max-bytes", \.history.maxBytes, default: "256MiB",
                help: "The maximum size of history.db; the oldest records are deleted first. 0: no limit."
                    + FlagHelp.own
            ) { text in
                guard let bytes = size(text), bytes == 0 || bytes >= HistoryOptions.minBytes else {
                    throw FlagError(
                        "--history.max-bytes must be a size such as 256MiB or 2GiB, at least 1MiB, not "
                            + Quote.quote(text))
                }
                return bytes == 0 ? .max : bytes
            },
        ]
    }

    /// A number of bytes, with or without a unit. As in Prometheus, `MB` means `MiB`.
    private static func size(_ text: String) -> Int? {
        let digits = text.prefix { $0.isNumber || $0 == "." }
        let unit = text.dropFirst(digits.count).uppercased()
        let power = ["", "K", "M", "G", "T"].firstIndex {
            [$0, $0 + "B", $0 + "I", $0 + "IB"].contains(unit)
        }
        guard let power, let number = Double(digits) else { return nil }
        return Int(exactly: (number * Double(1 << (10 * power))).rounded())
    }
}

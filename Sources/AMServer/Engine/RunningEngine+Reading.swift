import AMCore
import AMNotify
import AMStore
import AMSystem
import AMText
import AMWeb
import Glibc

extension AlertmanagerView {
    /// The current time as the engine sees it, which differs from a wrong system clock.
    var currentTime: Now { corrected(SystemClock.now()) }
}

/// The engine's data for HTTP responses.
extension RunningEngine {
    /// Returns the context for a response at the current time, with the configuration that belongs to the
    /// view.
    func context(of view: AlertmanagerView) -> ResponseContext {
        let now = view.currentTime
        return ResponseContext(
            view: view, now: now, configuration: configurations.status(of: view.generation)
        ) { [self] question in
            let group = RouteLabels.Group(
                receiver: question.route.receiver.name, groupLabels: question.groupLabels,
                alerts: question.alerts, moment: now.wall)
            // A failure is logged when the group is notified, not here.
            return configurations.configuration(of: view.generation)?.rendered(
                question.route.route.labels, for: group, in: integrationContext, note: { _, _ in })
                ?? LabelSet()
        }
    }

    var storage: StorageReader {
        var reader = StorageReader()
        reader.history = events.history?.page
        reader.historyStats = { [history = events.history] in history?.stats }
        reader.journalWarnings = { [journal, exporter] in journal.warnings + exporter.warnings }
        let (calls, lastSize) = (BoundedCalls(), ConditionLock(0))
        reader.size = { [directory = services.options.storagePath] in
            let size = calls.result {
                SystemFile.names(in: directory).reduce(0) { sum, name in
                    var status = stat()
                    return stat(directory + "/" + name, &status) == 0 ? sum + status.st_size : sum
                }
            }
            return lastSize.withLock { last in
                last = size ?? last
                return last
            }
        }
        return reader
    }

    /// The metric values that are counted outside the `Alertmanager` value.
    var snapshot: ServerSnapshot {
        var server = ServerSnapshot()
        server.waitingInputs = inbox.count
        server.deliveriesInFlight = sender.count
        server.templateFallbacks = fallbacks.counts
        server.rejectedRecipients = rejectedRecipients.count
        server.droppedLogLines = services.droppedLogLines()
        server.droppedSpans = spans.lostCount
        server.ackChannels = services.ackChannels.states
        server.dials = services.clients?.dials ?? [:]
        (server.history, server.eventRecorder) = (events.history?.stats, events.recorder?.stats)
        let written = exporter.tallies
        (server.silenceSnapshots, server.entrySnapshots) = (written.silences, written.entries)
        server.gossipTLS = cluster.flatMap { $0.gossipTLS }
        let stats = journal.stats
        server.commits = stats.commitSeconds
        server.journalFailures = stats.failures
        server.checkpointFailures = stats.checkpointFailures
        server.damagedFiles = stats.damagedFiles
        server.unreadSnapshotFiles = exporter.warnings.count
        server.logFrames = stats.logFrames
        return server
    }
}

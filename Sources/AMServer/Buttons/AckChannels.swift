import AMCore
import AMNet
import AMNotify
import AMSystem
import AMText
import Synchronization

/// Holds the sockets and polls through which the presses in Slack and Telegram come back. Nothing runs unless
/// an entry has such a button, and nobody waits for what runs.
final class AckChannels: Sendable {
    private struct Running {
        let handle: AckChannelMonitor.Handle
        let obstacle: String?
        /// nil: there is an obstacle.
        var task: Task<Void, Never>?
    }

    private struct State {
        var supervisor: Task<Void, Never>?
        var running: [AckConnection: Running] = [:]
        var isStopped = false
    }

    /// How often the node's place in the cluster is checked.
    private static let interval = GoDuration.seconds(1)
    /// The files of tokens are read again after so many checks.
    private static let checksPerReading = 10

    private let state = Mutex(State())
    private let engine: RunningEngine
    private let sockets: WebSocketClient
    private let acknowledger: Acknowledger
    private var monitor: AckChannelMonitor { engine.services.ackChannels }

    init(_ engine: RunningEngine, _ clients: NetworkClients) {
        (self.engine, sockets) = (engine, clients.sockets)
        acknowledger = Acknowledger(engine)
    }

    /// Follows the configuration that is in force now. Connections whose settings are the same stay.
    func update() {
        state.withLock { state in
            let generation = engine.views.bareView.generation
            guard !state.isStopped,
                let sources = engine.configurations.configuration(of: generation)?.ackSources
            else { return }
            state.supervisor?.cancel()
            state.supervisor = sources.isEmpty ? nil : Tasks.start { await self.supervise(sources) }
            if sources.isEmpty { hold([], &state) }
        }
    }

    func stop() {
        state.withLock { state in
            state.isStopped = true
            state.supervisor?.cancel()
            hold([], &state)
        }
    }

    private func supervise(_ sources: AckSources) async {
        var (sources, checks) = (sources, 0)
        while !Task.isCancelled {
            for path in checks.isMultiple(of: Self.checksPerReading) ? sources.files : [] {
                sources.read(path, await engine.integrationContext.readFile(path))
            }
            if let fetchers = await fetchers() {
                let wanted = sources.wanted(hasSettled: fetchers.hasSettled, fetches: fetchers.isOwn)
                // It is cancelled under the same lock, so an earlier configuration cannot undo a later one.
                let handles = state.withLock { state in
                    if !Task.isCancelled { hold(wanted, &state) }
                    return wanted.compactMap { state.running[$0.connection]?.handle }
                }
                // If the engine is too busy to take it, the next check finds the same news.
                for news in handles.compactMap({ monitor.news(about: $0, for: fetchers) }) {
                    _ = engine.inbox.submit(news)
                }
            }
            checks += 1
            await Tasks.sleep(for: Self.interval)
        }
    }

    /// nil: the engine does not answer.
    private func fetchers() async -> PressFetchers? {
        guard engine.cluster != nil else { return PressFetchers() }
        return await acknowledger.view().map { PressFetchers($0, at: SystemClock.wall()) }
    }

    private func hold(_ wanted: [AckSources.Wanted], _ state: inout State) {
        var others = state.running
        state.running = [:]
        for one in wanted {
            if let same = others[one.connection], same.obstacle == one.obstacle {
                monitor.rename(same.handle, to: one.name)
                state.running[one.connection] = others.removeValue(forKey: one.connection)
            }
        }
        // any order, they do not depend on each other
        for running in others.values {
            monitor.close(running.handle)
            running.task?.cancel()
        }
        for one in wanted where state.running[one.connection] == nil {
            state.running[one.connection] = start(one)
        }
    }

    private func start(_ wanted: AckSources.Wanted) -> Running {
        let handle = monitor.open(wanted.connection.channel, name: wanted.name)
        if let obstacle = wanted.obstacle {
            monitor.failed(handle, obstacle)
            return Running(handle: handle, obstacle: obstacle)
        }
        let context = AckChannelContext(wanted, handle, acknowledger, engine)
        let task = Tasks.start { [sockets] in
            if wanted.connection.channel == .slack {
                await SlackListener(context, sockets).run()
            } else {
                await TelegramListener(context: context).run()
            }
        }
        return Running(handle: handle, obstacle: nil, task: task)
    }
}

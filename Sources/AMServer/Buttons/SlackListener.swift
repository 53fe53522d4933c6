import AMCore
import AMMessages
import AMNet
import AMNotify
import AMSystem
import AMText
import Synchronization

/// Receives button presses from Slack over WebSockets until its task is cancelled. `SlackSocketMode`
/// implements the protocol, and this type performs its I/O.
final class SlackListener: Sendable {
    private struct Connection {
        let opening: Task<Void, Never>
        /// A promise, because the first messages may arrive before `connect` has returned the socket.
        let socket: Promise<WebSocket>
    }

    private struct State {
        var mode = SlackSocketMode()
        var connections: [Int: Connection] = [:]
        var lastPress: Task<Void, Never>?
        var isOver = false
    }

    private let state = Mutex(State())
    private let context: AckChannelContext
    private let sockets: WebSocketClient
    private let button: SlackButton

    init(_ context: AckChannelContext, _ sockets: WebSocketClient) {
        self.context = context
        self.sockets = sockets
        button = SlackButton(context.connection)
    }

    func run() async {
        while !Task.isCancelled {
            handle(.tick)
            await Tasks.sleep(for: .seconds(1))
        }
        let numbers = state.withLock { state in
            state.isOver = true
            return state.connections.keys.sorted()
        }
        numbers.forEach(close)
    }

    private func handle(_ event: SlackSocketMode.Event) {
        let actions = state.withLock { $0.isOver ? [] : $0.mode.handle(event, at: SystemClock.steady()) }
        for action in actions {
            switch action {
            case .open(let number): open(number)
            case .send(let number, let text): socket(number)?.observe { $0.send(text: text) }
            case .ping(let number): socket(number)?.observe { $0.ping() }
            case .close(let number): close(number)
            case .acknowledge(let press): acknowledge(press)
            case .reportHealthy: context.reportHealthy()
            case .failed(let cause): context.failed(AckChannelFailure(cause))
            }
        }
    }

    private func socket(_ number: Int) -> Promise<WebSocket>? {
        state.withLock { $0.connections[number]?.socket }
    }

    private func open(_ number: Int) {
        let socket = Promise<WebSocket>()
        state.withLock { state in
            guard !state.isOver else { return }
            let opening = Tasks.start { [self] in
                do throws(AckChannelFailure) {
                    socket.fulfil(try await connect(number))
                } catch {
                    handle(.closed(socket: number, error))
                }
            }
            state.connections[number] = Connection(opening: opening, socket: socket)
        }
    }

    private func connect(_ number: Int) async throws(AckChannelFailure) -> WebSocket {
        let outcome = await context.ask(button.addressRequest)
        let url = try button.address(in: outcome, at: SystemClock.wall()).get()
        do throws(TransportFailure) {
            return try await sockets.connect(to: url, context.connection.client) { [self] event in
                switch event {
                case .message(let bytes): handle(.message(socket: number, bytes))
                case .signOfLife: handle(.signOfLife(socket: number))
                case .closed(let cause):
                    handle(.closed(socket: number, AckChannelFailure("WebSocket closed: " + cause)))
                }
            }
        } catch {
            throw AckChannelFailure("failed to open the WebSocket: " + error.text)
        }
    }

    private func close(_ number: Int) {
        let line = state.withLock { $0.connections.removeValue(forKey: number) }
        line?.opening.cancel()
        line?.socket.observe { $0.close() }
    }

    /// Handles presses one at a time, so that a second press sees the acknowledgement of the first. A press
    /// is handled even if its socket closes in the meantime, because Slack has already been told that it
    /// arrived.
    private func acknowledge(_ press: SlackPress) {
        state.withLock { state in
            state.lastPress = Tasks.start { [self, earlier = state.lastPress] in
                await earlier?.value
                let result = await context.acknowledger.acknowledge(press.press)
                handle(.acknowledged)
                Tasks.start { await self.reply(press, result) }
            }
        }
    }

    private func reply(_ press: SlackPress, _ result: PressResult) async {
        guard let request = button.reply(to: press, result) else {
            return context.replyFailed("the press has no response_url with https://")
        }
        SlackButton.failure(ofReply: await context.reply(request)).map(context.replyFailed)
    }
}

internal import AMCore
internal import AMMessages
internal import AMText
internal import Synchronization

/// The open streams of server-sent events. Nothing is buffered for a slow client: when it is ready again, it
/// gets the latest events that it has not seen.
final class EventStreams: Sendable {
    struct Event: Equatable {
        var name: String
        var revision: String
    }

    private struct Stream {
        var sent: [Event] = []
        var sentAt: SteadyTime
        /// The callback for the next chunk, or nil while the connection is still writing the previous one.
        var deliver: HTTPBody.Deliver?
    }

    private struct State {
        var streams: [Int: Stream] = [:]
        var nextID = 0
        var latest: (events: [Event], at: Now)?
    }

    /// Closes its stream when the connection releases the body.
    private final class Subscription: Sendable {
        let owner: EventStreams
        let id: Int

        init(_ owner: EventStreams, id: Int) { (self.owner, self.id) = (owner, id) }

        deinit { _ = owner.state.withLock { $0.streams.removeValue(forKey: id) } }
    }

    /// The idle time after which a heartbeat event is sent. It keeps proxies from closing the connection, and
    /// lets the browser detect a dead one.
    private static let heartbeat = GoDuration.seconds(15)

    private let limit: Int
    private let state = Mutex(State())

    init(limit: Int) { self.limit = limit }

    var count: Int { state.withLock { $0.streams.count } }

    /// The body of a new stream, or nil if the limit is reached.
    func open(at now: Now) -> HTTPBody? {
        let id: Int? = state.withLock { state in
            guard state.streams.count < limit else { return nil }
            state.nextID += 1
            state.streams[state.nextID] = Stream(sentAt: now.steady)
            return state.nextID
        }
        guard let id else { return nil }
        let subscription = Subscription(self, id: id)
        return .live { [self] deliver in
            state.withLock { $0.streams[subscription.id]?.deliver = deliver }
            send(to: subscription.id)
        }
    }

    /// Replaces the latest events, and sends each stream those that are new to it.
    func announce(_ events: [Event], at now: Now) {
        let ids = state.withLock { state in
            state.latest = (events, now)
            return Array(state.streams.keys)
        }
        for id in ids { send(to: id) }
    }

    private func send(to id: Int) {
        let ready: (deliver: HTTPBody.Deliver, text: String)? = state.withLock { state in
            guard let (events, now) = state.latest, let stream = state.streams[id],
                let deliver = stream.deliver
            else { return nil }
            var text = events.filter { !stream.sent.contains($0) }
                .map { "event: \($0.name)\ndata: {\"revision\":\"\($0.revision)\"}\n\n" }.joined()
            if text.isEmpty {
                guard now.steady - stream.sentAt >= Self.heartbeat else { return nil }
                text = "event: heartbeat\ndata: {\"now\":\"\(now.wall.apiText())\"}\n\n"
            }
            state.streams[id] = Stream(sent: events, sentAt: now.steady)
            return (deliver, text)
        }
        if let ready { ready.deliver(Array(ready.text.utf8)) }
    }
}

internal import AMCore
internal import AMGossip
internal import AMText

/// Short descriptions of events and effects for the trace of a run.
extension World {
    static func summary(_ input: Input) -> String {
        switch input {
        case .alerts(let batch, _):
            "alerts \(batch.alerts.map { "\($0.fingerprint) until \($0.times.endsAt)" })"
        case .resolve(let resolution, _): "resolve \(resolution.alerts.map(\.fingerprint))"
        case .setSilence(let draft, _): "set silence \(draft.id) \(draft.matchers.map(\.value))"
        case .expireSilence(let id, _, _, _): "expire silence \(id)"
        case .page(let page, _): "page \(page.labels)"
        case .escalate(let asked, _): "escalate to \(asked.receivers)"
        case .beat(let name, _): "beat \(name)"
        case .delivered(let outcome): "delivered \(outcome.id.number) \(outcome.result)"
        case .fetching(let source, let hasFailed): "fetching of \(source), failed: \(hasFailed)"
        case .rehearsed: "rehearsed"
        case .finalStatus(let status): "final status \(status.failure ?? "without a failure")"
        case .prepareReload(_, let generation, _): "prepare reload \(generation)"
        case .reload(_, let generation): "reload \(generation)"
        case .alertLimit(let limit): "limit of \(limit) alerts"
        case .journal(let failure): "journal \(failure ?? "writes")"
        case .diskLag(let lag): "disk lag \(lag)"
        case .gossip(let event): "gossip \(summary(event))"
        case .lookedUp(let found): "looked up \(found.endpoints) \(found.failures.count) failures"
        case .mesh(let state, let isJoin):
            "state of \(state.silences.count) silences, \(state.entries.count) entries, join \(isJoin)"
        case .imported, .stateFiles: "state files"
        case .wake: "wake"
        case .stop: "stop"
        }
    }

    private static func summary(_ event: AMGossip.GossipEvent) -> String {
        switch event {
        case .datagram(let from, let bytes): "datagram of \(bytes.count) from \(from)"
        case .received(let id, let message): "\(id) brings \(summary(message))"
        case .ended(let id, let end): "\(id) ended \(end)"
        case .localState(let bytes): "own state of \(bytes.count)"
        default: "\(event)"
        }
    }

    private static func summary(_ message: StreamMessage) -> String {
        switch message {
        case .user(let bytes): "message of \(bytes.count)"
        case .pushPull(let all):
            "push/pull of \(all.nodes.map(\.name)), state of \(all.userState.count)"
        default: "\(message)"
        }
    }

    private static func summary(_ alert: NotifiedAlert) -> String {
        "\(alert.fingerprint) \(alert.isResolved ? "resolved" : alert.isFree ? "firing" : "held"), "
            + "began at \((alert.startsAt - World.start).inSeconds.shown)"
    }

    static func summary(_ effect: Effect) -> String {
        switch effect {
        case .reply(let id, let reply): "reply \(id.number) \(reply)"
        case .deliver(let notification):
            "deliver \(notification.id.number) to \(notification.receiver)/\(notification.integration.index) "
                + "\(notification.groupKey), "
                + "\(notification.reason.rawValue), flushed at \(notification.flushedAt), attempt \(notification.attempt): "
                + "\(notification.alerts.map(summary))"
        case .cancel(let id): "cancel \(id.number)"
        case .log(let line): "log \(line.level) \(line.message) \(line.fields.map { "\($0)" })"
        case .gossip(.send(let to, let bytes)): "send \(bytes.count) to \(to)"
        case .gossip(.dial(let dial)): "dial \(dial.to) for \(summary(dial.message))"
        case .gossip(.reply(let streamReply)): "answer \(streamReply.id) with \(summary(streamReply.message))"
        case .gossip(let action): "\(action)"
        case .lookUp(let question): "look up \(question.peers) to \(question.purpose)"
        case .encodeState(let state):
            "encode \(state.silences.count) silences, \(state.entries.count) entries"
        case .decodeState(let bytes, let isJoin): "decode \(bytes.count), join \(isJoin)"
        case .export: "export"
        case .hasLeft: "has left"
        }
    }
}

internal import AMText

/// Passes inputs to the heartbeats and performs their actions.
extension Alertmanager {
    /// Records a beat from the API. The beat counts even if the journal cannot write, because otherwise a
    /// full disk would raise the alerts of all heartbeats.
    mutating func recordBeat(_ name: String, _ request: RequestID) {
        guard let actions = heartbeats.beat(name, tables, at: now) else {
            return out.effects.append(.reply(request, .notFound))
        }
        runThroughWorkList(actions.map(FeatureAction.heartbeat))
        pending.add(.confirmBeat(request))
    }

    /// Responds to the request of a beat, once the beat is on disk or the journal has failed.
    mutating func confirmBeat(_ request: RequestID) {
        let rejection = journalFailure.map {
            Reply.unavailable("the beat counts, but a restart would lose it: the journal cannot write: \($0)")
        }
        out.effects.append(.reply(request, rejection ?? .done))
    }

    mutating func recordBeats(in batch: AlertBatch) {
        runThroughWorkList(heartbeats.beats(in: batch, tables, at: now).map(FeatureAction.heartbeat))
    }

    mutating func reloadHeartbeats() {
        runThroughWorkList(heartbeats.reload(tables, at: now).map(FeatureAction.heartbeat))
    }

    mutating func reviewHeartbeats(all: Bool = false) {
        guard !isStopping else { return }
        let hasPeerState = cluster?.isDelayingNotifications != true
        runThroughWorkList(
            heartbeats.review(all: all, hasPeerState: hasPeerState, tables, at: now).map(
                FeatureAction.heartbeat))
    }

    mutating func applyHeartbeatAction(_ action: HeartbeatAction) {
        switch action {
        case .record(let entry): write(entry)
        case .post(let alert):
            var batch = AlertBatch(alerts: [alert], now: now.wall, dialect: options.dialect)
            batch.isOwn = true
            for posted in batch.alerts { storeAlert(posted, batch) }
        }
    }
}

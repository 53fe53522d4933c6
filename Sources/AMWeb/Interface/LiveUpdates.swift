internal import AMBytes
internal import AMCore
internal import AMMessages
internal import AMText
internal import Synchronization

/// Keeps the web interface up to date in open browser tabs, through server-sent events. The server calls
/// `publish` about once a second while an event stream is open.
///
/// An event carries only a *revision*, which identifies the current version of the alerts, silences, status
/// or notifications. The browser then fetches what has changed. The changed alerts are rendered once for all
/// browsers.
package final class LiveUpdates: Sendable {
    /// A pre-rendered response. It updates a client from any revision in `revisions` to the newest revision
    /// of that range.
    struct PreparedChanges {
        var revisions: ClosedRange<UInt64>
        var compressed: HTTPResponse
    }

    /// The maximum compressed size of a prepared response, in bytes. Larger ones are rendered per request.
    private static let maxPreparedBytes = 8 << 20

    private let options: WebOptions
    /// The prefix of each revision, so that revisions of an earlier process or a peer are seen as unknown.
    private let prefix: String
    private let streams: EventStreams
    private let revisions = Mutex(AlertRevisions())
    /// The revision of the alerts that was last sent to the streams, with its prepared response. `revisions`
    /// stays locked while all alerts are compared, which is slow. This value has its own lock, so connection
    /// threads can read it in the meantime.
    private let announced = Mutex<(revision: UInt64, changes: PreparedChanges?)?>(nil)

    init(_ options: WebOptions) {
        self.options = options
        prefix = String((options.startedAt - Timestamp.epoch).nanoseconds, radix: 36) + "-"
        streams = EventStreams(limit: options.interface.maxStreams)
    }

    /// The number of open streams.
    package var streamCount: Int { streams.count }

    /// Notifies all streams of what has changed since the last call.
    package func publish(_ context: ResponseContext) {
        let previous = announced.withLock { $0?.revision }
        let (revision, changes) = changes(since: previous, context)
        if revision != previous {
            let prepared = previous.flatMap { prepare(changes, $0...revision, context) }
            announced.withLock { $0 = (revision, prepared) }
        }
        let attempts = context.view.counters.notifications.values.reduce(0) { $0 + $1.requests }
        var silences = context.view.silencesDigest(at: context.now.wall)
        // A reload can change which overrides the list marks as ignored.
        silences.add(context.view.generation)
        let events: [EventStreams.Event] = [
            .init(name: "alerts", revision: text(revision)),
            .init(name: "silences", revision: text(silences.value)),
            .init(name: "status", revision: text(Self.statusDigest(context).value)),
            .init(name: "notifications", revision: text(attempts)),
        ]
        streams.announce(events, at: context.now)
    }

    /// Frees the prepared response after the last stream was closed.
    package func pause() { announced.withLock { $0 = nil } }

    /// GET /api/amserver/v1/stream.
    static func stream(_ call: inout EndpointCall) -> WebAction {
        .read { [live = call.app.live] in live.openStream($0) }
    }

    private func openStream(_ context: ResponseContext) -> HTTPResponse {
        guard let body = streams.open(at: context.now) else {
            let limit = options.interface.maxStreams
            return Responses.problem(503, "no more than \(limit) streams may be open (--web.max-streams)")
        }
        if announced.withLock({ $0 == nil }) { publish(context) }
        // The second header keeps nginx from buffering the events.
        let headers = HTTPFields([
            .init("Content-Type", "text/event-stream"), .init("X-Accel-Buffering", "no"),
        ])
        return HTTPResponse(status: 200, headers: headers, body: body)
    }

    /// A revision as clients see it.
    func text(_ revision: UInt64) -> String { prefix + String(revision) }

    /// Parses a revision from a client. Returns nil if this process did not issue it.
    func number(_ text: String) -> UInt64? {
        text.hasPrefix(prefix) ? UInt64(text.dropFirst(prefix.count)) : nil
    }

    /// Returns the revision of the context's view, and the changes after `since` if they are known.
    func changes(since: UInt64?, _ context: ResponseContext) -> (UInt64, AlertRevisions.Changes?) {
        revisions.withLock { revisions in
            revisions.update(to: context.view, at: context.now.wall)
            return (revisions.revision, since.flatMap(revisions.changes))
        }
    }

    /// Returns the prepared response that updates a client from `since` to at least `until`, or nil.
    func preparedChanges(since: UInt64, until: UInt64) -> PreparedChanges? {
        guard let prepared = announced.withLock({ $0?.changes }) else { return nil }
        return prepared.revisions.contains(since) && until <= prepared.revisions.upperBound ? prepared : nil
    }

    private func prepare(
        _ changes: AlertRevisions.Changes?, _ revisions: ClosedRange<UInt64>, _ context: ResponseContext
    ) -> PreparedChanges? {
        var list = RoutedAlertList(
            changes, matching: AlertQuery(), revision: text(revisions.upperBound), context, options)
        // Compress incrementally: in an alert storm, the whole JSON would need more memory than the alerts.
        var gzip = GzipStream()
        var (piece, body): ([UInt8], [UInt8]) = ([], [])
        while list.append(to: &piece) {
            guard piece.count >= Compression.slice else { continue }
            body += gzip.add(piece)
            piece.removeAll(keepingCapacity: true)
            if body.count > Self.maxPreparedBytes { return nil }
        }
        body += gzip.add(piece) + gzip.finish()
        return PreparedChanges(
            revisions: revisions, compressed: Compression.marked(Responses.json(200, body)))
    }

    /// Returns a hash that changes with reloads, the storage, the cluster, failing integrations and active
    /// time intervals.
    private static func statusDigest(_ context: ResponseContext) -> ContentDigest {
        let view = context.view
        var digest = ContentDigest()
        digest.add(view.generation)
        digest.add(context.configuration.failure?.at ?? .zero)
        digest.add(view.journalFailure ?? "")
        digest.add(view.counters.alertLimit.warnings)
        digest.add(view.failingIntegrations().map { "\($0.id.name) \($0.groupCount == 0)" })
        digest.add(view.waitingWarnings(at: context.now.wall))
        digest.add(view.settings.timeIntervals.filter { $0.contains(context.now.wall) }.map(\.name))
        if let cluster = view.cluster {
            digest.add(cluster.isReady ? 1 : 0)
            digest.add(cluster.peers.map(\.name))
            digest.add(cluster.failedPeers)
            digest.add(cluster.lostPeers.map(\.endpoint.description))
            digest.add(cluster.warnings)
        }
        return digest
    }
}

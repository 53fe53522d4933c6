import AMCore
import AMText

/// Converts the content of a journal that could not be read at startup into inputs for the running server.
/// Silences and log entries are submitted as if from a peer, and firing alerts as if from a client.
struct LateState {
    private var mesh = PeerState()
    private var silences: [Silence] = []
    private var intake = AlertBatch()
    /// The alerts received since startup. They are newer than the journal's copies.
    private var known: Set<Fingerprint> = []
    private let now: Timestamp

    /// Begins with the alerts that the node has now.
    init(_ view: AlertmanagerView, now: Timestamp) {
        self.now = now
        view.alerts.forEach { _, alert in if let alert { known.insert(alert.fingerprint) } }
    }

    /// Adds one change from the journal.
    mutating func take(_ change: Change) {
        switch change {
        case .silence(let silence): silences.append(silence)
        case .logEntry(let entry): mesh.entries.append(entry)
        case .alert(_, let row)
        where !row.times.isResolved(at: now) && !row.times.hasFormat6Flag
            && !known.contains(row.body.fingerprint):
            let start = intake.bytes.count
            intake.bytes += row.body.bytes
            intake.alerts.append(
                PostedAlert(
                    fingerprint: row.body.fingerprint, times: row.times, bodyStart: start,
                    bodyEnd: intake.bytes.count, detailsOffset: row.body.detailsOffset))
        default: break
        }
    }

    /// The inputs for the engine.
    var inputs: [Input] {
        var state = mesh
        state.silences = silences.map { SilenceRecord($0) }
        state.silenceBytes = ClusterCodec.encode(silences)
        state.entryBytes = ClusterCodec.encode(mesh.entries)
        // No client waits for the reply to this request number.
        return [.mesh(state, isJoin: false), .alerts(intake, RequestID(number: 0))]
    }
}

import AMBytes
import AMGossip

/// What `AlertSharing` handles, besides posted alerts.
enum SharingInput: Sendable {
    /// The other live AMServer nodes that share alerts.
    /// - nodes: sorted by name.
    /// - members: all other live members except shadows, whether they share alerts or not.
    case peers([Installation.Node], members: [NodeName])
    /// The current addresses of the configured peers, without this node's address.
    case listed([Endpoint])
    /// A message of another AMServer node.
    /// - isLate: whether it may have waited for long, because this process was paused.
    case message(PeerMessage, isLate: Bool)
    /// This node may have missed changes: compare its alerts with those of a peer.
    case compare
    /// The changes before a batch are on disk.
    case written(RecordBatch)
    case recordsEnded(PeerLink.Outcome)
    /// This node reports that it is ready, with or without all alerts.
    case ready
    /// `wakeAt` has come.
    case wake
    /// Send everything that was postponed, and then tell the peers that this node is shutting down.
    case leave
}

/// What the caller of `AlertSharing.handle` must do, in order.
enum SharingAction: Sendable {
    /// Send a message at once. It contains nothing that must be written to disk first. If it has a ticket,
    /// report its outcome for each node as `recordsEnded`.
    indirect case send(PeerMessage, to: [NodeName], ticket: UInt64? = nil)
    /// Return the batch as `written` as soon as all changes so far are on disk.
    indirect case sendWhenWritten(RecordBatch)
    /// The progress of the `InitialFetch` has changed.
    case fetched(InitialFetch.Progress)
    /// Merge what another node knows of alerts: look up each record's alert and call `AlertSharing.merge`. An
    /// alert may occur twice. `origins` maps the indices of the message's node names to their numbers in
    /// `OriginTable`.
    case merge([PeerMessage.Record], origins: [UInt16?])
    /// Send a peer the result of `AlertSharing.graceChunk`.
    case sendGraceChunk(from: UInt32, to: NodeName)
    /// Like `merge`, but also accept expired alerts.
    indirect case mergeGraceChunk(PeerMessage.GraceChunk, [PeerMessage.Record], origins: [UInt16?])
    case log(LogLine)
}

/// Messages with records that wait for the disk.
enum RecordBatch: Sendable {
    case forAllPeers([PeerMessage])
    /// A message from the queues of a peer, which already counts against its window.
    indirect case forPeer(NodeName, PeerMessage, ticket: UInt64)
}

/// What alert sharing reads of the engine's tables. Do not store it: while it exists, changing a table causes
/// a copy.
struct AlertReader: Sendable {
    let alerts: AlertTable
    let labels: LabelTexts

    /// Labels and details of an alert in encoded form.
    func body(of slot: AlertSlot) -> AlertBody {
        var bytes = ByteBuilder()
        let offset = alerts[slot].content.appendBody(labels, to: &bytes)
        return AlertBody(bytes: bytes.array[...], detailsOffset: offset)
    }
}

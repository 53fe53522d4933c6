package import AMGossip
package import AMText

/// Identifies a request that waits for a reply. AMServer assigns the numbers.
package struct RequestID: Sendable, Hashable {
    package var number: UInt64

    package init(number: UInt64) { self.number = number }
}

/// Everything that the engine handles.
package enum Input: Sendable {
    /// The alerts of one request.
    indirect case alerts(AlertBatch, RequestID)
    /// A user resolves alerts. The reply is `notFound` if one of them is gone or has begun a new incident.
    indirect case resolve(Resolution, RequestID)
    /// Create or change a silence.
    indirect case setSilence(SilenceDraft, RequestID)
    /// Expire a silence. `user` is recorded in the history.
    indirect case expireSilence(
        id: String, RequestID, user: String? = nil, permission: SilencePermission = .standard)
    /// Run escalation steps early. The reply is `done`.
    indirect case escalate(EscalationRequest, RequestID)
    /// A user pages a schedule. The reply is `done`, even if the page already exists, or `refused` if a limit
    /// is reached.
    indirect case page(PageRequest, RequestID)
    /// A beat for the heartbeat of this name.
    case beat(String, RequestID)
    /// An attempt to send a notification ended.
    case delivered(DeliveryOutcome)
    /// A shadow has rendered a notification without sending it. `failure` says which template failed, if any.
    /// A `delivered` input follows.
    indirect case rehearsed(Notification, failure: String?)
    /// A service has reported the final status of a notification that it had accepted.
    indirect case finalStatus(FinalStatus)
    /// Messages may have buttons, such as Acknowledge, whose presses a node fetches from the named service.
    /// This node has given up fetching them, or has resumed. The peers are informed, so that another node can
    /// take over.
    case fetching(String, hasFailed: Bool)
    /// Match some of the alerts against the routes of an upcoming `reload`. This only makes the reload's turn
    /// shorter.
    indirect case prepareReload(Settings, generation: Int, part: Int)
    /// Use this configuration from now on. Notifications carry its generation.
    indirect case reload(Settings, generation: Int)
    /// Set the limit on all alerts. 0 means no limit.
    case alertLimit(Int)
    /// The journal cannot write, and `failure` says why. If `failure` is nil, the journal has recovered and
    /// the whole state is rewritten. While it cannot write, silences other than acknowledgements are
    /// rejected.
    case journal(failure: String?)
    /// The journal writes, but so slowly that some effects no longer wait for it.
    case diskLag(DiskLag)
    /// An event of the gossip protocol. The caller passes only four cases of `GossipEvent`: `datagram`,
    /// `received` and `ended` come from the sockets, and `localState` is the result of `Effect.encodeState`.
    case gossip(GossipEvent)
    /// Names of peers were resolved.
    case lookedUp(PeerAddresses)
    /// The whole state of another node, decoded as `Effect.decodeState` requested.
    indirect case mesh(PeerState, isJoin: Bool)
    /// Alertmanager's files `silences` and `nflog` were found changed, and were read.
    indirect case imported(SnapshotImport)
    /// These files were written. The stamps identify their contents.
    indirect case stateFiles(SnapshotFileStamps)
    /// Time passed: handle the timers that are due.
    case wake
    /// Shut down gracefully: cancel running deliveries, write the delayed updates of alerts, and leave the
    /// cluster. Until `Effect.hasLeft`, the engine still handles cluster messages.
    case stop
}

/// The response to a request.
package enum Reply: Sendable, Equatable {
    case done
    /// The alerts were accepted, except for those that these error messages describe.
    case alerts(rejections: [String])
    /// The id of the silence that was created or changed.
    case silence(id: String)
    /// The id of an acknowledgement that was created, changed or expired while the journal cannot write, and
    /// the journal's failure. A restart before the journal works again loses the change.
    case inMemory(id: String, failure: String)
    case notFound
    /// The request was rejected, with this error message for the client.
    case refused(String)
    /// The silence is outside the client's `SilencePermission`. The HTTP status is 403.
    case forbidden(String)
    /// Not possible while the journal cannot write. The HTTP status is 503.
    case unavailable(String)
}

/// Everything that the engine asks its caller to do.
package enum Effect: Sendable {
    case reply(RequestID, Reply)
    /// Send a notification, and report exactly one `DeliveryOutcome` for it.
    indirect case deliver(Notification)
    /// Cancel a delivery. No outcome is expected any more.
    case cancel(DeliveryID)
    /// Write a line to the log.
    case log(LogLine)
    /// Send a packet, or open, reply on or close a stream. Other gossip actions never leave the engine.
    case gossip(GossipAction)
    /// Resolve the names of peers, and report exactly one `Input.lookedUp`.
    case lookUp(PeerLookup)
    /// Encode a whole state (`ClusterCodec.encodeFullState`), and report exactly one
    /// `Input.gossip(.localState(_))`.
    indirect case encodeState(ClusterSnapshot)
    /// Decode a whole state (`ClusterCodec.decodeFullState`), and report exactly one `Input.mesh`.
    case decodeState([UInt8], isJoin: Bool)
    /// Write the two snapshot files of Alertmanager, `silences` and `nflog`.
    indirect case export(ClusterSnapshot)
    /// The last effect after `Input.stop`: the node has left the cluster, or waited long enough for that. A
    /// node that runs alone has left at once. Nothing is awaited after it.
    case hasLeft
}

/// The result of one turn.
package struct Turn: Sendable {
    /// The number of the turn. Turns are counted from 1.
    package var number: UInt64 = 0
    /// Changes for the journal, to be written in order as one transaction. Empty while the journal cannot
    /// write.
    package var changes: [Change] = []
    /// The number of responses and notifications of this turn, which wait until all changes so far are on
    /// disk. If it is 0, writing the changes is not urgent.
    package var waiters = 0
    /// Whether a sender such as Prometheus is waiting for a response that waits for the disk. The sender
    /// cannot post its next alerts until it gets that response.
    package var hasWaitingSender = false
    /// What to do now, in order. The changes that these effects confirm are already on disk, with two
    /// exceptions. Repeats of known alerts are written later. And while the disk is slow (`DiskLag`), some
    /// effects do not wait for it.
    package var effects: [Effect] = []
    /// The events whose changes are now on disk, in order. `EngineOptions.events` selects them.
    package var events: [EventBatch] = []
    /// The spans that ended, while tracing is on.
    package var spans: [TraceSpan] = []
    /// A shadow's comparison of its notifications with the cluster's, or nil if that has not changed.
    package var shadowResult: ShadowResult?
    /// The ID that tells this node's cluster from other clusters, or nil if it has not changed. Pass it in
    /// `EngineOptions` after a restart.
    package var installation: UInt64?
    /// Whether the node has received the cluster's state since startup, or has none to wait for. It is
    /// returned here because reading it from another module would copy the whole engine.
    package var hasClusterState = true
    /// What the engine adds to this node's wall clock. It is returned here for the same reason.
    package var clockCorrection = GoDuration.zero
    /// The latest time for the next turn, or nil if only an input requires one. Replaces the time that an
    /// earlier turn returned.
    package var wakeAt: SteadyTime?

    package init() {}
}

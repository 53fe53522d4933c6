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
    /// A person ends alerts. The reply is `notFound` if one of them has begun anew.
    indirect case resolve(Resolution, RequestID)
    /// Create or change a silence.
    indirect case setSilence(SilenceDraft, RequestID)
    /// Expire a silence. The user of the request is for the history.
    indirect case expireSilence(
        id: String, RequestID, user: String? = nil, permission: SilencePermission = .standard)
    /// Bring escalation steps forward. Answered with `done`.
    indirect case escalate(EscalationRequest, RequestID)
    /// A person pages a schedule. The reply is `done` also if the page exists already, and `refused` at a limit.
    indirect case page(PageRequest, RequestID)
    /// A beat for the heartbeat of this name.
    case beat(String, RequestID)
    /// An attempt to send a notification ended.
    case delivered(DeliveryOutcome)
    /// A shadow has rendered a notification, and `failure` says which template failed. The outcome follows.
    indirect case rehearsed(Notification, failure: String?)
    /// A service has said what became of a notification that it had accepted.
    indirect case finalStatus(FinalStatus)
    /// This node has given up fetching the presses of an integration's buttons, or fetches them again.
    case fetching(String, hasFailed: Bool)
    /// Match a part of the alerts with the routes that `reload` will bring. That only shortens its turn.
    indirect case prepareReload(Settings, generation: Int, part: Int)
    /// Use this configuration from now on. Notifications carry its generation.
    indirect case reload(Settings, generation: Int)
    /// The limit on all alerts from now on; 0: none.
    case alertLimit(Int)
    /// The journal cannot write, and `failure` says why; nil: it works again, and gets the whole state anew.
    /// While it cannot write, silences other than acknowledgements are refused.
    case journal(failure: String?)
    /// The journal writes, but so slowly that some effects no longer wait for it.
    case diskLag(DiskLag)
    /// A packet arrived, a stream delivered its message or ended, or the requested encoded state is ready.
    /// Only `datagram`, `received`, `ended` and `localState` come from outside the engine.
    case gossip(GossipEvent)
    /// Names of peers were resolved.
    case lookedUp(PeerAddresses)
    /// The decoded state of another node.
    indirect case mesh(PeerState, isJoin: Bool)
    /// The two snapshot files of Alertmanager were read or written and look like this now.
    indirect case stateFiles(SnapshotFileStamps)
    /// Time passed: handle the timers that are due.
    case wake
    /// Stop in order: cancel running deliveries, write delayed refreshes and leave the cluster. Until
    /// `Effect.hasLeft` the engine still handles messages of the cluster.
    case stop
}

/// The answer to a request.
package enum Reply: Sendable, Equatable {
    case done
    /// Alerts were accepted, except those that these texts describe.
    case alerts(refusals: [String])
    /// The id of the silence that was created or changed.
    case silence(id: String)
    /// The id of an acknowledgement that was created, changed or expired while the journal cannot write, and
    /// the journal's failure. A restart before the journal works again loses the change.
    case inMemory(id: String, failure: String)
    case notFound
    /// Refused, with the error text for the client.
    case refused(String)
    /// The silence lies outside of the client's `SilencePermission`. Answered with status 403.
    case forbidden(String)
    /// Not possible while the journal cannot write. Answered with status 503.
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
    /// Send a packet, open a stream, answer on one or close it. Other gossip actions never leave the engine.
    case gossip(GossipAction)
    /// Resolve the names of peers. Answered once, by `Input.lookedUp`.
    case lookUp(PeerLookup)
    /// Encode a whole state (`ClusterCodec.encodeFullState`). Answered once, by
    /// `Input.gossip(.localState(_))`.
    indirect case encodeState(ClusterSnapshot)
    /// Decode a whole state (`ClusterCodec.decodeFullState`). Answered once, by `Input.mesh`.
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
    /// The number of its answers and notifications, which wait for all changes so far. Without any, these
    /// are in no hurry.
    package var waiters = 0
    /// Whether the answer to a sender that repeats its alerts still waits. Its next post waits behind it.
    package var hasWaitingSender = false
    /// What to do now, in order. What these effects confirm is on disk, but for repeats and a `DiskLag`.
    package var effects: [Effect] = []
    /// What happened, in order, as far as it is on disk now. `EngineOptions.events` selects them.
    package var events: [EventBatch] = []
    /// The spans that ended, while tracing is on.
    package var spans: [TraceSpan] = []
    /// The result of a shadow, if it has changed.
    package var shadowResult: ShadowResult?
    /// The ID of the installation, if it has changed. The next start needs it.
    package var installation: UInt64?
    /// `Alertmanager.hasClusterState` after the turn. Asking the engine from another module would copy it.
    package var hasClusterState = true
    /// When to call the next turn at the latest; replaces the time that an earlier turn returned. nil: when
    /// there is input.
    package var wakeAt: SteadyTime?

    package init() {}
}

import AMGossip
import AMText

/// What `Cluster` handles.
enum ClusterInput: Sendable {
    /// The node looks up its peers and joins the cluster. Must be the first input, and occur once. `isEmpty`
    /// means that the node has started without a journal.
    case start(isEmpty: Bool)
    /// A packet arrived, a stream delivered its message or ended, or the encoded state is ready.
    case gossip(GossipEvent)
    /// Names of peers were resolved.
    case lookedUp(PeerAddresses)
    /// Send a change of this node, which is on disk, to all nodes.
    case publish(ClusterUpdate)
    /// Forward received silences or log entries to other nodes, because some of them were new here. `subject`
    /// identifies the silence or entry, and is nil if there are several.
    case forward([UInt8], kind: ClusterUpdate.Kind, subject: String?)
    /// Pass records on to the node with this name, which their sender cannot reach.
    case relay([UInt8], kind: ClusterUpdate.Kind, to: String)
    /// Send a message about alerts to AMServer nodes, each on its own stream. `alerts` is the number of
    /// alerts in it. `isCompact` means that it is mostly hashes and deltas, so it is not worth compressing.
    /// If it has a `ticket`, its outcome for each node is reported as `ClusterAction.recordsEnded`.
    case share([UInt8], alerts: Int, to: [NodeName], isCompact: Bool, ticket: UInt64?)
    /// Exchange the whole state with one node.
    case exchangeStates
    /// The engine has finished merging the state of another node.
    case merged
    /// The progress of this node's `InitialFetch` has changed.
    case fetched(InitialFetch.Progress)
    /// The newest timestamp in the records that another node sent, to detect a clock that is ahead.
    case newest(Timestamp)
    /// The process was paused or delayed.
    case standstill(StandstillWatch.Standstill)
    /// `wakeAt` has come.
    case wake
    case leave
}

/// What the caller of `Cluster.handle` must do, in order.
enum ClusterAction: Sendable {
    /// Send a packet, or open, respond on or close a stream.
    case transport(GossipAction)
    /// Resolve the names of peers. The result arrives as `lookedUp`.
    case lookUp(PeerLookup)
    /// Encode the silences and the notification log. The result arrives as `gossip(.localState(_))`.
    case encodeState
    /// Decode the state of another node and merge it. Completion is reported as `merged`.
    case decodeState([UInt8], isJoin: Bool)
    /// Merge a message of another node.
    case merge([UInt8])
    /// A node joined, left or changed its metadata.
    case membersChanged
    /// The node may have missed changes of alerts.
    case missedAlerts
    /// A peer has read a message with a ticket, or sending it has failed.
    case recordsEnded(PeerLink.Outcome)
    /// The node may notify now: the cluster has settled, and no catch-up is in progress.
    case resume
    case log(LogLine)
    /// The node has left the cluster, or leaving timed out.
    case left
}

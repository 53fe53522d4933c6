package import AMText

/// Every limit of sharing alerts between AMServer nodes. `AlertSharing` defines the terms.
package struct SharingLimits: Sendable {
    /// The minimum time between two batches.
    package var batchInterval: GoDuration = .milliseconds(100)
    /// The approximate size of one message in bytes. The recipient handles it in one turn, so it is small.
    package var messageBytes = 128 << 10
    /// The maximum number of messages in a batch. It is small because encoding makes several copies of the
    /// batch in memory. After a full batch, the next one follows sooner (`fullBatchInterval`).
    package var batchMessages = 2
    package var fullBatchInterval: GoDuration = .milliseconds(25)
    /// The maximum number of batches that wait for the disk. Further changes wait until one of them is
    /// written.
    package var waitingBatches: UInt64 = 256
    /// How long a node waits for the cluster's first node to send a new or resolved alert, before it sends
    /// the alert itself. It must exceed `batchInterval`, because the first node may take that long to send
    /// its next batch.
    package var announcementWait: GoDuration = .milliseconds(150)
    /// A refresh (an alert's later `endsAt`) is sent at least this long before the `endsAt` that the peers
    /// know.
    package var minRefreshLead: GoDuration = .seconds(2)
    /// How much longer each node delays a refresh than the node before it, so that usually only the first
    /// sends it.
    package var delayPerRank: GoDuration = .seconds(2)
    /// A refresh that is due within this time is sent at once instead of being delayed. This is also the time
    /// between two batches while too many batches wait for the disk.
    package var sweepSpacing: GoDuration = .seconds(1)
    /// How often a node sends offers (the hashes of changed annotations and URLs). A change is offered after
    /// one to three of these intervals.
    package var offerRound: GoDuration = .seconds(2)
    /// An offer that gets no response is repeated after this time.
    package var offerRepeat: GoDuration = .seconds(10)
    /// How often a node sends its status, and compares its alerts with one other node.
    package var heartbeat: GoDuration = .seconds(10)
    /// The maximum number of alerts that one step of a comparison lists.
    package var marksPerStep = 8192
    /// The limits of a peer's `SendWindow`, in bytes. It starts at `messageBytes`.
    package var minWindow = 32 << 10
    package var maxWindow = 8 << 20
    /// The maximum number of steps of one comparison, and the time between them.
    package var steps = 200
    package var stepDelay: GoDuration = .milliseconds(250)
    /// A `GraceTransfer` includes the alerts that expire within this time.
    package var expiryLead: GoDuration = .seconds(30)
    /// Timestamps from peers move this node's `HybridClock` at most this far past its wall clock.
    package var clockReach: GoDuration = .minutes(1)
    /// A peer that sent nothing for this long counts as unreachable (see `unreachablePeerGrace`).
    package var unreachableAfter: GoDuration = .seconds(25)
    /// How long a peer that vanished without announcing a shutdown is assumed to be running behind a network
    /// partition.
    package var lostPeerTimeout: GoDuration = .minutes(2)
    /// While a peer is unreachable, an alert that expires without a resolution from its sender counts as
    /// firing for this much longer, because that peer may have received an update.
    package var unreachablePeerGrace: GoDuration = .seconds(30)
    /// How long a resolved alert is kept after a peer went missing. The peer may return with a copy that
    /// still fires, and the resolved alert then overrides that copy. If the copy would fire for longer than
    /// this, the alert is kept for the whole retention period.
    package var resolvedRetention: GoDuration = .hours(1)
    /// Operators are warned if clocks differ by more than this.
    package var clockTolerance: GoDuration = .seconds(5)
    /// How long configurations may differ before operators are warned, because reloads reach one node after
    /// the other.
    package var configurationGrace: GoDuration = .minutes(1)
    /// Operators are warned if an alert has not been posted to this node for `missingFor`, while at least
    /// `missingRefreshes` updates of it came through other nodes.
    package var missingFor: GoDuration = .minutes(30)
    package var missingRefreshes: UInt8 = 8
    /// How long a node that shuts down keeps sending the records that its peers lack. It leaves time to
    /// close the journal within the 10 s after which `docker stop` kills the process.
    package var shutdownTimeout: GoDuration = .seconds(5)
    /// The maximum number of peers that are remembered, including those that left.
    package var peers = 256

    package init() {}
}

package import AMText

/// Every limit of sharing alerts between AMServer nodes.
package struct SharingLimits: Sendable {
    /// The minimum time between two batches.
    package var batchInterval: GoDuration = .milliseconds(100)
    /// The approximate size of one message in bytes. The recipient handles it in one turn, so it is small.
    package var messageBytes = 128 << 10
    /// The maximum number of messages in a batch, which is in memory several times over while it is encoded.
    /// After a full batch the next one follows sooner.
    package var batchMessages = 2
    package var fullBatchInterval: GoDuration = .milliseconds(25)
    /// The maximum number of batches that wait for the disk. Further changes wait until one of them is
    /// written.
    package var waitingBatches: UInt64 = 256
    /// How long a node may wait for the first one to announce an alert. It exceeds `batchInterval`, for which the
    /// first node may have to wait.
    package var announcementWait: GoDuration = .milliseconds(150)
    /// A refresh is sent at least this long before the `endsAt` that the others know.
    package var minRefreshLead: GoDuration = .seconds(2)
    /// If all nodes have the same refresh, how long each waits for the one before it to send it.
    package var delayPerRank: GoDuration = .seconds(2)
    /// The minimum time between two checks of delayed refreshes.
    package var sweepSpacing: GoDuration = .seconds(1)
    /// The time between two rounds of offers. New details are offered after one to three of them.
    package var offerRound: GoDuration = .seconds(2)
    /// An offer that gets no response is repeated after this time.
    package var offerRepeat: GoDuration = .seconds(10)
    /// How often a node sends its status, and compares its alerts with one other node.
    package var heartbeat: GoDuration = .seconds(10)
    /// The maximum number of alerts that one step of a comparison lists.
    package var marksPerStep = 8192
    /// The approximate size in bytes of the records that one step of a comparison sends.
    package var recordsPerStep = 4 << 20
    /// The maximum number of steps of one comparison, and the time between them.
    package var steps = 200
    package var stepDelay: GoDuration = .milliseconds(250)
    /// Received stamps move this node's stamps no further than this past its own clock.
    package var clockReach: GoDuration = .minutes(1)
    /// A peer that sent nothing for this long may know alerts that this node does not know.
    package var unreachableAfter: GoDuration = .seconds(25)
    /// How long a peer that left without a goodbye is assumed to be running behind a network partition.
    package var lostFor: GoDuration = .minutes(2)
    /// While there is such a peer, an expired alert counts as firing for this long.
    package var lapseGrace: GoDuration = .seconds(30)
    /// How long a resolved alert is kept for a peer that is missing. If that peer's copy would still fire
    /// after this time, the alert is kept for the whole retention period.
    package var keepsEnded: GoDuration = .hours(1)
    /// Operators are warned if clocks differ by more than this.
    package var clockTolerance: GoDuration = .seconds(5)
    /// How long configurations may differ before operators are warned, because reloads reach one node after
    /// the other.
    package var configurationGrace: GoDuration = .minutes(1)
    /// Operators are warned if a sender has not reached this node for this long, while other nodes received
    /// this many refreshes from it.
    package var missingFor: GoDuration = .minutes(30)
    package var missingRefreshes: UInt8 = 8
    /// The maximum number of peers that are remembered, including those that left.
    package var peers = 256

    package init() {}
}

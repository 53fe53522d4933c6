package import AMCore

/// The faults between the nodes of a run. As in `FaultPlan`, each kind is absent from some runs.
package struct NetworkFaultPlan: Sendable, Equatable {
    /// The minimum and maximum latency of packets. All times are in seconds.
    package var fastest = 0.001
    package var slowest = 0.02
    /// The probability that a packet is lost, duplicated, or delayed behind others. For streams this only
    /// adds latency.
    package var loss = 0.0
    package var duplication = 0.0
    package var reordering = 0.0
    /// The mean time between two partitions, or zero for none.
    package var partitions = 0.0
    /// The longest partition.
    package var maxPartitionDuration = 300.0
    /// The probability that a partition affects only one direction.
    package var oneWay = 0.0
    /// The largest error of a node's clock at its start.
    package var clockSkew = 0.0
    /// The delay of changes in the name service.
    package var staleness = 0.0
    /// The probability that a lookup fails.
    package var failedLookups = 0.0
    /// Whether nodes can have another address, or another name, after a restart.
    package var movesAddresses = false
    package var changesNames = false
    /// The mean time between two startups of another cluster's node at a former address of this cluster, or
    /// zero for none.
    package var strangers = 0.0
    /// The longest time to encode or decode a full state.
    package var slowestCodec = 0.02
    /// The link through which each machine sends, or nil if its bandwidth is unlimited.
    package var link: ThinLink?

    /// No faults.
    package init() {}

    /// Random faults.
    package init(using random: inout SeededRandom) {
        func maybe(_ value: Double) -> Double {
            random.fraction() < 0.5 ? 0 : value * (0.3 + random.fraction())
        }
        slowest = random.fraction() < 0.6 ? 0.02 : 0.4
        loss = maybe(0.2)
        duplication = maybe(0.1)
        reordering = maybe(0.1)
        partitions = maybe(800)
        maxPartitionDuration = random.fraction() < 0.7 ? 60 : 900
        oneWay = random.fraction() < 0.5 ? 0 : 0.5
        clockSkew = random.fraction() < 0.7 ? 0 : maybe(1_800)
        staleness = maybe(60)
        failedLookups = maybe(0.3)
        movesAddresses = random.fraction() < 0.3
        changesNames = random.fraction() < 0.3
        strangers = maybe(900)
        slowestCodec = random.fraction() < 0.8 ? 0.02 : 2
    }
}

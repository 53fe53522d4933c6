package import AMCore
internal import AMText

/// Everything that is decided before a run, by a seed or by a scene.
package struct Plan: Sendable {
    package var seed: UInt64
    /// The length of the run, in seconds.
    package var seconds: Double
    /// The end of the faults, in seconds of the run.
    package var faultsEndAt: Double
    /// The second of the run at which the strict phase starts, in which duplicate notifications are errors.
    /// If nil, a cluster enters it once it has settled after `faultsEndAt`.
    package var strictFrom: Double?
    package var faultPlan: FaultPlan
    package var network: NetworkFaultPlan
    package var cluster: ClusterPlan
    package var workload: Workload
    package var injectedBug: InjectedBug?
    /// The interval of garbage collection for alerts, silences and log entries, or nil for the default.
    var upkeep: GoDuration?

    /// A random plan. Worlds with several nodes are shorter, because they take longer to simulate.
    package init(seed: UInt64, hours: Double, using random: inout SeededRandom, nodes: Int? = nil) {
        self.seed = seed
        let drawn = FaultPlan(using: &random)
        faultPlan = drawn
        network = NetworkFaultPlan(using: &random)
        cluster = ClusterPlan(using: &random)
        if let nodes { cluster.nodes = nodes }
        if cluster.peers == .addresses { network.movesAddresses = false }
        seconds = hours * 3_600
        if cluster.nodes > 1 { seconds = max(3_000, seconds / 2) }
        faultsEndAt = seconds * (cluster.nodes > 1 ? 0.4 : 0.5)
        workload = Workload(using: &random, seconds: seconds)
        workload.hasValues = seed % 4 != 1
    }

    /// Gives all routes a `group_interval` of ten seconds, and lets responses take up to 45 seconds until the
    /// faults end. The first integration of each receiver may wait for them, and the others may not.
    mutating func slowDownReceivers() {
        faultPlan.slowestResponse = 45
        workload.settings = workload.settings.map { original in
            var settings = original
            settings.route.groupInterval = .seconds(10)
            for i in settings.route.children.indices {
                settings.route.children[i].groupInterval = .seconds(10)
            }
            for i in settings.receivers.indices {
                settings.receivers[i].integrations[0].minAttemptTime = .minutes(1)
            }
            return settings
        }
    }

    /// Gives each receiver one more integration, which has a `pause`, and lets many attempts fail until the
    /// faults end.
    mutating func addQueues() {
        faultPlan.serverErrors = 0.4
        for i in workload.settings.indices {
            for j in workload.settings[i].receivers.indices {
                let index = workload.settings[i].receivers[j].integrations.count
                var chat = IntegrationRef(kind: "webhook", index: index, sendResolved: true)
                chat.pause = .seconds(5)
                workload.settings[i].receivers[j].integrations.append(chat)
            }
        }
    }

    /// A plan without random faults, for a scene. `faultsEndAt` is infinite, so that the run never undoes the
    /// faults that the scene injects.
    package init(seconds: Double, cluster: ClusterPlan, workload: Workload, seed: UInt64 = 1) {
        self.seed = seed
        self.seconds = seconds
        faultsEndAt = .infinity
        faultPlan = FaultPlan()
        network = NetworkFaultPlan()
        self.cluster = cluster
        self.workload = workload
    }
}

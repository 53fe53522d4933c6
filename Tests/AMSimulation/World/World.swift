import AMBytes
package import AMCore
internal import AMGossip
internal import AMText

/// A simulation of nodes, clients, receivers, time and faults. The seed determines the whole run.
package struct World {
    indirect enum Event {
        case wake(ProcessID, at: SteadyTime)
        case commit(ProcessID, turn: UInt64)
        case probe(ProcessID)
        /// An input that arrives with a delay, because the server had to prepare it, such as a DNS result.
        case input(ProcessID, Input)
        case network(NetworkEvent)
        case post(sender: Int)
        case arrive(machine: Int, [Posted])
        case accepted(ProcessID, Notification, getsResponse: Bool)
        case outcome(ProcessID, DeliveryOutcome, of: Notification)
        case crash
        case restart(machine: Int)
        case breakDisk
        case healDisk(machine: Int)
        case jumpClock
        case standstill
        case resume(machine: Int, number: Int)
        case setClock(machine: Int, by: GoDuration)
        case reload
        case reloadOne(machine: Int)
        case startSilence(Int)
        case endSilence(Int)
        case partition
        case heal(number: Int)
        case publish([String: [Endpoint]])
        case stranger
        case endFaults
        case strict
    }
    /// What a request contains.
    enum RequestContent {
        case alerts([PostedAlert])
        case silence(workloadIndex: Int)
        case endOfSilence(workloadIndex: Int)
        /// Any other request. Its reply is stored in `replies`, for a scene to read.
        case anything
    }

    package let plan: Plan
    /// Scenes may change the faults during a run.
    package var faultPlan: FaultPlan
    package var network: NetworkFaultPlan
    let workload: Workload
    let injectedBug: InjectedBug?
    var randomSource: SeededRandom
    var queue = TimeOrderedQueue<Int64, Event>()
    /// The current time, in nanoseconds of the run.
    var time: Int64 = 0
    var machines: [Machine] = []
    var processCount = 0
    var connections = SimulatedNetwork()
    var names = NameService()
    var haveFaultsEnded = false
    var isStrict = false
    var hasStarted = false
    /// Whether `runSuspensions` is at work. No other node is paused meanwhile.
    var isSuspending = false
    /// The number of pauses so far.
    var standstills = 0
    var generation = 0
    var requests: [RequestID: (process: ProcessID, asked: RequestContent)] = [:]
    var nextRequest: UInt64 = 1
    /// The replies to the requests that scenes have made.
    var replies: [RequestID: Reply] = [:]
    /// Deliveries that their nodes cancelled.
    var cancelled: [ProcessID: Set<DeliveryID>] = [:]
    /// The ids of created silences, by their index in the workload.
    var silenceIDs: [Int: String] = [:]
    /// The posted form of each alert in the workload.
    var bodies: [AlertBody]
    /// When senders posted new descriptions in the strict phase. In ascending order, in seconds of the run.
    var valuesPosted: [Double] = []
    /// The encoded size of the memberlist user messages (state updates) that nodes have written to streams,
    /// in bytes.
    package internal(set) var messageBytes = 0
    /// Alerts that scenes post besides the workload.
    var known: Set<Fingerprint> = []
    var checkers = Checkers()
    var digest = ContentDigest()
    var turns = 0
    /// Accepted notifications, if `keepsNotifications`.
    package internal(set) var notifications: [ReceivedNotification] = []
    /// All that nodes sent, accepted or not, if `keepsNotifications`, in order.
    var attempts: [ReceivedNotification] = []
    package var keepsNotifications = false
    var outages: [Outage] = []
    var chatBot: RateLimitedChatBot?
    /// Machines that act as an Alertmanager: they share no alerts and have no heartbeats.
    var originals: Set<Int> = []
    /// The configuration with which `originals` start, or nil to use the same as the other nodes.
    var originalSettings: Settings?
    package var isTraced = false
    /// All events and effects, one a line, if `isTraced`.
    package private(set) var trace: [String] = []

    static let start = Timestamp(seconds: 1_800_000_000)

    /// A random world.
    /// - Parameter nodes: The number of nodes, or nil to let the seed decide.
    package init(
        seed: UInt64, hours: Double, nodes: Int? = nil, hasSlowReceivers: Bool = false,
        hasQueues: Bool = false,
        injectedBug: InjectedBug? = nil
    ) {
        var random = SeededRandom(seed: seed)
        var plan = Plan(seed: seed, hours: hours, using: &random, nodes: nodes)
        plan.injectedBug = injectedBug
        if hasSlowReceivers { plan.slowDownReceivers() }
        if hasQueues { plan.addQueues() }
        self.init(plan, random)
    }

    package init(_ plan: Plan) { self.init(plan, SeededRandom(seed: plan.seed)) }

    private init(_ plan: Plan, _ random: SeededRandom) {
        self.plan = plan
        self.randomSource = random
        faultPlan = plan.faultPlan
        network = plan.network
        workload = plan.workload
        injectedBug = plan.injectedBug
        bodies = plan.workload.timelines.map {
            AlertBody(labels: $0.labels, annotations: [:], generatorURL: "")
        }
        for number in 0..<plan.cluster.nodes { addMachine("node-\(number)", isStranger: false) }
        for number in 0..<plan.cluster.strangers { addMachine("other-\(number)", isStranger: true) }
        checkers.begin(machines.count)
        if plan.cluster.sharesAlerts { checkers.clockLeads = clusterNodes.map { _ in .zero } }
    }

    var seconds: Double { plan.seconds }
    /// The current time, in seconds of the run.
    package var second: Double { Double(time) / 1e9 }
    /// The correct time, which all senders use.
    var trueWall: Timestamp { Self.start + GoDuration(nanoseconds: time) }
    var isCluster: Bool { plan.cluster.nodes > 1 }
    /// The nodes of the checked cluster, without those of another one.
    var clusterNodes: Range<Int> { 0..<plan.cluster.nodes }

    func now(_ machine: Int) -> Now {
        let machine = machines[machine]
        return Now(
            wall: trueWall + machine.clockError, steady: SteadyTime(nanoseconds: time + machine.steadyStart))
    }

    func isRunning(_ process: ProcessID) -> Bool { machines[process.machine].node?.life == process.life }

    /// Runs to the end and checks the result.
    package mutating func run() -> Report {
        runSuspensions()
        run(until: seconds)
        return finish()
    }

    /// Runs until the given second of the run.
    package mutating func run(until second: Double) {
        begin()
        let end = Int64(second * 1e9)
        while checkers.faults.count < 20, let (at, event) = queue.next(upTo: end) {
            time = max(time, at)
            handle(event)
        }
        time = max(time, end)
    }

    /// Checks the current state.
    package mutating func finish() -> Report {
        checkEnd()
        return Report(
            seed: plan.seed, faults: checkers.faults, faultPlan: faultPlan, network: network,
            cluster: plan.cluster, notified: checkers.accepted, crossed: checkers.crossed, turns: turns,
            messageBytes: messageBytes,
            digest: digest.value, lastRandom: randomSource.next())
    }

    private mutating func begin() {
        guard !hasStarted else { return }
        hasStarted = true
        for machine in machines.indices {
            after(machine == 0 ? 0 : randomSource.fraction() * 3, .restart(machine: machine))
        }
        for sender in 0..<workload.senders {
            after(randomSource.fraction() * workload.resend, .post(sender: sender))
        }
        for i in workload.silences.indices {
            queue.add(.startSilence(i), at: Int64(workload.silences[i].at * 1e9))
            if let end = workload.silences[i].endedAt { queue.add(.endSilence(i), at: Int64(end * 1e9)) }
        }
        if plan.faultsEndAt < .infinity {
            queue.add(.endFaults, at: Int64(plan.faultsEndAt * 1e9))
            if isCluster { queue.add(.strict, at: Int64((plan.faultsEndAt + settling) * 1e9)) }
        }
        if let from = plan.strictFrom { queue.add(.strict, at: Int64(from * 1e9)) }
        scheduleNext(.crash, faultPlan.crashes)
        scheduleNext(.breakDisk, faultPlan.diskFailures)
        scheduleNext(.jumpClock, faultPlan.clockJumps)
        scheduleNext(.standstill, faultPlan.standstills)
        scheduleNext(.reload, faultPlan.reloads)
        if isCluster { scheduleNext(.partition, network.partitions) }
        if plan.cluster.strangers > 0 { scheduleNext(.stranger, network.strangers) }
    }

    mutating func after(_ seconds: Double, _ event: Event) {
        queue.add(event, at: time + Int64(seconds * 1e9))
    }

    /// Schedules the next fault of a kind, unless the plan has none or the faults have ended.
    /// - Parameter mean: The mean time between two of them, in seconds.
    mutating func scheduleNext(_ event: Event, _ mean: Double) {
        if mean > 0, !haveFaultsEnded { after(mean * (0.2 + 1.6 * randomSource.fraction()), event) }
    }

    mutating func trace(_ text: @autoclosure () -> String) {
        if isTraced { trace.append("\(second): \(text())") }
    }

    /// Runs a turn of a node and performs its effects.
    mutating func turn(_ machine: Int, _ inputs: [Input]) {
        if machines[machine].standstill != nil { return keep(.inputs(inputs), for: machine) }
        let now = now(machine)
        guard let node = machines[machine].node else { return }
        let turn = node.turn(inputs, at: now)
        if let id = turn.installation, !machines[machine].disk.isBroken {
            machines[machine].disk.installation = id
        }
        turns += 1
        for change in turn.changes { digest.add(change) }
        let process = ProcessID(machine: machine, life: node.life)
        let (timeInUse, position) = node.read { ($0.timeInUse, $0.position) }
        checkers.recordTime(now.wall, inUse: timeInUse, on: machine, at: second)
        checkers.watch(changes(of: turn, machine), on: machine, wall: now.wall, at: second)
        if let position, position != machines[machine].positions.last?.position {
            machines[machine].positions.append((second, position))
        }
        trace("turn \(turn.number) of \(machine): \(inputs.map(Self.summary)), \(turn.changes.count) changes")
        if !turn.changes.isEmpty {
            after(
                0.0002 + randomSource.fraction() * (haveFaultsEnded ? 0.02 : faultPlan.slowestCommit),
                .commit(process, turn: turn.number))
        }
        plan(turn.wakeAt, process)
        for effect in turn.effects { perform(effect, process) }
    }

    /// Returns a turn's changes for the checks. While the journal cannot write, turns have no changes, so
    /// this returns the whole state instead.
    private func changes(of turn: Turn, _ machine: Int) -> [Change] {
        guard let node = machines[machine].node, node.value.journalFailure != nil else { return turn.changes }
        var state: [Change] = [.startOver]
        node.value.addAlertsAndSilences(to: &state)
        return state
    }

    private mutating func plan(_ wakeAt: SteadyTime?, _ process: ProcessID) {
        guard wakeAt != machines[process.machine].alarm else { return }
        machines[process.machine].alarm = wakeAt
        guard let wakeAt else { return }
        let at = wakeAt.nanoseconds - machines[process.machine].steadyStart
        queue.add(.wake(process, at: wakeAt), at: max(at, time))
    }

    private mutating func perform(_ effect: Effect, _ process: ProcessID) {
        trace("effect of \(process.machine): \(Self.summary(effect))")
        switch effect {
        case .reply(let id, let reply): replyArrives(id, reply)
        case .deliver(let notification): deliver(notification, process)
        case .cancel(let id):
            cancelled[process, default: []].insert(id)
            // A paused node cancels an attempt long after it has arrived.
            for i in notifications.indices
            where notifications[i].process == process && notifications[i].notification.id == id {
                notifications[i].hasResponse = false
            }
        case .gossip(let action): perform(action, process)
        case .lookUp(let question): lookUp(question, process)
        case .encodeState(let snapshot): encode(snapshot, process)
        case .decodeState(let bytes, let isJoin): decode(bytes, isJoin: isJoin, process)
        case .export(let snapshot): export(snapshot)
        case .hasLeft: if machines[process.machine].isStopping { crash(process.machine) }
        case .log(let line):
            if line.level == .error, line.message != "Notify for alerts failed" {
                checkers.fault("an error was logged at \(second) by \(process.machine): \(line.message)")
            }
            if line.level == .warn { checkWarning(line.message, of: process.machine) }
        }
    }
}

/// The result of a run.
package struct Report: Sendable, Equatable {
    package var seed: UInt64
    /// The failed checks. Empty if the run passed.
    package var faults: [String]
    package var faultPlan: FaultPlan
    package var network: NetworkFaultPlan
    package var cluster: ClusterPlan
    /// The number of accepted notifications.
    package var notified: Int
    /// How many of them repeated a notification that another node sent at the same time.
    package var crossed: Int
    package var turns: Int
    /// The encoded size of the memberlist user messages (state updates) that nodes wrote to streams, in
    /// bytes.
    package var messageBytes: Int
    /// A digest of all events.
    package var digest: UInt64
    /// The next random number after the run. It shows whether two runs have drawn equally many random
    /// numbers.
    package var lastRandom: UInt64
    /// The switches of an `OnCallRun`, or nil for other runs.
    package var switches: [Switch]?
    /// How many messages of an `OnCallRun` were compared with what really fired (`judged`), and how many were
    /// not, because they came during random faults (`unjudged`).
    package var judged = 0
    package var unjudged = 0
    /// How many judged messages also had their timing checked, because no shutdown, pause or partition was
    /// near.
    package var timed = 0
}

/// A notification that a receiver accepted.
package struct ReceivedNotification: Sendable {
    /// The arrival time, in seconds of the run.
    package var second: Double
    package var machine: Int
    package var notification: Notification
    /// Whether its node was still waiting when the response came.
    var hasResponse = true
    /// Each process numbers its notifications from 1.
    var process: ProcessID?

    /// One notification for each group that this one bundles.
    var parts: [ReceivedNotification] {
        notification.parts.map { ReceivedNotification(second: second, machine: machine, notification: $0) }
    }

    /// Whether its node abandoned this notification and then sent `other`, which reached the receiver first.
    func wasOvertaken(by other: ReceivedNotification) -> Bool {
        !hasResponse && machine == other.machine && notification.id < other.notification.id
            && notification.flushedAt <= other.notification.flushedAt
    }

    /// When its flush began, in seconds of the run.
    var flushSecond: Double { (notification.flushedAt - World.start).inSeconds }
}

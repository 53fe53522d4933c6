import AMBytes
import AMCore
import AMEngineTesting
import AMGossip
import AMTesting
import AMText

/// Several engines in simulated time, connected by a network that carries encoded messages. Commits take a
/// little time.
struct SharingNetwork {
    struct Node {
        @Boxed var value: Alertmanager
        let name: String
        let endpoint: Endpoint
        @Boxed var disk = JournalContents()
        /// How far its wall clock is ahead.
        var skew = GoDuration.zero
        var isUp = true
        /// Only nodes with the same value reach each other.
        var group = 0
        /// The number of its current process. Events for an earlier one are dropped.
        var process = 0
        var wakes = 0
        @Boxed var options: EngineOptions
        var logs: [LogLine] = []
        /// How long a commit takes, in milliseconds.
        var commitDelay: Int64 = 2
        var durableUpTo: UInt64 = 0
        var check = EngineCheck()

        mutating func turn(_ inputs: [Input], at moment: Now) -> Turn {
            let turn = value.turn(inputs, at: moment, durableUpTo: durableUpTo)
            for change in turn.changes { disk.apply(change) }
            check.verify(value, disk, after: turn)
            return turn
        }
    }

    /// A notification, when it was sent and by which node.
    struct SentNotification {
        let seconds: Double
        let node: Int
        let notification: AMCore.Notification
    }

    /// A message between AMServer nodes.
    struct SentMessage {
        let from: Int
        let to: Int
        let data: [UInt8]
        let isCompressed: Bool
    }

    private enum Event {
        case wake(number: Int)
        case inputs([Input])
        case committed(turn: UInt64)
        case packet(from: Int, [UInt8])
        case request(from: Int, process: Int, Dial)
    }

    private struct Entry {
        let node: Int
        let process: Int
        let event: Event
    }

    var nodes: [Node] = []
    var sent: [SentNotification] = []
    /// Empty unless `keepsMessages`.
    private(set) var messages: [SentMessage] = []
    var keepsMessages = false
    /// How long an attempt of a node takes.
    var responseMilliseconds: (Int, AMCore.Notification) -> Int64 = { _, _ in 10 }
    /// The nodes that the configured peers of a node stand for; by default all.
    var peerLists: [Int: [Int]] = [:]
    /// How many of 1000 streams with user messages fail.
    var brokenStreams = 0
    /// How much longer user messages take, in milliseconds.
    var streamDelay: Int64 = 0
    /// How many more milliseconds a node's message about alerts takes, or nil if its stream fails.
    var transit: ((_ from: Int, PeerMessage) -> Int64?)?
    /// The time since the beginning, in nanoseconds.
    private(set) var now: Int64 = 0
    /// The number of user messages on streams.
    private(set) var streams = 0
    var random: TestRandom
    let settings: Settings
    private var queue = TimeOrderedQueue<Int64, Entry>()
    private var connections: [UInt64: (node: Int, process: Int, id: StreamID)] = [:]
    private var nextConnection: UInt64 = 1
    private var nextRequest: UInt64 = 1

    static let epoch = Timestamp(seconds: 1_800_000_000)

    init(seed: UInt64 = 1, settings: Settings = .simple(wait: 5, interval: 60)) {
        random = TestRandom(seed: seed)
        self.settings = settings
    }

    var seconds: Double { Double(now) / 1e9 }

    /// The correct wall clock time this many seconds after the beginning.
    func wall(_ seconds: Double) -> Timestamp { Self.epoch + GoDuration(nanoseconds: Int64(seconds * 1e9)) }

    private func moment(_ node: Int) -> Now {
        Now(
            wall: Self.epoch + GoDuration(nanoseconds: now) + nodes[node].skew,
            steady: SteadyTime(nanoseconds: now + 1_000_000_000))
    }

    /// Adds a node, starts it and lets it join the others.
    mutating func add(
        _ name: String, skew: GoDuration = .zero, settings own: Settings? = nil,
        change: (inout ClusterSettings) -> Void = { _ in },
        options tune: (inout EngineOptions) -> Void = { _ in }
    ) {
        let number = nodes.count
        guard let address = IPAddress([10, 0, 0, UInt8(number + 1)]) else { return }
        let endpoint = Endpoint(address, 9094)
        var cluster = ClusterSettings(
            gossip: GossipSettings(name: NodeName(name), advertised: endpoint), peers: ["first:9094"])
        // These tests simulate hours, so gossip less often than usual.
        cluster.gossip.gossipInterval = .seconds(1)
        cluster.gossip.probeInterval = .seconds(4)
        cluster.gossip.form.isCompressing = false
        cluster.settleTimeout = .seconds(5)
        change(&cluster)
        var options = EngineOptions(dispatchAt: SteadyTime(nanoseconds: now + 1_000_000_000))
        options.cluster = cluster
        tune(&options)
        let start = Now(
            wall: Self.epoch + GoDuration(nanoseconds: now) + skew,
            steady: SteadyTime(nanoseconds: now + 1_000_000_000))
        let value = Alertmanager(
            options: options, settings: own ?? settings, randomSource: SeededRandom(seed: UInt64(number) + 1),
            now: start)
        nodes.append(
            Node(value: value, name: name, endpoint: endpoint, skew: skew, options: options))
        turn(number, [.wake])
    }

    /// Kills the process, which does not leave the cluster.
    mutating func kill(_ number: Int) { nodes[number].isUp = false }

    mutating func start(_ number: Int, settings new: Settings? = nil) {
        nodes[number].isUp = true
        nodes[number].process += 1
        nodes[number].durableUpTo = 0
        nodes[number].options.dispatchAt = moment(number).steady
        nodes[number].value = Alertmanager(
            options: nodes[number].options, settings: new ?? nodes[number].value.settings,
            recovered: nodes[number].disk, randomSource: SeededRandom(seed: UInt64(now)), now: moment(number))
        turn(number, [.wake])
    }

    /// Starts the node as a server does after repeated crashes soon after startup.
    mutating func start(_ number: Int, shortStarts: Int) {
        nodes[number].isUp = true
        nodes[number].process += 1
        nodes[number].durableUpTo = 0
        nodes[number].value = nodes[number].disk.engine(
            nodes[number].options, settings, at: moment(number), shortStarts: shortStarts)
        turn(number, [.wake])
    }

    /// Posts an alert with any labels to one node.
    mutating func post(_ labels: LabelSet, to number: Int) {
        post(AlertBatch(alerts: [PlainAlert(labels: labels)], now: moment(number).wall), to: number)
    }

    mutating func post(_ intake: AlertBatch, to number: Int) {
        nextRequest += 1
        turn(number, [.alerts(intake, RequestID(number: nextRequest))])
    }

    mutating func set(_ draft: SilenceDraft, on number: Int) {
        nextRequest += 1
        turn(number, [.setSilence(draft, RequestID(number: nextRequest))])
    }

    /// Shuts the node down gracefully, with some time to leave the cluster.
    mutating func stop(_ number: Int) {
        turn(number, [.stop])
        run(to: seconds + 5)
        nodes[number].isUp = false
    }

    /// Sets the wall clock of a node.
    mutating func setClock(_ number: Int, ahead skew: GoDuration) { nodes[number].skew = skew }

    /// Suspends a node. What is sent to it meanwhile is lost.
    mutating func standStill(_ number: Int, until seconds: Double) {
        nodes[number].isUp = false
        run(to: seconds)
        nodes[number].isUp = true
        turn(number, [.wake])
    }

    mutating func reload(_ number: Int, _ settings: Settings) {
        turn(number, [.reload(settings, generation: 1)])
    }

    /// Posts an alert to one node.
    mutating func post(
        _ name: String, to number: Int, from: Double? = nil, until: Double? = nil, annotations: LabelSet = [:]
    ) {
        guard nodes[number].isUp else { return }
        let alert = PlainAlert(
            labels: ["alertname": name], annotations: annotations, startsAt: from.map { wall($0) },
            endsAt: until.map { wall($0) })
        nextRequest += 1
        let intake = AlertBatch(
            alerts: [alert], now: moment(number).wall, resolveTimeout: settings.resolveTimeout)
        turn(number, [.alerts(intake, RequestID(number: nextRequest))])
    }

    mutating func run(to seconds: Double) {
        let end = Int64(seconds * 1e9)
        while let (at, entry) = queue.next(upTo: end) {
            now = max(now, at)
            take(entry)
        }
        now = max(now, end)
    }

    private mutating func later(_ node: Int, _ milliseconds: Int64, _ event: Event) {
        put(now + milliseconds * 1_000_000, node, event)
    }

    private mutating func put(_ at: Int64, _ node: Int, _ event: Event) {
        queue.add(Entry(node: node, process: nodes[node].process, event: event), at: at)
    }

    private mutating func take(_ entry: Entry) {
        let node = entry.node
        guard nodes[node].isUp, nodes[node].process == entry.process else { return }
        switch entry.event {
        case .wake(let number): if nodes[node].wakes == number { turn(node, [.wake]) }
        case .inputs(let inputs): turn(node, inputs)
        case .committed(let number):
            nodes[node].durableUpTo = max(nodes[node].durableUpTo, number)
            turn(node, [])
        case .packet(let from, let bytes):
            if canReach(from, node) { turn(node, [.gossip(.datagram(from: nodes[from].endpoint, bytes))]) }
        case .request(let from, let process, let dial): accept(dial, from: from, process: process, node)
        }
    }

    private func canReach(_ a: Int, _ b: Int) -> Bool {
        nodes[a].isUp && nodes[b].isUp && nodes[a].group == nodes[b].group
    }

    mutating func turn(_ node: Int, _ inputs: [Input]) {
        let moment = moment(node)
        let turn = nodes[node].turn(inputs, at: moment)
        if let id = turn.installation { nodes[node].options.installation = id }
        nodes[node].wakes += 1
        if let wake = turn.wakeAt {
            let at = max(wake.nanoseconds - 1_000_000_000, now)
            put(at == now ? now + 1 : at, node, .wake(number: nodes[node].wakes))
        }
        for effect in turn.effects { perform(effect, node) }
        if !turn.changes.isEmpty { later(node, nodes[node].commitDelay, .committed(turn: turn.number)) }
    }

    private mutating func perform(_ effect: Effect, _ node: Int) {
        switch effect {
        case .gossip(.send(let to, let bytes)):
            guard let peer = nodes.firstIndex(where: { $0.endpoint == to }) else { return }
            later(peer, 1 + Int64(random.below(3)), .packet(from: node, bytes))
        case .gossip(.dial(let dial)): self.dial(dial, node)
        case .gossip(.reply(let reply)):
            guard case .accepted(let number) = reply.id, let back = connections[number] else { return }
            let event = Self.read(reply.bytes, StreamReader.dialling(), back.id)
            if nodes[back.node].process == back.process { later(back.node, 2, .inputs([.gossip(event)])) }
        case .gossip: break
        case .encodeState(let snapshot):
            later(node, 1, .inputs([.gossip(.localState(snapshot.encoded()))]))
        case .decodeState(let bytes, let isJoin):
            later(node, 1, .inputs([.mesh(PeerState(decoding: bytes), isJoin: isJoin)]))
        case .lookUp(let lookup):
            let listed = nodes.indices.filter { peerLists[node]?.contains($0) != false }
            let found = PeerAddresses(purpose: lookup.purpose, endpoints: listed.map { nodes[$0].endpoint })
            later(node, 1, .inputs([.lookedUp(found)]))
        case .deliver(let notification):
            sent.append(SentNotification(seconds: seconds, node: node, notification: notification))
            let outcome = DeliveryOutcome(id: notification.id, result: .delivered(keep: nil), seconds: 0.01)
            later(node, responseMilliseconds(node, notification), .inputs([.delivered(outcome)]))
        case .log(let line): nodes[node].logs.append(line)
        case .reply, .cancel, .export, .hasLeft: break
        }
    }

    private mutating func dial(_ dial: Dial, _ node: Int) {
        guard let peer = nodes.firstIndex(where: { $0.endpoint == dial.to }) else { return }
        let isBroken = !dial.awaitsReply && random.below(1000) < brokenStreams
        guard !isBroken, canReach(node, peer), let extra = transitTime(of: dial, from: node) else {
            later(node, 500, .inputs([.gossip(.ended(dial.id, .failed("unreachable")))]))
            return
        }
        if !dial.awaitsReply { streams += 1 }
        if keepsMessages, case .user(let bytes) = dial.message,
            let part = try? ClusterCodec.decodePart(bytes),
            part.key == PeerMessage.key
        {
            let isCompressed = dial.bytes != dial.message.plain(.v2)
            messages.append(SentMessage(from: node, to: peer, data: part.data, isCompressed: isCompressed))
        }
        let delay = 1 + Int64(random.below(20)) + (dial.awaitsReply ? 0 : streamDelay)
        later(peer, delay + extra, .request(from: node, process: nodes[node].process, dial))
    }

    private func transitTime(of dial: Dial, from node: Int) -> Int64? {
        guard let transit, case .user(let bytes) = dial.message,
            let part = try? ClusterCodec.decodePart(bytes), part.key == PeerMessage.key,
            let message = try? PeerMessage(parsing: part.data)
        else { return 0 }
        return transit(node, message)
    }

    private mutating func accept(_ dial: Dial, from: Int, process: Int, _ node: Int) {
        guard canReach(from, node), nodes[from].process == process else { return }
        let number = nextConnection
        nextConnection += 1
        connections[number] = (from, process, dial.id)
        if !dial.awaitsReply { later(from, 1, .inputs([.gossip(.ended(dial.id, .written))])) }
        let label = nodes[node].options.cluster?.gossip.form.label ?? []
        let event = Self.read(dial.bytes, StreamReader.accepting(label: label), .accepted(number))
        turn(node, [.gossip(event)])
    }

    private static func read(_ bytes: [UInt8], _ reader: StreamReader, _ id: StreamID) -> GossipEvent {
        var reader = reader
        do throws(WireError) {
            if let message = try reader.add(bytes[...]) { return .received(id, message) }
            return .ended(id, .failed("closed too early"))
        } catch {
            return .ended(id, .unreadable(error))
        }
    }
}

extension SharingNetwork {
    /// The firing alerts of a node: name, times and annotations, sorted by name.
    func listed(_ node: Int) -> [String] {
        let view = nodes[node].value.view()
        var lines: [String] = []
        let moment = moment(node).wall
        view.alerts.forEach { _, alert in
            guard let alert, !alert.times.isResolved(at: moment) else { return }
            let name = view.labels.value(of: "alertname", in: alert.labels)
            let span = (alert.times.startsAt - Self.epoch).inSeconds
            let end = (alert.times.endsAt - Self.epoch).inSeconds
            lines.append("\(name) \(span) \(end) \(alert.annotationsAndURL.annotations)")
        }
        return lines.sorted()
    }

    /// The names and annotations of a node's firing alerts.
    func names(_ node: Int) -> [String] {
        listed(node).map { line in
            let parts = line.split(separator: " ", maxSplits: 3)
            return "\(parts[0]) \(parts[3])"
        }
    }

    /// The notifications as text: how many alerts fire and how many are resolved. Which node sends them is
    /// random.
    var summaries: [String] {
        sent.map { one in
            let over = one.notification.alerts.filter(\.isResolved).count
            return "+\(one.notification.alerts.count - over) -\(over)"
        }
    }

    /// Posts an alert at regular intervals, each time to the nodes that `choose` returns, with an end four
    /// intervals ahead. Returns what `check` reported one second after each post.
    mutating func feed(
        _ name: String, from start: Double, to end: Double, every interval: Double = 60,
        choose: (inout SharingNetwork) -> [Int] = { [$0.random.below($0.nodes.count)] },
        check: (SharingNetwork) -> String? = { _ in nil }
    ) -> [String] {
        var faults: [String] = []
        var at = start
        while at <= end {
            run(to: at)
            for node in choose(&self) { post(name, to: node, from: start, until: at + 4 * interval) }
            run(to: at + 1)
            if let fault = check(self) { faults.append("\(at): \(fault)") }
            at += interval
        }
        return faults
    }

    /// Compares the alerts of some nodes. Returns what they list if it differs or is empty.
    func disagreement(_ numbers: [Int]) -> String? {
        // Ends may differ, because a refresh that can wait is known to one node only.
        let lists = numbers.map { names($0) }
        guard let first = lists.first, !first.isEmpty, lists.allSatisfy({ $0 == first }) else {
            return "\(lists)"
        }
        return nil
    }

    /// The warnings that a node shows to operators.
    func warnings(_ node: Int) -> [String] { nodes[node].value.view().cluster?.warnings ?? [] }
}

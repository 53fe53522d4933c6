import AMBytes
import AMCore
import AMEngineTesting
import AMGossip
import AMTesting
import AMText

/// Several engines in simulated time, connected by a network that carries encoded messages.
struct ClusterScene {
    /// One node, running or not.
    struct Node {
        @Boxed var value: Alertmanager
        @Boxed var options: EngineOptions
        @Boxed var disk = JournalContents()
        var isUp = true
        /// Only nodes with the same value reach each other.
        var side = 0
        /// How far its wall clock is ahead.
        var skew = GoDuration.zero
        /// The number of its current process. Input for an earlier one is dropped.
        var process = 0
        var wakeAt: SteadyTime?
        var replies: [RequestID: Reply] = [:]
        var logs: [(at: Double, line: LogLine)] = []
        var hasLeftAt: Double?
        var events: [AMCore.Event] = []
        var exports: [ClusterSnapshot] = []
        var shadowResult: ShadowResult?
        var check = EngineCheck(checksQuietTurns: true)

        mutating func turn(_ inputs: [Input], at moment: Now) -> Turn {
            let turn = value.turn(inputs, at: moment)
            for change in turn.changes { disk.apply(change) }
            check.verify(value, disk, after: turn)
            return turn
        }
    }

    /// An event in the queue.
    private enum Event {
        case input(node: Int, process: Int, Input)
        case packet(from: Int, to: Endpoint, [UInt8])
        case stream(from: Int, process: Int, Dial)
    }

    /// An accepted stream, and the node that waits for a response on it.
    private struct Stream {
        var node: Int
        var process: Int
        var dialled: StreamID
        var awaitsReply: Bool
    }

    private(set) var nodes: [Node] = []
    /// The time since the beginning of the scene, in nanoseconds.
    private(set) var now: Int64 = 0
    private var queue: [(at: Int64, order: Int, event: Event)] = []
    private var order = 0
    private var streams: [UInt64: Stream] = [:]
    private var nextStream: UInt64 = 1
    private var nextRequest: UInt64 = 1
    /// What a process starts with.
    var settings: Settings
    /// The result of sending a node's notification, or nil if the attempt hangs.
    var respond: (Int, Notification, Double) -> DeliveryOutcome.Result? = { _, _, _ in .delivered(keep: nil) }
    /// The `generatorURL` of the alerts that are posted.
    var generatorURL = ""
    /// What a shadow finds when it renders a notification.
    var templateFailure: String?
    /// How long an attempt takes, in seconds.
    var deliveryTime = 0.01
    /// Notifications in the order in which they were sent.
    private(set) var notifications: [(at: Double, node: Int, notification: Notification)] = []
    /// The addresses of peers by name.
    var addresses: [String: Endpoint] = [:]
    /// The addresses of the nodes that do not listen where they advertise.
    var listening: [Int: Endpoint] = [:]
    /// The nodes whose user messages on streams are refused, while their probes and push/pulls work.
    var unheard: Set<Int> = []
    /// The nodes at whose address a stream is not refused while they are unreachable, but times out.
    var silent: Set<Int> = []
    /// Whether each lookup fails after 15 seconds.
    var lookupsTimeOut = false
    /// One in this many packets is lost, or none if it is 0.
    var lossOneIn = 0
    /// One in this many user messages on streams is lost although its stream succeeds, or none if it is 0.
    var streamLossOneIn = 0
    /// If set, each packet and user message arrives a second time, up to this many nanoseconds later.
    var repeatDelay: Int64?
    /// The longest delay of a packet or stream, in nanoseconds.
    var latency: Int64 = 1_000_000
    /// How much longer user messages on streams take, in nanoseconds.
    var streamDelay: Int64 = 0
    private var random = SeededRandom(seed: 7)
    /// The user messages on streams, with the sending node, the key and the size.
    private(set) var streamed: [(node: Int, key: String, bytes: Int)] = []

    static let epoch = Now(
        wall: Timestamp(seconds: 1_800_000_000), steady: SteadyTime(nanoseconds: 1_000_000_000))

    init(_ settings: Settings) { self.settings = settings }

    /// Adds nodes `a`, `b`, … that have each other as peers, one after the other.
    init(_ settings: Settings, count: Int, change: (Int, inout EngineOptions) -> Void = { _, _ in }) {
        self.init(settings)
        for i in 0..<count {
            add(peers: (0..<count).filter { $0 != i }) { change(i, &$0) }
        }
    }

    /// Seconds since the scene began.
    var seconds: Double { Double(now) / 1e9 }
    /// The time this many seconds into the scene.
    func wall(_ seconds: Double) -> Timestamp {
        Self.epoch.wall + GoDuration(nanoseconds: Int64(seconds * 1e9))
    }

    static func endpoint(_ number: Int) -> Endpoint {
        guard let address = IPAddress([10, 0, 0, UInt8(number + 1)]) else {
            preconditionFailure("four bytes are an address")
        }
        return Endpoint(address, 9094)
    }

    static func name(_ number: Int) -> String {
        String(UnicodeScalar(UInt8(ascii: "a") + UInt8(number)))
    }

    // MARK: Nodes

    /// Adds a node and starts it.
    @discardableResult
    mutating func add(peers: [Int], change: (inout EngineOptions) -> Void = { _ in }) -> Int {
        let number = nodes.count
        let gossip = GossipSettings(name: NodeName(Self.name(number)), advertised: Self.endpoint(number))
        var options = EngineOptions(dispatchAt: moment(number).steady)
        options.cluster = ClusterSettings(gossip: gossip, peers: peers.map { "\(Self.name($0)):9094" })
        // Only the nodes to which an alert is posted know it.
        options.cluster?.sharesAlerts = false
        options.logLevel = .debug
        change(&options)
        addresses["\(Self.name(number)):9094"] = Self.endpoint(number)
        nodes.append(Node(value: fresh(options, JournalContents(), number), options: options))
        turn(number, [.wake])
        return number
    }

    private func fresh(_ options: EngineOptions, _ disk: JournalContents, _ number: Int) -> Alertmanager {
        let seed = UInt64(number + 1) * 1000 + UInt64(order)
        return Alertmanager(
            options: options, settings: settings, recovered: disk, randomSource: SeededRandom(seed: seed),
            now: moment(number)
        )
    }

    mutating func kill(_ number: Int) {
        nodes[number].isUp = false
        nodes[number].process += 1
    }

    /// Suspends a process. What is sent to it meanwhile is lost.
    mutating func pause(_ number: Int) { nodes[number].isUp = false }

    mutating func resume(_ number: Int) {
        nodes[number].isUp = true
        turn(number, [.wake])
    }

    /// Lets a node leave the cluster, which takes two seconds.
    mutating func stop(_ number: Int) {
        turn(number, [.stop])
        run(to: seconds + 2)
        kill(number)
    }

    /// Starts a new process from the node's disk.
    mutating func restart(_ number: Int, change: (inout EngineOptions) -> Void = { _ in }) {
        change(&nodes[number].options)
        nodes[number].process += 1
        nodes[number].isUp = true
        nodes[number].hasLeftAt = nil
        nodes[number].options.dispatchAt = moment(number).steady
        nodes[number].value = fresh(nodes[number].options, nodes[number].disk, number)
        turn(number, [.wake])
    }

    /// Starts a new process with an empty disk.
    mutating func replace(_ number: Int) {
        nodes[number].disk = JournalContents()
        restart(number)
    }

    /// Sets the wall clock of a node.
    mutating func skew(_ number: Int, _ seconds: Double) {
        nodes[number].skew = GoDuration(nanoseconds: Int64(seconds * 1e9))
    }

    mutating func move(_ number: Int, to side: Int) { nodes[number].side = side }

    private func moment(_ number: Int) -> Now {
        let skew = number < nodes.count ? nodes[number].skew : .zero
        return Now(
            wall: Self.epoch.wall + GoDuration(nanoseconds: now) + skew,
            steady: Self.epoch.steady + GoDuration(nanoseconds: now))
    }

    // MARK: Requests

    mutating func request() -> RequestID {
        defer { nextRequest += 1 }
        return RequestID(number: nextRequest)
    }

    /// Posts an alert to some nodes.
    mutating func post(_ labels: LabelSet, from: Double? = nil, until: Double? = nil, to numbers: [Int]) {
        let end = until.map(wall)
        for number in numbers where nodes[number].isUp {
            let times = AlertTimes(
                startsAt: wall(from ?? seconds), endsAt: end ?? wall(seconds) + settings.resolveTimeout,
                updatedAt: wall(seconds), isTimeout: end == nil)
            let body = AlertBody(labels: labels, annotations: [:], generatorURL: generatorURL)
            let posted = PostedAlert(
                fingerprint: body.fingerprint, times: times, bodyStart: 0, bodyEnd: body.bytes.count,
                detailsOffset: body.detailsOffset)
            let intake = AlertBatch(bytes: Array(body.bytes), alerts: [posted], firing: 1)
            turn(number, [.alerts(intake, request())])
        }
    }

    /// Creates or changes a silence for an alert name. Returns its id.
    @discardableResult
    mutating func silence(
        _ name: String, id: String = "", until: Double, comment: String = "c", at number: Int
    ) -> String {
        let request = request()
        let begin = silence(id, at: number)?.startsAt ?? wall(seconds)
        let draft = SilenceDraft(
            id: id, matchers: [.init(name: "alertname", value: name, op: .equal)], startsAt: begin,
            endsAt: wall(until), createdBy: "me", comment: comment)
        turn(number, [.setSilence(draft, request)])
        if case .silence(let id)? = nodes[number].replies[request] { return id }
        return ""
    }

    mutating func expire(_ id: String, at number: Int) {
        turn(number, [.expireSilence(id: id, request())])
    }

    // MARK: Time

    /// Advances the time and handles all events until then.
    mutating func run(to seconds: Double) {
        let end = Int64((seconds * 1e9).rounded())
        while true {
            let wake = nodes.indices.compactMap { number in wakeTime(number).map { ($0, number) } }
                .min { $0.0 < $1.0 }
            let next = queue.indices.min { (queue[$0].at, queue[$0].order) < (queue[$1].at, queue[$1].order) }
            let nextAt = next.map { queue[$0].at } ?? .max
            if let wake, wake.0 <= nextAt {
                guard wake.0 <= end else { break }
                now = max(now, wake.0)
                turn(wake.1, [.wake])
            } else if let next, nextAt <= end {
                let event = queue.remove(at: next).event
                now = max(now, nextAt)
                take(event)
            } else {
                break
            }
        }
        now = end
    }

    private func wakeTime(_ number: Int) -> Int64? {
        guard nodes[number].isUp, let at = nodes[number].wakeAt else { return nil }
        return (at - Self.epoch.steady).nanoseconds
    }

    private mutating func later(_ event: Event, in span: Int64) {
        order += 1
        queue.append((now + span, order, event))
    }

    private mutating func randomDelay() -> Int64 {
        Int64.random(in: 100_000...max(100_001, latency), using: &random)
    }

    private mutating func isLost(oneIn count: Int) -> Bool {
        count > 0 && Int.random(in: 0..<count, using: &random) == 0
    }

    private mutating func repeatLater(_ event: Event) {
        guard let repeatDelay else { return }
        let delay = Int64.random(in: 0...repeatDelay, using: &random)
        later(event, in: delay)
    }

    // MARK: Turns

    mutating func turn(_ number: Int, _ inputs: [Input]) {
        guard nodes[number].isUp else { return }
        let moment = moment(number)
        let turn = nodes[number].turn(inputs, at: moment)
        nodes[number].wakeAt = turn.wakeAt
        if let result = turn.shadowResult { nodes[number].shadowResult = result }
        nodes[number].events += turn.events.flatMap(\.events)
        for effect in turn.effects { perform(effect, number) }
    }

    private mutating func deliver(_ number: Int, _ input: Input, in span: Int64 = 200_000) {
        later(.input(node: number, process: nodes[number].process, input), in: span)
    }

    private mutating func perform(_ effect: Effect, _ number: Int) {
        switch effect {
        case .reply(let id, let reply): nodes[number].replies[id] = reply
        case .deliver(let notification):
            notifications.append((seconds, number, notification))
            if nodes[number].options.shadow != nil {
                deliver(number, .rehearsed(notification, failure: templateFailure))
            }
            if let result = respond(number, notification, seconds) {
                let outcome = DeliveryOutcome(id: notification.id, result: result, seconds: deliveryTime)
                deliver(number, .delivered(outcome), in: Int64(deliveryTime * 1e9))
            }
        case .cancel: break
        case .log(let line): nodes[number].logs.append((seconds, line))
        case .gossip(let action): perform(action, number)
        case .lookUp(let lookup) where lookupsTimeOut:
            let failures = lookup.peers.map {
                PeerAddresses.Failure(peer: $0, text: "timeout", isTimeout: true)
            }
            let found = PeerAddresses(purpose: lookup.purpose, endpoints: [], failures: failures)
            deliver(number, .lookedUp(found), in: 15_000_000_000)
        case .lookUp(let lookup):
            let unknown = lookup.peers.filter { addresses[$0] == nil }
            let found = PeerAddresses(
                purpose: lookup.purpose, endpoints: lookup.peers.compactMap { addresses[$0] },
                failures: unknown.map { PeerAddresses.Failure(peer: $0, text: "no such host") })
            deliver(number, .lookedUp(found))
        case .encodeState(let snapshot): deliver(number, .gossip(.localState(snapshot.encoded())))
        case .decodeState(let bytes, let isJoin):
            deliver(number, .mesh(PeerState(decoding: bytes), isJoin: isJoin))
        case .export(let snapshot): nodes[number].exports.append(snapshot)
        case .hasLeft: nodes[number].hasLeftAt = seconds
        }
    }

    private mutating func perform(_ action: GossipAction, _ number: Int) {
        switch action {
        case .send(let to, let bytes):
            if isLost(oneIn: lossOneIn) { return }
            later(.packet(from: number, to: to, bytes), in: randomDelay())
            repeatLater(.packet(from: number, to: to, bytes))
        case .dial(let dial):
            let delay = randomDelay() + (dial.awaitsReply ? 0 : streamDelay)
            later(.stream(from: number, process: nodes[number].process, dial), in: delay)
        case .reply(let reply): replyArrives(reply.id, reply.bytes)
        case .close(let id): replyArrives(id, nil)
        default: preconditionFailure("other actions never leave the engine")
        }
    }

    private mutating func replyArrives(_ id: StreamID, _ bytes: [UInt8]?) {
        guard case .accepted(let number) = id, let stream = streams.removeValue(forKey: number),
            stream.awaitsReply
        else { return }
        let event: GossipEvent =
            if let bytes { Self.read(bytes, .dialling(), stream.dialled) } else {
                .ended(stream.dialled, .failed("closed"))
            }
        later(.input(node: stream.node, process: stream.process, .gossip(event)), in: randomDelay())
    }

    private static func read(_ bytes: [UInt8], _ reader: StreamReader, _ id: StreamID) -> GossipEvent {
        var reader = reader
        do throws(WireError) {
            if let message = try reader.add(bytes) { return .received(id, message) }
            return .ended(id, .failed("closed too early"))
        } catch {
            return .ended(id, .unreadable(error))
        }
    }

    private func reachable(_ endpoint: Endpoint, from number: Int) -> Int? {
        let target = nodes.indices.first { self.endpoint(of: $0) == endpoint }
        return target.flatMap { nodes[$0].isUp && nodes[$0].side == nodes[number].side ? $0 : nil }
    }

    private mutating func take(_ event: Event) {
        switch event {
        case .input(let number, let process, let input):
            if nodes[number].process == process { turn(number, [input]) }
        case .packet(let from, let to, let bytes):
            guard let target = reachable(to, from: from), let source = endpoint(of: from) else { return }
            turn(target, [.gossip(.datagram(from: source, bytes))])
        case .stream(let from, let process, let dial):
            guard nodes[from].process == process else { return }
            take(dial, from: from, process: process)
        }
    }

    private func endpoint(of number: Int) -> Endpoint? {
        listening[number] ?? nodes[number].options.cluster?.gossip.advertised
    }

    private mutating func take(_ dial: Dial, from: Int, process: Int) {
        guard let target = reachable(dial.to, from: from), dial.awaitsReply || !unheard.contains(from) else {
            let hangs = silent.contains { endpoint(of: $0) == dial.to }
            let end = GossipEvent.ended(dial.id, .failed(hangs ? "i/o timeout" : "connection refused"))
            later(
                .input(node: from, process: process, .gossip(end)), in: hangs ? 10_000_000_000 : randomDelay()
            )
            return
        }
        if case .user(let bytes) = dial.message, let part = try? ClusterCodec.decodePart(bytes) {
            streamed.append((from, part.key, part.data.count))
        }
        let number = nextStream
        nextStream += 1
        streams[number] = Stream(
            node: from, process: process, dialled: dial.id, awaitsReply: dial.awaitsReply)
        if !dial.awaitsReply {
            later(.input(node: from, process: process, .gossip(.ended(dial.id, .written))), in: randomDelay())
            if isLost(oneIn: streamLossOneIn) { return }
            let again = GossipEvent.received(.accepted(number), dial.message)
            repeatLater(.input(node: target, process: nodes[target].process, .gossip(again)))
        }
        turn(target, [.gossip(Self.read(dial.bytes, .accepting(label: []), .accepted(number)))])
    }

    // MARK: Results

    /// The sent notifications as text: second, node, names of firing alerts, names of resolved ones.
    var sent: [String] {
        notifications.map { at, node, notification in
            let names = { (resolved: Bool) in
                notification.alerts.filter { $0.isResolved == resolved }.map { $0.labels["alertname"] ?? "" }
                    .joined(separator: ",")
            }
            return "\(Int(at.rounded(.down))) \(Self.name(node)) +\(names(false)) -\(names(true))"
        }
    }

    /// The comments of a node's silences, sorted.
    func comments(at number: Int) -> [String] {
        var all: [String] = []
        nodes[number].value.view().silences.forEach { _, silence in
            if let silence { all.append(silence.comment) }
        }
        return all.sorted()
    }

    func disk(_ number: Int, has id: String) -> Bool { nodes[number].disk.silences[id] != nil }

    func silence(_ id: String, at number: Int) -> Silence? {
        var found: Silence?
        nodes[number].value.view().silences.forEach { _, silence in
            if let silence, silence.id == id { found = silence }
        }
        return found
    }

    /// The messages in a node's log, with their times.
    func logged(_ number: Int, where isWanted: (LogLine) -> Bool) -> [String] {
        nodes[number].logs.filter { isWanted($0.line) }.map { at, line in
            let fields = line.fields.map { "\($0.key)=\(Self.text($0.value))" }.joined(separator: " ")
            return "\(at) \(line.message) \(fields)"
        }
    }

    private static func text(_ value: LogValue) -> String {
        switch value {
        case .text(let text): text
        case .int(let number): "\(number)"
        case .bool(let flag): "\(flag)"
        case .duration(let span): "\(span)"
        case .list(let list): "\(list)"
        }
    }

    /// The failed checks of all nodes.
    var faults: [String] { Array(Set(nodes.flatMap(\.check.faults))).sorted() }
}

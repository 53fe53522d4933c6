import AMCore
import AMGossip
import AMText

/// One node of the cluster `a`, `b`, `c`, whose peers send only the messages that a test writes. Times are
/// seconds of `ClusterScene`.
struct NodeWithScriptedPeers {
    /// A peer's register of an alert. Its details are one annotation with `value`.
    struct Version {
        var origin: String
        var stamp: Double
        var times: AlertTimes
        var value: String

        init(
            _ origin: String, at stamp: Double, _ span: ClosedRange<Double>, _ value: String = "x",
            updatedAt: Double? = nil, isTimeout: Bool = false
        ) {
            (self.origin, self.stamp, self.value) = (origin, stamp, value)
            times = AlertTimes(
                startsAt: NodeWithScriptedPeers.wall(span.lowerBound),
                endsAt: NodeWithScriptedPeers.wall(span.upperBound),
                updatedAt: NodeWithScriptedPeers.wall(updatedAt ?? stamp), isTimeout: isTimeout)
        }
    }

    private var node: ClusterScene.Node
    private(set) var seconds: Double
    private var lastNumber: UInt64 = 1_000
    /// How far the clocks of the peers are ahead.
    var peerSkew = 0.0
    /// What the node has sent, once for each recipient.
    var sent: [(at: Double, to: String, message: PeerMessage)] = []

    /// The node has joined its peers, but has received no message about alerts. Nothing periodic is due.
    /// - Parameter prepare: What happens before `start`.
    init(
        _ number: Int = 1, settings: Settings = .simple(wait: 600), at start: Double = 10,
        change: (inout EngineOptions) -> Void = { _ in }, prepare: (inout ClusterScene) -> Void = { _ in }
    ) {
        var scene = ClusterScene(settings, count: 3) { _, options in
            options.cluster?.sharesAlerts = true
            options.cluster?.settleTimeout = .zero
            options.cluster?.peerTimeout = .milliseconds(1)
            options.cluster?.gossip.gossipInterval = .seconds(3_600)
            options.cluster?.gossip.probeInterval = .seconds(3_600)
            options.cluster?.gossip.pushPullInterval = .seconds(3_600)
            options.limits.sharing.heartbeat = .hours(1)
            change(&options)
        }
        scene.unheard = Set(0..<3).subtracting([number])
        prepare(&scene)
        scene.run(to: start)
        (node, seconds) = (scene.nodes[number], start)
    }

    /// The node `b` has restarted at second 8 with the alert `A`, which was posted at second 2.
    static func restarted(withAlertUntil end: Double, change: (inout EngineOptions) -> Void = { _ in })
        -> Self
    {
        Self(
            change: change,
            prepare: { scene in
                scene.run(to: 2)
                scene.turn(1, [.alerts(batch(["alertname": "A"], 0...end, "x", at: 2), scene.request())])
                scene.run(to: 3)
                scene.kill(1)
                scene.run(to: 8)
                scene.restart(1)
            })
    }

    static func wall(_ seconds: Double) -> Timestamp { ClusterScene.epoch.wall + span(seconds) }

    private static func span(_ seconds: Double) -> GoDuration {
        GoDuration(nanoseconds: Int64((seconds * 1e9).rounded()))
    }

    private static func batch(
        _ labels: LabelSet, _ span: ClosedRange<Double>, _ value: String, at second: Double
    ) -> AlertBatch {
        let alert = PlainAlert(
            labels: labels, annotations: ["v": value], startsAt: wall(span.lowerBound),
            endsAt: wall(span.upperBound))
        return AlertBatch(alerts: [alert], now: wall(second))
    }

    var engine: Alertmanager { node.value }
    var storedTimes: [AlertTimes] { node.disk.alerts.values.map(\.times) }
    var now: Now { Now(wall: Self.wall(seconds), steady: ClusterScene.epoch.steady + Self.span(seconds)) }

    // MARK: Inputs

    /// Streams and notifications succeed at once.
    mutating func turn(_ inputs: [Input]) {
        let moment = now
        let turn = node.turn(inputs, at: moment)
        node.wakeAt = turn.wakeAt
        var outcomes: [Input] = []
        for effect in turn.effects {
            if case .deliver(let notification) = effect {
                outcomes.append(
                    .delivered(
                        DeliveryOutcome(id: notification.id, result: .delivered(keep: nil), seconds: 0)))
            }
            guard case .gossip(.dial(let dial)) = effect, case .user(let bytes) = dial.message else {
                continue
            }
            outcomes.append(.gossip(.ended(dial.id, .written)))
            if let part = try? ClusterCodec.decodePart(bytes), part.key == PeerMessage.key,
                let message = try? PeerMessage(parsing: part.data),
                let peer = (0..<3).first(where: { ClusterScene.endpoint($0) == dial.to })
            {
                sent.append((seconds, ClusterScene.name(peer), message))
            }
        }
        if !outcomes.isEmpty { self.turn(outcomes) }
    }

    mutating func run(to end: Double) {
        while let wake = node.wakeAt, wake <= ClusterScene.epoch.steady + Self.span(end) {
            seconds = max(seconds, (wake - ClusterScene.epoch.steady).inSeconds)
            turn([.wake])
        }
        seconds = end
    }

    /// Suspends the process.
    mutating func pause(until end: Double) {
        seconds = end
        turn([.wake])
    }

    mutating func post(
        _ span: ClosedRange<Double>, _ value: String = "x", labels: LabelSet = ["alertname": "A"]
    ) {
        post(Self.batch(labels, span, value, at: seconds))
    }

    mutating func post(_ batch: AlertBatch) {
        lastNumber += 1
        turn([.alerts(batch, RequestID(number: lastNumber))])
        run(to: seconds)
    }

    mutating func receive(key: String, _ data: [UInt8]) {
        lastNumber += 1
        turn([.gossip(.received(.accepted(lastNumber), .user(ClusterCodec.encodePart(key: key, data: data))))]
        )
    }

    /// Delivers a message, which is only a status unless `change` adds something.
    mutating func receive(from peer: String, change: (inout PeerMessage) -> Void = { _ in }) {
        var message = PeerMessage(from: NodeName(peer))
        message.wall = Self.wall(seconds + peerSkew)
        change(&message)
        receive(key: PeerMessage.key, message.encoded())
    }

    /// Delivers a record with one register, by default from its origin.
    /// - Parameter details: The value in the body and when it was posted, if they are not those of the register.
    mutating func receive(
        _ version: Version, labels: LabelSet = ["alertname": "A"], from peer: String? = nil,
        hasBody: Bool = true, details: (value: String, at: Double)? = nil,
        change: (inout PeerMessage) -> Void = { _ in }
    ) {
        func body(_ value: String) -> AlertBody {
            AlertBody(labels: labels, annotations: ["v": value], generatorURL: "")
        }
        let register = PeerMessage.Register(
            origin: 0, stamp: HybridStamp(Self.wall(version.stamp)),
            details: AlertRegister.hash(details: body(version.value).details), times: version.times)
        var record = PeerMessage.Record(
            fingerprint: Fingerprint(of: labels), body: nil, registers: [register])
        if hasBody {
            record.body = body(details?.value ?? version.value)
            record.detailsAt = HybridStamp(Self.wall(details?.at ?? version.stamp))
        }
        receive(from: peer ?? version.origin) {
            ($0.names, $0.records) = ([NodeName(version.origin)], [record])
            change(&$0)
        }
    }

    // MARK: Results

    func alert(_ labels: LabelSet = ["alertname": "A"]) -> Alert? {
        let (alerts, fingerprint) = (engine.view().alerts, Fingerprint(of: labels))
        return alerts.indices.compactMap { alerts[$0] }.first { $0.fingerprint == fingerprint }
    }

    /// The start, end and value of the alert `A`.
    var shown: String {
        guard let alert = alert() else { return "none" }
        let times = [alert.times.startsAt, alert.times.endsAt].map { Int(($0 - Self.wall(0)).inSeconds) }
        return "\(times[0])...\(times[1]) \(alert.annotationsAndURL.annotations["v"] ?? "")"
    }

    /// The records of the alert `A` that the node has sent to `c`.
    var records: [(at: Double, record: PeerMessage.Record)] {
        let fingerprint = Fingerprint(of: ["alertname": "A"])
        return sent.filter { $0.to == "c" }.flatMap { one in
            one.message.records.filter { $0.fingerprint == fingerprint }.map { (at: one.at, record: $0) }
        }
    }

    /// The messages with which the node would respond to a request of `c`.
    func responses(to request: (inout PeerMessage) -> Void) -> [PeerMessage] {
        var copy = self
        copy.sent = []
        copy.receive(from: "c", change: request)
        return copy.sent.map(\.message)
    }

    /// The alerts that the node would list in a comparison with a peer that has none.
    var marks: [PeerMessage.Mark] {
        responses { $0.digest = Array(repeating: 0, count: PeerMessage.buckets) }.flatMap(\.marks)
    }

    /// The registers of the alert `A` that a peer would get on request, by the name of their origin.
    var suppliedRegisters: [String: PeerMessage.Register] {
        var all: [String: PeerMessage.Register] = [:]
        for message in responses(to: { $0.wanted = [Fingerprint(of: ["alertname": "A"])] }) {
            for register in message.records.flatMap(\.registers) {
                all[message.names[register.origin].description] = register
            }
        }
        return all
    }
}

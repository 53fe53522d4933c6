/// The load of production: a pair of Prometheus servers posts alerts with changing annotations to each node.
extension Scenario {
    /// The evaluations that are measured, after one that brings the alerts.
    private static let steadyEvaluations = 2

    static func production(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        try evaluations(settings, command, nodes: 1, every: 10)
    }

    static func productionCluster(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        try evaluations(settings, command, nodes: 3, every: 20)
    }

    /// - Parameter interval: In seconds. Alertmanager must be able to accept all requests in half this time.
    private static func evaluations(
        _ settings: Settings, _ command: String, nodes count: Int, every interval: UInt64
    ) throws(BenchError) -> Figures {
        let loop = try EventLoop()
        let receiver = try WebhookReceiver(loop: loop)
        defer { receiver.end() }
        // Each group is flushed halfway between two evaluations.
        let text = ConfigurationText.route(
            "group_by: [alertname, cluster]", wait: "\(interval / 2)s",
            interval: "\(interval)s", port: receiver.port)
        var figures = Figures()
        // Otherwise the first flush would wait for the cluster to settle, and count for the second evaluation.
        var flags = ["--cluster.settle-timeout=1s"]
        // The default grace outlasts the run, so AMServer would save the work of the resolved notifications.
        if settings.isAMServer(command) { flags.append("--alerts.resolve-grace=2s") }
        try Session.withCluster(of: count, settings, command, configuration: text, flags: flags, loop: loop) {
            (nodes: [Session]) throws(BenchError) in
            let load = ProductionLoad(scale: settings.scale, interval: interval)
            let check = ProductionCheck(load, evaluations: 1 + steadyEvaluations)
            receiver.onBody = check.take
            let peak = MemoryPeak(of: nodes.map(\.server.id))
            defer { peak.stop() }
            let pair = try PrometheusPair(load, nodes, loop)
            try pair.evaluate(0)
            let (processor, written) = (nodes.map(\.cpuTime), nodes.map(\.writtenBytes))
            receiver.reset()
            for evaluation in 1...steadyEvaluations { try pair.evaluate(evaluation) }
            func mean(_ after: [Double], _ before: [Double]) -> Double {
                zip(after, before).map(-).reduce(0, +) / Double(count * steadyEvaluations)
            }
            figures["cpu_s"] = mean(nodes.map(\.cpuTime), processor)
            figures["written_mb"] = mean(nodes.map(\.writtenBytes), written) / 1e6
            figures["peak_mb"] = Double(peak.take()) / 1e6
            figures["notifications"] = Double(receiver.count) / Double(steadyEvaluations)
            // A slow server may flush later. The alerts still fire for this long.
            let deadline = Clock.now() + interval * 750_000_000
            while check.fault != nil, Clock.now() < deadline { try loop.turn(until: deadline) }
            if let fault = check.fault { throw BenchError(fault) }
        }
        return figures
    }
}

/// The senders of a `ProductionLoad`. Each has one connection to each node, and all post at the same time.
private final class PrometheusPair {
    private let load: ProductionLoad
    private let loop: EventLoop
    /// For each sender, one for each node.
    private var connections: [[HTTPConnection]] = []
    private let began = Clock.now()
    private var next: [[[UInt8]]]

    init(_ load: ProductionLoad, _ nodes: [Session], _ loop: EventLoop) throws(BenchError) {
        self.load = load
        self.loop = loop
        next = (0..<ProductionLoad.senders).map { load.requests(in: 0, from: $0) }
        next[0] += load.leftovers
        for _ in next {
            connections.append(
                try nodes.map { (node) throws(BenchError) in
                    try HTTPConnection(loop: loop, port: node.server.port)
                })
        }
    }

    deinit { for connection in connections.joined() { connection.end() } }

    /// Posts an evaluation, and returns when the next one is due.
    func evaluate(_ evaluation: Int) throws(BenchError) {
        var queues: [RequestQueue] = []
        for (requests, connections) in zip(next, connections) {
            for connection in connections {
                let queue = RequestQueue(requests)
                try queue.send(on: connection)
                queues.append(queue)
            }
        }
        try loop.turn(seconds: Double(load.interval), for: "the answers of an evaluation") {
            queues.allSatisfy(\.isComplete)
        }
        next = next.indices.map { load.requests(in: evaluation + 1, from: $0) }
        try loop.run(until: began + UInt64(evaluation + 1) * load.interval * 1_000_000_000)
    }
}

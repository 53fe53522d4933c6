import AMSimulation

/// The runs that a command line asks for.
struct Request {
    private enum Kind {
        case hours(Double, hasSlowReceivers: Bool)
        /// Each receiver also has an integration with a `pause`. Even seeds have slow receivers too.
        case queues
        /// - Parameter feature: The only feature of the runs, or nil if the seed decides.
        case onCall(feature: Switch?)
        case pager
    }

    let seed: UInt64
    private(set) var count: UInt64 = 1
    private let kind: Kind
    private(set) var isTraced = false
    private(set) var junitPath: String?
    /// Nil if the seed decides.
    private var nodes: Int?
    private var switches: Set<Switch>?

    /// Returns nil if the arguments are invalid.
    init?(_ arguments: ArraySlice<String>) {
        guard let seed = arguments.first.flatMap({ UInt64($0) }), let argument = arguments.dropFirst().first,
            let kind = Self.kind(argument)
        else { return nil }
        (self.seed, self.kind) = (seed, kind)
        for argument in arguments.dropFirst(2) {
            if let number = UInt64(argument) {
                count = number
            } else if argument == "trace" {
                isTraced = true
            } else if argument.hasPrefix("nodes="), let number = Int(argument.dropFirst(6)), number > 0 {
                nodes = number
            } else if argument.hasPrefix("junit=") {
                junitPath = String(argument.dropFirst(6))
            } else if argument.hasPrefix("with=") {
                let chosen = argument.dropFirst(5).split(separator: ",").map { Switch(rawValue: String($0)) }
                if chosen.contains(nil) { return nil }
                switches = Set(chosen.compactMap(\.self))
            } else {
                return nil
            }
        }
    }

    /// Whether the seeds choose everything. Chosen switches can make every run one of faults.
    var drawsAllSwitches: Bool {
        if case .onCall(feature: nil) = kind { switches == nil && nodes == nil } else { false }
    }

    var seeds: Range<UInt64> { seed..<(seed &+ count) }
    var judgesPages: Bool { if case .pager = kind { true } else { false } }

    func simulate(_ seed: UInt64) -> (report: Report, trace: [String]) {
        switch kind {
        case .hours(let hours, let hasSlowReceivers):
            var world = World(seed: seed, hours: hours, nodes: nodes, hasSlowReceivers: hasSlowReceivers)
            world.isTraced = isTraced
            return (world.run(), world.trace)
        case .queues:
            var world = World(
                seed: seed, hours: 1, nodes: nodes, hasSlowReceivers: seed % 2 == 0, hasQueues: true)
            world.isTraced = isTraced
            return (world.run(), world.trace)
        case .onCall(let feature):
            let switches =
                switches?.union([feature].compactMap(\.self)) ?? Switch.draw(seed: seed, feature: feature)
            return OnCallRun(seed: seed, nodes: nodes, switches: switches).run(isTraced: isTraced)
        case .pager: preconditionFailure("the pager's judge runs no cluster")
        }
    }

    private static func kind(_ argument: String) -> Kind? {
        if argument == "on-call" { return .onCall(feature: nil) }
        if argument == "pager" { return .pager }
        if argument == "queues" { return .queues }
        if argument == "slow" { return .hours(1, hasSlowReceivers: true) }
        return Switch.features.first { $0.rawValue == argument }.map(Kind.onCall)
            ?? Double(argument).map { .hours($0, hasSlowReceivers: false) }
    }
}

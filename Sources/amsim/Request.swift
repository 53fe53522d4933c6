import AMSimulation

/// The runs that a command line asks for.
struct Request {
    private enum Kind {
        case hours(Double)
        case onCall
        case teams
        case storm
        case paging
        case heartbeats
        case overrides
    }

    let seed: UInt64
    private(set) var count: UInt64 = 1
    private let kind: Kind
    private var isTraced = false
    /// Nil: the seed decides.
    private var nodes: Int?
    private var troubles: Set<Trouble>?

    /// Nil: the arguments are wrong.
    init?(_ arguments: ArraySlice<String>) {
        let named: [String: Kind] = [
            "on-call": .onCall, "teams": .teams, "storm": .storm, "paging": .paging,
            "heartbeats": .heartbeats, "overrides": .overrides,
        ]
        guard let seed = arguments.first.flatMap({ UInt64($0) }), let word = arguments.dropFirst().first,
            let kind = named[word] ?? Double(word).map(Kind.hours)
        else { return nil }
        (self.seed, self.kind) = (seed, kind)
        for word in arguments.dropFirst(2) {
            if let number = UInt64(word) {
                count = number
            } else if word == "trace" {
                isTraced = true
            } else if word.hasPrefix("nodes="), let number = Int(word.dropFirst(6)), number > 0 {
                nodes = number
            } else if word.hasPrefix("with=") {
                let chosen = word.dropFirst(5).split(separator: ",").map { Trouble(rawValue: String($0)) }
                if chosen.contains(nil) { return nil }
                troubles = Set(chosen.compactMap(\.self))
            } else {
                return nil
            }
        }
    }

    func simulate(_ seed: UInt64) -> (report: Report, trace: [String]) {
        switch kind {
        case .hours(let hours):
            var world = World(seed: seed, hours: hours, nodes: nodes)
            world.isTraced = isTraced
            return (world.run(), world.trace)
        case .onCall:
            var run = OnCallRun(seed: seed, nodes: nodes)
            run.world.isTraced = isTraced
            return (run.run(), run.world.trace)
        case .paging:
            var run = PagingRun(seed: seed, nodes: nodes)
            run.world.isTraced = isTraced
            return (run.run(), run.world.trace)
        case .storm:
            var run = StormRun(seed: seed, nodes: nodes)
            run.world.isTraced = isTraced
            return (run.run(), run.world.trace)
        case .heartbeats:
            var run = HeartbeatRun(seed: seed, nodes: nodes)
            run.world.isTraced = isTraced
            return (run.run(), run.world.trace)
        case .overrides:
            var run = OverrideRun(seed: seed, nodes: nodes)
            run.world.isTraced = isTraced
            return (run.run(), run.world.trace)
        case .teams:
            var run = TeamsRun(seed: seed, nodes: nodes, troubles: troubles)
            run.world.isTraced = isTraced
            return (run.run(), run.world.trace)
        }
    }
}

import AMCore
import AMGossip
import AMSystem

/// The inputs that wait for the engine.
///
/// Cluster inputs have priority, because peers consider a node failed if it does not respond to pings. Each
/// turn consumes a limited number of the other inputs, which keeps latency low. A request with many alerts is
/// split into parts, and the inputs that arrive meanwhile get their own turns between those parts.
struct InputQueue {
    /// The maximum number of alerts and other inputs in one turn, not counting parts of large requests.
    private static let turnLimit = 4096

    private var ofCluster: [Input] = []
    private var others = FIFOQueue<Input>()
    private var posts = LargePosts()
    /// Whether the last turn consumed other inputs while a large request was waiting. If so, the next turn
    /// processes a part of that request.
    private var owesPart = false
    /// Whether `.stop` was submitted. It is returned only after all other inputs.
    private var isClosing = false
    /// The total numbers of inputs that were added to and removed from `others`.
    private(set) var accepted: UInt64 = 0
    private(set) var handedOut: UInt64 = 0

    var count: Int { ofCluster.count + others.count + posts.count + (isClosing ? 1 : 0) }

    /// Returns whether any input is ready for the next turn. Parts of large requests count only if `withPart`
    /// is true.
    func isReady(withPart: Bool) -> Bool {
        if !ofCluster.isEmpty || !others.isEmpty { return true }
        return posts.isEmpty ? isClosing : withPart || posts.hasUnblockedRequest
    }

    /// Adds an input.
    mutating func put(_ input: Input) {
        if let post = LargePost(input) {
            put(post)
            return
        }
        switch input {
        case .stop:
            isClosing = true
            return
        case .gossip, .lookedUp, .mesh:
            ofCluster.append(input)
            return
        case .alerts(let intake, let request):
            if posts.hold(intake, request, predecessors: accepted) { return }
        default: break
        }
        others.append(input)
        accepted += 1
    }

    /// Adds a large request, which is processed in parts.
    mutating func put(_ post: LargePost) {
        var post = post
        post.predecessors = accepted
        posts.put(post)
    }

    /// Removes and returns the inputs of the next turn. They may include a part of a large request only if
    /// `withPart` is true.
    mutating func next(withPart: Bool) -> [Input] {
        var inputs = ofCluster
        ofCluster = []
        if withPart, owesPart || others.isEmpty, let piece = posts.nextPart(handedOut: handedOut) {
            owesPart = false
            inputs.append(piece)
        } else {
            takeOthers(&inputs)
            owesPart = !posts.isEmpty
        }
        if isClosing, others.isEmpty, posts.isEmpty {
            isClosing = false
            inputs.append(.stop)
        }
        return inputs
    }

    private mutating func takeOthers(_ inputs: inout [Input]) {
        var weight = 0
        while weight < Self.turnLimit, let input = others.popFirst() {
            weight += input.weight
            handedOut += 1
            inputs.append(input)
        }
        while weight < Self.turnLimit, let input = posts.nextUnblockedRequest(handedOut: handedOut) {
            weight += input.weight
            inputs.append(input)
        }
    }
}

extension Input {
    /// A rough measure of the engine's work for this input.
    fileprivate var weight: Int {
        if case .alerts(let intake, _) = self { 1 + intake.alerts.count } else { 1 }
    }
    /// Whether it is a part of a large request, but not the last one.
    var isUnfinishedPost: Bool { if case .alerts(let intake, _) = self { intake.isContinued } else { false } }
    var isStop: Bool { if case .stop = self { true } else { false } }
    /// Whether the engine handles it after `stop`, until the node has left the cluster.
    var isHandledWhileStopping: Bool {
        switch self {
        case .gossip, .lookedUp, .mesh, .journal: true
        default: false
        }
    }
    /// Whether it is a gossip packet.
    var isPacket: Bool { if case .gossip(.datagram) = self { true } else { false } }
}

import AMCore
import AMSystem

/// Queues the large requests, which have so many alerts that the engine processes them in parts over several
/// turns. Also queues each small request that updates one of the same alerts, so that it cannot overtake the
/// large one.
struct LargePosts {
    /// A small request that waits for all large ones that came before it.
    private struct BlockedRequest {
        var intake: AlertBatch
        var request: RequestID
        /// It may proceed once this many large requests are finished.
        var after: UInt64
        /// The value of `InputQueue.accepted` when it arrived. It waits until the engine has received these
        /// earlier inputs.
        var predecessors: UInt64
    }

    private var large = FIFOQueue<LargePost>()
    private var waiting = FIFOQueue<BlockedRequest>()
    /// For each alert, how many times it occurs in the waiting small requests.
    private var blockedAlerts: [Fingerprint: Int] = [:]
    /// The total numbers of large requests that were added and finished.
    private var begun: UInt64 = 0
    private var done: UInt64 = 0

    /// The maximum number of large requests that are searched for the alerts of a small request. If more are
    /// queued, the small request waits for all of them.
    private static let searched = 8

    var count: Int { large.count + waiting.count }
    var isEmpty: Bool { large.isEmpty && waiting.isEmpty }

    mutating func put(_ post: LargePost) {
        large.append(post)
        begun += 1
    }

    /// Queues a small request if it must wait for a large one.
    /// - Parameter predecessors: The number of inputs that the `InputQueue` accepted before the request.
    /// - Returns: Whether the request was queued.
    mutating func hold(_ intake: AlertBatch, _ request: RequestID, predecessors: UInt64) -> Bool {
        guard !isEmpty, large.count > Self.searched || intake.alerts.contains(where: isAwaited) else {
            return false
        }
        for alert in intake.alerts { blockedAlerts[alert.fingerprint, default: 0] += 1 }
        waiting.append(
            BlockedRequest(intake: intake, request: request, after: begun, predecessors: predecessors))
        return true
    }

    private func isAwaited(_ alert: PostedAlert) -> Bool {
        blockedAlerts[alert.fingerprint] != nil || large.contains { $0.isAwaited(alert.fingerprint) }
    }

    /// Whether a small request no longer has to wait for large ones.
    var hasUnblockedRequest: Bool { waiting.first.map { $0.after <= done } ?? false }

    /// Removes and returns the next small request that no longer waits for a large request or an earlier
    /// input.
    /// - Parameter handedOut: The number of inputs that the `InputQueue` has passed to the engine.
    mutating func nextUnblockedRequest(handedOut: UInt64) -> Input? {
        guard let first = waiting.first, first.after <= done, first.predecessors <= handedOut else {
            return nil
        }
        _ = waiting.popFirst()
        for alert in first.intake.alerts {
            let count = blockedAlerts[alert.fingerprint, default: 1] - 1
            blockedAlerts[alert.fingerprint] = count == 0 ? nil : count
        }
        return .alerts(first.intake, first.request)
    }

    /// Removes and returns the next part of the oldest large request, or nil if earlier inputs must go first.
    mutating func nextPart(handedOut: UInt64) -> Input? {
        guard !hasUnblockedRequest, let predecessors = large.first?.predecessors, predecessors <= handedOut
        else {
            return nil
        }
        let piece = large.first?.next()
        if large.first?.isDone == true {
            _ = large.popFirst()
            done += 1
        }
        return piece
    }
}

/// A request whose alerts are processed in parts, in order.
struct LargePost {
    /// The number of alerts in a part.
    static let partSize = 1024

    /// The position of an alert in the request.
    private struct AlertPosition {
        var fingerprint: Fingerprint
        var position: Int
    }

    private let intake: AlertBatch
    private let request: RequestID
    /// Sorted by fingerprint, then by position.
    private var positions: ContiguousArray<AlertPosition> = []
    /// The number of alerts that were already passed to the engine.
    private var handedOut = 0
    /// The value of `InputQueue.accepted` when the request arrived. It waits until the engine has received
    /// these earlier inputs.
    var predecessors: UInt64 = 0

    /// Returns nil unless the input is a large request. Sorts the alerts, which takes some time.
    init?(_ input: Input) {
        guard case .alerts(let intake, let request) = input, intake.alerts.count > Self.partSize else {
            return nil
        }
        self.intake = intake
        self.request = request
        positions.reserveCapacity(intake.alerts.count)
        for (position, alert) in intake.alerts.enumerated() {
            positions.append(AlertPosition(fingerprint: alert.fingerprint, position: position))
        }
        positions.sort { ($0.fingerprint, $0.position) < ($1.fingerprint, $1.position) }
    }

    var isDone: Bool { handedOut == intake.alerts.count }

    /// Returns whether the request has this alert in a part that was not passed to the engine yet.
    func isAwaited(_ fingerprint: Fingerprint) -> Bool {
        var low = 0
        var high = positions.count
        while low < high {
            let middle = (low + high) / 2
            if positions[middle].fingerprint <= fingerprint { low = middle + 1 } else { high = middle }
        }
        return low > 0 && positions[low - 1].fingerprint == fingerprint
            && positions[low - 1].position >= handedOut
    }

    mutating func next() -> Input {
        let end = min(handedOut + Self.partSize, intake.alerts.count)
        defer { handedOut = end }
        return .alerts(intake.piece(handedOut..<end), request)
    }
}

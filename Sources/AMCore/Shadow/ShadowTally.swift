/// Counts verdicts so that the totals add up: unless it belongs to a difference, a notification is either half
/// of a pair that is the same, or excused.
///
/// The verdicts alone do not add up. Two peers may both send what the shadow sends once, and one side may
/// repeat a notification hours before the other, or once more. So a notification counts as excused until one
/// of the other side makes it a pair.
struct ShadowTally: Sendable {
    /// By row of the totals, the excused notifications that can still become half of a pair: the peers' if
    /// positive, and the shadow's if negative. After a restart they stay excused.
    private var unpaired: [String: Int] = [:]

    mutating func count(_ verdict: Comparison.Verdict, in result: inout ShadowResult) {
        let row: String = result.row(of: verdict.notification.key.receiver)
        let isTheirs: Bool = verdict.notification.side == .peers
        var totals: ShadowResult.Totals = isTheirs ? .init(theirs: 1) : .init(ours: 1)
        switch verdict.outcome {
        case .different, .partner: break
        // The shadow's notifications are excused only after their window, so no partner can follow. The
        // peers' may be excused earlier.
        case .excused where !isTheirs: totals.excused = 1
        case .same, .excused:
            let step: Int = isTheirs ? 1 : -1
            let completesPair: Bool = unpaired[row, default: 0].signum() == -step
            unpaired[row, default: 0] += step
            totals.excused = completesPair ? -1 : 1
            if completesPair { result.same += 1 }
        }
        result.add(totals, to: row)
    }
}

import AMClient
import AMCore
import AMText

/// What a user must fix before switching to AMServer. It decides the exit code of `amtool shadow`.
///
/// Two Alertmanagers differ now and then too, for example when one sends an alert just before it sees the source
/// that inhibits it. A trial of some days that failed for each difference would never pass.
struct ShadowVerdict {
    let shadow: APIShadow

    /// One line for each problem. Empty if the trial has passed.
    var faults: [String] {
        // Version 0.3.0 of the server reports no causes.
        if shadow.causes.isEmpty, !shadow.differences.isEmpty { return ["The differences"] }
        return shadow.causes.filter(failsTrial).map(\.heading)
            + shadow.receivers.filter(hasOtherTotals).map {
                "The totals of \(Quote.quote($0.name)): they sent \($0.theirs), we would have sent \($0.ours)"
            }
    }

    func failsTrial(_ cause: APIShadow.Cause) -> Bool {
        let listed = shadow.differences.filter { $0.cause == cause.name }
        return switch ShadowDifference.Cause(rawValue: cause.name) {
        case .template, .otherReceiver, .otherGroup, .slowerTimers, .alertMissing: true
        // An inhibiting alert or a silence can reach a node late, but a time interval cannot.
        case .muted where listed.contains(where: { $0.reason.contains("muted by ") }): true
        case .muted: cause.count > listed.count || !Self.areOneMistake(listed)
        case .otherState, .notDue, .notSent, .newIncident, .afterStart: false
        case .unknown, nil: !cause.standsApart
        }
    }

    private func hasOtherTotals(_ receiver: APIShadow.Totals) -> Bool {
        let lost = receiver.theirs - receiver.ours
        // Even if each lost notification is excused, losing more than half of them fails the trial.
        if lost >= 10, lost > receiver.ours { return true }
        let kind: ShadowDifference.Kind = lost > 0 ? .onlyTheirs : .onlyOurs
        let unpaired = shadow.differences.filter { $0.receiver == receiver.name && $0.kind == kind.rawValue }
        // The cluster's duplicates change the totals without being differences, and late retries are
        // differences that leave the totals equal. So both numbers must exceed 5%.
        guard min(abs(lost), unpaired.count) * 20 > receiver.theirs else { return false }
        return min(receiver.theirs, receiver.ours) == 0 || !Self.areOneMistake(unpaired)
    }

    /// Whether the differences look like one wrong flush. Such a flush causes a difference at each
    /// integration, and again when a later flush corrects it.
    private static func areOneMistake(_ differences: [APIShadow.Difference]) -> Bool {
        guard let first = differences.first else { return true }
        return differences.allSatisfy {
            $0.fingerprint == first.fingerprint && $0.time.moment - first.time.moment < .minutes(15)
        }
    }
}

import AMClient
import AMCore
import AMText

/// What a user must fix before switching to AMServer. It decides the exit code of `amtool shadow`.
///
/// Not every difference counts. Two Alertmanagers differ now and then too, for example when one sends an
/// alert just before it gets the alert that inhibits it. If each difference failed the *trial*, which is the
/// shadow's run beside the cluster, no trial of several days would pass.
struct ShadowVerdict {
    let shadow: APIShadow

    /// One line for each problem. Empty if the trial has passed.
    var faults: [String] {
        shadow.causes.filter(failsTrial).map(\.heading)
            + shadow.receivers.filter(hasOtherTotals).map {
                "The totals of \(Quote.quote($0.name)): they sent \($0.theirs), we would have sent \($0.ours)"
            }
    }

    func failsTrial(_ cause: APIShadow.Cause) -> Bool {
        let listed = shadow.differences.filter { $0.cause == cause.name }
        return switch ShadowDifference.Cause(rawValue: cause.name) {
        case .template, .otherReceiver, .otherGroup, .slowerTimers, .alertMissing: true
        case .muted:
            cause.count > listed.count || !listed.allSatisfy(Self.mayBeAccident)
                || !Self.comeFromOneFlush(listed)
        case .otherState, .notDue, .notSent, .newIncident, .afterStart: false
        case .unknown, nil: !cause.standsApart
        }
    }

    private func hasOtherTotals(_ receiver: APIShadow.Totals) -> Bool {
        let lost = receiver.theirs - receiver.ours
        // Fail if AMServer would send fewer than half of the cluster's notifications, even if the missing
        // ones do not count as differences, for example because they are duplicates.
        if lost >= 10, lost > receiver.ours { return true }
        let kind: ShadowDifference.Kind = lost > 0 ? .onlyTheirs : .onlyOurs
        let unpaired = shadow.differences.filter { $0.receiver == receiver.name && $0.kind == kind.rawValue }
        // Require both the gap between the totals and the number of unpaired notifications to exceed 5%. The
        // cluster's duplicates raise only the first, and late retries raise only the second.
        guard min(abs(lost), unpaired.count) * 20 > receiver.theirs else { return false }
        return min(receiver.theirs, receiver.ours) == 0 || !Self.comeFromOneFlush(unpaired)
    }

    /// An inhibiting alert or a silence can reach a node late. A time interval mutes without such accidents.
    private static func mayBeAccident(_ difference: APIShadow.Difference) -> Bool {
        [.inhibition, .silence].contains(ShadowDifference.Muter(rawValue: difference.mutedBy))
    }

    /// Whether the differences look like one wrong flush. Such a flush causes a difference at each
    /// integration, and again when a later flush corrects it.
    private static func comeFromOneFlush(_ differences: [APIShadow.Difference]) -> Bool {
        guard let first = differences.first else { return true }
        return differences.allSatisfy {
            $0.fingerprint == first.fingerprint && $0.time.moment - first.time.moment < .minutes(15)
        }
    }
}

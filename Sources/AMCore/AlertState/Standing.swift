internal import AMText

/// Whether an alert is firing, unconfirmed or resolved, and whether a gap (a period in which the node could
/// not receive alerts) may have made that state outdated.
enum Standing: Sendable, Equatable {
    case firing
    case unconfirmed
    /// It is unconfirmed, but pages because nobody has been notified of it (`Flush.markOwedPages`).
    case owed
    /// It was posted after the latest gap, so this node has seen it resolve.
    case resolved
    /// It was already resolved when the first gap after its last update began. It may have fired again
    /// meanwhile, which only a peer would know.
    case resolvedBeforeGap(begin: Timestamp)
    /// It resolved during or after a gap or its resolve grace, and has not been posted since. Usually it was
    /// unconfirmed until the wait for its sender timed out.
    case expiredUnheard

    var isResolved: Bool {
        switch self {
        case .firing, .unconfirmed, .owed: false
        case .resolved, .resolvedBeforeGap, .expiredUnheard: true
        }
    }
}

extension GapTracker {
    func standing(of times: AlertTimes, life: Life) -> Standing {
        switch life {
        case .firing: return .firing
        case .unconfirmed: return .unconfirmed
        case .resolved:
            let hasGrace = hasResolveGrace(times)
            guard let gap = gap(after: times) else { return hasGrace ? .expiredUnheard : .resolved }
            let wasOver =
                gap.beganAfterEnd(of: times) && (!hasGrace || times.endsAt + resolveGrace <= gap.begin)
            return wasOver ? .resolvedBeforeGap(begin: gap.begin) : .expiredUnheard
        }
    }
}

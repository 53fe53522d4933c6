import AMCore
import AMText

/// What a block holds: the records of one kind, with failed attempts apart from other notifications.
enum HistoryBlockKind: String, CaseIterable {
    /// In blocks that format 1 wrote, failed attempts are among them.
    case notification
    case failure, alert, silence, config
    case node = "member"
    case mute
    case shift = "turn"

    var recordKind: HistoryKind {
        switch self {
        case .notification, .failure: .notification
        case .alert: .alert
        case .silence: .silence
        case .config: .config
        case .node: .node
        case .mute: .mute
        case .shift: .shift
        }
    }

    var share: HistoryShare {
        switch self {
        case .alert, .mute: .alerts
        case .failure: .failures
        case .shift: .shifts
        case .notification, .silence, .config, .node: .others
        }
    }

    /// Whether such a block can have a record that a query selects.
    func isWanted(by query: HistoryQuery) -> Bool {
        query.possibleKinds.contains(recordKind)
            && !(self == .failure && (query.isDelivered == true || query.isPartial))
    }
}

extension Event {
    /// The block that takes its record; nil: the history does not keep it.
    func blockKind(at time: Timestamp) -> HistoryBlockKind? {
        switch self {
        // Senders repeat an end for some time, also after the alert was forgotten.
        case .alertCreated(let alert): alert.times.isResolved(at: time) ? nil : .alert
        case .alertEnded, .alertFiredAgain: .alert
        case .notification(let event):
            if case .own(let attempt) = event.origin, attempt.failure != nil {
                .failure
            } else {
                .notification
            }
        case .silence: .silence
        case .configuration: .config
        case .node: .node
        case .muteChanged: .mute
        case .shift: .shift
        case .alertGrouped, .alertReleased, .alertSilenced, .alertInhibited: nil
        }
    }
}

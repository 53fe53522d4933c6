import AMCore
import AMText

/// The kind of records that a block (a row of `history.db`) holds. Failed notification attempts have blocks
/// of their own, so that they can be evicted separately.
enum HistoryBlockKind: String, CaseIterable {
    /// Delivered notifications. In version 1 of the file format, these blocks also contain failed attempts.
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
    /// The kind of block that stores this event, or nil if the history does not record it.
    func blockKind(at time: Timestamp) -> HistoryBlockKind? {
        switch self {
        // Senders repeat a resolved alert for some time, so the server may create it again after forgetting
        // it. Nothing has started to fire then, so nothing is recorded.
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

internal import AMBytes
internal import AMCore
internal import AMText

/// An event in the form of Alertmanager's event recorder.
struct RecordedEvent {
    /// The raw value is the number of the field in the schema.
    enum Kind: Int, CaseIterable, Sendable {
        case alertmanagerStartupEvent = 1
        case alertmanagerShutdownEvent, alertCreated, alertResolved, alertGrouped, notification
        case silenceCreated, silenceUpdated, silenceMutedAlert, inhibitionMutedAlert

        /// Returns nil if the schema has no such event.
        init?(_ event: Event) {
            switch event {
            case .alertCreated: self = .alertCreated
            case .alertReleased: self = .alertResolved
            case .alertGrouped: self = .alertGrouped
            case .notification(let sent) where sent.flush != nil: self = .notification
            case .silence(let change) where !change.isByPeer && change.action != .expired:
                self = change.action == .created ? .silenceCreated : .silenceUpdated
            case .alertSilenced: self = .silenceMutedAlert
            case .alertInhibited: self = .inhibitionMutedAlert
            case .alertEnded, .alertFiredAgain, .notification, .silence, .configuration, .node,
                .muteChanged, .shift:
                return nil
            }
        }

        /// Its key in JSON, and the value of the metrics' label `event_type`.
        var names: (key: String, label: String) {
            switch self {
            case .alertmanagerStartupEvent: ("alertmanagerStartupEvent", "alertmanager_startup_event")
            case .alertmanagerShutdownEvent: ("alertmanagerShutdownEvent", "alertmanager_shutdown_event")
            case .alertCreated: ("alertCreated", "alert_created")
            case .alertResolved: ("alertResolved", "alert_resolved")
            case .alertGrouped: ("alertGrouped", "alert_grouped")
            case .notification: ("notification", "notification")
            case .silenceCreated: ("silenceCreated", "silence_created")
            case .silenceUpdated: ("silenceUpdated", "silence_updated")
            case .silenceMutedAlert: ("silenceMutedAlert", "silence_muted_alert")
            case .inhibitionMutedAlert: ("inhibitionMutedAlert", "inhibition_muted_alert")
            }
        }
    }

    let kind: Kind
    let message: EventMessage

    /// The event as a JSON object, without a trailing newline.
    var json: [UInt8] {
        var out: [UInt8] = []
        message.json.append(to: &out)
        return out
    }

    var protobuf: [UInt8] {
        var out = ProtobufWriter()
        message.write(to: &out)
        return out.bytes
    }
}

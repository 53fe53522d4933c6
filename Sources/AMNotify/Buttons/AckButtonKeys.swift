import AMConfig
package import AMModel
import AMText

/// The settings of an integration whose messages can have an acknowledge button.
struct AckButtonKeys: Sendable, Hashable {
    /// Whether to offer a [button that acknowledges](on-call-rules.md#buttons). Needs `--web.ack-key-file`.
    var isOn = false
    /// How long an acknowledgement made with the button lasts, at most `24h`. Default: `1h`, or until a
    /// manual page ends.
    var duration: GoDuration?

    static let fields: [Field<AckButtonKeys>] = [
        Field("ack_button", \.isOn, .bool).own(),
        Field("ack_duration", \.duration, .optional(.duration)).own(),
    ]

    /// How long an acknowledgement made with the button lasts, or nil if there is no button.
    var ackDuration: GoDuration? { isOn ? duration ?? DefaultAcknowledgement.duration : nil }
    var isDefaultDuration: Bool { isOn && duration == nil }

    func check() throws(ConfigError) {
        guard let duration else { return }
        guard isOn else { throw ConfigError("ack_duration needs ack_button: true") }
        guard duration > .zero, duration <= AckLink.lifetime else {
            throw ConfigError("ack_duration must be more than 0s and at most 24h")
        }
    }
}

extension Notification {
    /// Whether the integration has `ack_button` set and a firing alert is not acknowledged.
    package var hasButton: Bool {
        integration.ackDuration != nil && reason != .handover && needsAcknowledgement
    }

    /// The token for this message's button, or nil if the message has no button.
    var buttonToken: String? { hasButton && !ackToken.isEmpty ? ackToken : nil }

    /// The text on the button.
    var buttonLabel: String {
        integration.isAckDurationDefault && firesOnlyManualPages ? Self.lastingButtonLabel : "Acknowledge"
    }

    /// The text on a button whose acknowledgement lasts as long as its manual pages (`DefaultAcknowledgement`).
    static let lastingButtonLabel: String = "Acknowledge until it ends"

    var firesOnlyManualPages: Bool { alerts.allSatisfy { $0.isResolved || $0.labels.isManualPage } }
}

import AMConfig
package import AMModel
import AMText

/// The keys of an entry whose messages can have a button that acknowledges.
struct AckButtonKeys: Sendable, Hashable {
    /// Whether to offer a [button that acknowledges](on-call-rules.md#buttons). Needs `--web.ack-key-file`.
    var isOn = false
    /// For how long the button acknowledges, at most `24h`. Default: `1h`.
    var duration: GoDuration?

    static let fields: [Field<AckButtonKeys>] = [
        Field("ack_button", \.isOn, .bool).own(),
        Field("ack_duration", \.duration, .optional(.duration)).own(),
    ]

    /// For `IntegrationSection.ackDuration`.
    var ackDuration: GoDuration? { isOn ? duration ?? ButtonPress.defaultDuration : nil }

    func check() throws(ConfigError) {
        guard let duration else { return }
        guard isOn else { throw ConfigError("ack_duration needs ack_button: true") }
        guard duration > .zero, duration <= AckLink.lifetime else {
            throw ConfigError("ack_duration must be more than 0s and at most 24h")
        }
    }
}

extension Notification {
    /// Whether its entry has `ack_button`, and something fires that is not acknowledged.
    package var hasButton: Bool {
        integration.ackDuration != nil && reason != .handover && needsAnswer
    }

    /// The token for the button of this message; nil: it gets none.
    var buttonToken: String? { hasButton && !ackToken.isEmpty ? ackToken : nil }
}

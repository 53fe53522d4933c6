internal import AMBytes
internal import AMModel

extension Notification {
    /// The SHA-256 of the group key, as 64 lowercase hexadecimal digits. Services such as PagerDuty use it to
    /// recognize notifications of the same group. Source: notify/notify.go Key.Hash.
    var groupHash: String { Hex.encode(Digest.sha256(groupKey)) }

    /// Selects the colour for this notification's state.
    func color<Color>(firing: Color, acknowledged: Color, handover: Color, resolved: Color) -> Color {
        if reason.isNotice { return reason == .handover ? handover : acknowledged }
        return isFiring ? firing : resolved
    }
}

internal import AMBytes
internal import AMModel

extension Notification {
    /// Identifies the group at services: the digest of its key.
    /// It has 64 lower-case hexadecimal digits. Source: notify/notify.go Key.Hash.
    var groupHash: String { Hex.encode(Digest.sha256(groupKey)) }

    /// Selects the colour for this notification's state.
    func color<Color>(firing: Color, acknowledged: Color, handover: Color, resolved: Color) -> Color {
        if reason.isNotice { return reason == .handover ? handover : acknowledged }
        return isFiring ? firing : resolved
    }
}

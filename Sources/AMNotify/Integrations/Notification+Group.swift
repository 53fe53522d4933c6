internal import AMBytes
internal import AMCore

extension Notification {
    /// Identifies the group at services: the digest of its key.
    /// Shape: 64 lower-case hexadecimal digits. Source: notify/notify.go Key.Hash.
    var groupHash: String { Hex.encode(Digest.sha256(groupKey)) }

    /// The one of three colours that suits it. The notice of an acknowledgement must not look like the page.
    func color<Color>(firing: Color, acknowledged: Color, resolved: Color) -> Color {
        if reason == .acknowledged { return acknowledged }
        return isFiring ? firing : resolved
    }
}

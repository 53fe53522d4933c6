import AMBytes
import AMModel
import AMText

extension Notification {
    /// Lets a service recognize a retry whose first attempt it has taken, although the response was lost.
    ///
    /// The attempts of one flush have the same id while they report the same alerts, even if annotations
    /// change. Every other notification has another id, also with the same content: the time of the flush, to
    /// the nanosecond, is part of the digest. With a pause it is that of the flush in which it came up.
    var uuid: String {
        var parts = [
            IntegrationID(self).name, groupKey, (firstFlushedAt ?? flushedAt).rfc3339Nano(), reason.rawValue,
        ]
        for alert in alerts {
            parts += ["\(alert.fingerprint) \(alert.isResolved)", alert.acknowledgedBy]
        }
        let digest = Digest.sha256(parts.map { "\($0.utf8.count):\($0)" }.joined())
        let word = { (start: Int) in digest[start..<start + 8].reduce(UInt64(0)) { $0 << 8 | UInt64($1) } }
        return UUIDText.make(high: word(0), low: word(8))
    }
}

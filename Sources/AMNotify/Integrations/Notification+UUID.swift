import AMBytes
import AMModel
import AMText

extension Notification {
    /// An idempotency key. It lets a service recognize a retry of a request that it accepted but whose
    /// response was lost.
    ///
    /// The attempts of one flush have the same ID while they report the same alerts, even if annotations
    /// change. Every other notification has a different ID, even with the same content, because the digest
    /// includes the flush time in nanoseconds. A notification queued by `pause` uses the time of its first
    /// flush.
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

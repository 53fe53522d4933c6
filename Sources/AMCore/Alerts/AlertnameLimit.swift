internal import AMText

/// Limits the number of different alerts with the same `alertname`. Source: limit/bucket.go of Alertmanager.
struct AlertnameLimit: Sendable {
    /// The alerts of one name.
    private struct Bucket {
        var ends: [Fingerprint: Timestamp] = [:]
        /// No entry ends before this time, so a full bucket need not be searched until then.
        var earliest = Timestamp.zero

        mutating func set(_ fingerprint: Fingerprint, _ end: Timestamp) {
            ends[fingerprint] = end
            if ends.count == 1 || end < earliest { earliest = end }
        }

        /// Removes the entry that ended first. Returns false if none has ended.
        mutating func removeOldest(now: Timestamp) -> Bool {
            guard earliest < now else { return false }
            guard let oldest = ends.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }) else { return false }
            earliest = oldest.value
            guard oldest.value < now else { return false }
            ends[oldest.key] = nil
            return true
        }
    }
    /// Keyed by the bytes of the name, because `String` treats composed and decomposed characters as equal.
    private var names: [[UInt8]: Bucket] = [:]
    /// The maximum number of alerts for each name, or 0 for no limit.
    let limit: Int

    init(limit: Int) { self.limit = limit }

    /// Whether an alert may be stored. If its name is at the limit, it can take the place of an alert that
    /// has ended.
    mutating func admits(_ fingerprint: Fingerprint, name: String, endsAt: Timestamp, now: Timestamp) -> Bool
    {
        guard limit > 0 else { return true }
        let key = Array(name.utf8)
        var bucket = names.removeValue(forKey: key) ?? Bucket()
        defer { names[key] = bucket }
        if bucket.ends[fingerprint] == nil, bucket.ends.count >= limit, !bucket.removeOldest(now: now) {
            return false
        }
        bucket.set(fingerprint, endsAt)
        return true
    }

    /// Stops counting an alert towards the limit from `moment` on. This covers resolutions that do not pass
    /// through `admits`: those by a user, a peer or an inbound webhook.
    mutating func end(_ fingerprint: Fingerprint, name: String, at moment: Timestamp) {
        let key = Array(name.utf8)
        if names[key]?.ends[fingerprint] != nil { names[key]?.set(fingerprint, moment) }
    }

    func has(_ name: String) -> Bool { names[Array(name.utf8)] != nil }

    /// Removes names whose entries have all ended.
    mutating func sweep(now: Timestamp) {
        names = names.filter { $0.value.ends.values.contains { $0 >= now } }
    }
}

internal import AMText

/// The limit on all alerts, which keeps a storm from using up the memory.
///
/// Below the limit every alert is accepted. Above it there is a reserve of 25 % of the limit, so that a storm
/// of one alertname does not block the others.
///
/// Several storms in a row could use up the reserve, so its last quarter is kept for names that have no alert
/// yet. Any other name may use the reserve only while its number of alerts is below a quarter of what is free
/// before that last quarter. So the names with the most alerts are rejected first.
struct AlertLimit: Sendable {
    /// An alert counts against the limit with its *weight*: 1, plus 1 for every this many bytes of labels,
    /// annotations and URL.
    static let largeAlert = 2048
    /// The maximum number of names that the log and the status list.
    private static let listedNames = 5

    /// The limit from the flag, or derived from the memory limit. 0 means no limit.
    private var configured: Int
    private let limits: OverloadLimits
    /// The temporary lower limit after a crash loop (see `SafeStart`), or nil if there is none now.
    private var lowered: Int?
    /// When the lower limit ends, and the status no longer mentions the safe start.
    private var safeUntil: SteadyTime?

    private var total = 0
    /// The total weight of each alertname, by the hash of the name.
    private var weights: [UInt64: Int] = [:]
    /// The weights above 1, by slot.
    private var large: [AlertSlot: Int] = [:]

    /// The alerts that were resolved early to free capacity, and only wait for their resolved notification.
    private var leaving = SlotSet()
    private var leavingWeight = 0

    private var refused: UInt64 = 0
    private var rejectedAt: SteadyTime?
    private var rejectedNames: [(hash: UInt64, text: String)] = []
    private var logged: (refused: UInt64, next: SteadyTime) = (0, SteadyTime(nanoseconds: 0))
    /// When `review` is due, or nil if no review is needed.
    private(set) var wakeAt: SteadyTime?
    /// The earliest time at which a new alert may start another search for resolved alerts.
    var nextSearch = SteadyTime(nanoseconds: 0)
    /// Like `nextSearch`, for the search for alerts that still count as firing after their `endsAt`.
    var nextSearchForUnconfirmed = SteadyTime(nanoseconds: 0)

    init(_ limit: Int, _ limits: OverloadLimits) {
        configured = limit
        self.limits = limits
    }

    /// The current limit, or 0 for no limit.
    private var limit: Int { lowered.map { configured > 0 ? min(configured, $0) : $0 } ?? configured }

    /// Whether new alerts may be rejected now.
    var isReached: Bool { limit > 0 && total >= limit }

    /// Whether the limit is reached even without the alerts in `leaving`.
    var isFull: Bool { limit > 0 && used >= limit }

    /// How many alerts one search may resolve early to free capacity. It is a tenth of the limit, so that
    /// searches are rare.
    var evictionBatchSize: Int { (limit - 1) / 10 + 1 }

    /// The total weight without the alerts in `leaving`. Those alerts stay in memory for as long as their
    /// receiver is down. So at most `limit` is subtracted, or memory could grow without bound.
    private var used: Int { total - min(leavingWeight, limit) }

    /// Adds an alert to `leaving`, so that it stops counting against the limit, or takes it out when it fires
    /// again.
    mutating func setLeaving(_ isLeaving: Bool, _ slot: AlertSlot) {
        guard leaving.contains(slot) != isLeaving else { return }
        if isLeaving { leaving.insert(slot) } else { leaving.remove(slot) }
        leavingWeight += (large[slot] ?? 1) * (isLeaving ? 1 : -1)
    }

    static func weight(of body: AlertBody) -> Int { 1 + body.bytes.count / largeAlert }

    /// Whether an alert that is not in the table may be stored. Counts the rejection if not.
    /// - Parameter isFromPeer: Whether a peer sent the alert. While the limit is lowered after a crash loop,
    ///   the peers may still have the storm that caused it. So their alerts are treated as if the limit were
    ///   reached.
    mutating func admits(_ body: AlertBody, isFromPeer: Bool = false, at now: SteadyTime) -> Bool {
        let used = isFromPeer && lowered != nil ? max(used, limit) : used
        guard limit > 0, used >= limit else { return true }
        let hash = body.withAlertname(Self.hash)
        let reserve = (limit - 1) / 4 + 1
        let (stored, left) = (weights[hash, default: 0], reserve - (used - limit))
        if stored == 0 ? left > 0 : 4 * stored < left - reserve / 4 { return true }
        refused += 1
        rejectedAt = now
        wakeAt = min(wakeAt ?? now + limits.reviewInterval, max(now, logged.next))
        if rejectedNames.count < Self.listedNames, !rejectedNames.contains(where: { $0.hash == hash }) {
            rejectedNames.append(
                (hash, body.withAlertname { String(decoding: $0.prefix(200), as: UTF8.self) }))
        }
        return false
    }

    /// Counts an alert that was stored.
    mutating func add(_ body: AlertBody, in slot: AlertSlot) {
        guard limit > 0 else { return }
        let weight = Self.weight(of: body)
        if weight > 1 { large[slot] = weight }
        total += weight
        weights[body.withAlertname(Self.hash), default: 0] += weight
    }

    /// Call before the labels of a removed alert are released.
    mutating func remove(_ alert: borrowing Alert, in slot: AlertSlot, _ texts: borrowing LabelTexts) {
        guard limit > 0 else { return }
        setLeaving(false, slot)
        let label = texts.label(named: "alertname", in: alert.labels)
        let hash = label.map { texts.withValue($0, Self.hash) } ?? FNV1a().value
        let weight = large.removeValue(forKey: slot) ?? 1
        total -= weight
        let left = weights[hash, default: 0] - weight
        weights[hash] = left > 0 ? left : nil
    }

    /// - Parameter limit: A temporary lower limit, or nil to keep the normal one.
    /// - Precondition: The alert table is empty.
    mutating func beginSafeStart(limit: Int?, at now: SteadyTime) {
        (lowered, safeUntil) = (limit, now + limits.safeTime)
        wakeAt = safeUntil
    }

    /// Sets a new limit after the available memory has changed. Raising the limit also ends the lower limit
    /// of a safe start. Stored alerts stay.
    mutating func change(to new: Int, _ tables: borrowing Tables) {
        guard new != configured else { return }
        if new == 0 || (1..<new).contains(configured) { lowered = nil }
        (configured, total, weights, large) = (new, 0, [:], [:])
        (leaving, leavingWeight) = (SlotSet(), 0)
        for slot in tables.alerts.slots.indices where tables.alerts.slots[slot] != nil {
            add(tables.body(of: slot), in: slot)
        }
        if !isReached { rejectedNames = [] }
    }

    /// Call at `wakeAt`. Returns the lines to log.
    mutating func review(at now: SteadyTime) -> [LogLine] {
        var lines: [LogLine] = []
        if refused > logged.refused, now >= logged.next {
            let fields = [
                LogField("limit", .int(limit)), LogField("refused", .int(Int(refused - logged.refused))),
                LogField("alertnames", .list(rejectedNames.map(\.text))),
            ]
            let message =
                "Total alert limit reached; rejecting new alerts with the most frequent alert names"
            lines.append(LogLine(.error, message, component: "provider", fields))
            logged = (refused, now + limits.logInterval)
        }
        if let rejectedAt, now - rejectedAt >= limits.warningKept {
            (self.rejectedAt, rejectedNames) = (nil, [])
            lines.append(
                LogLine(.info, "The total alert limit no longer rejects alerts", component: "provider"))
        }
        if let safeUntil, now >= safeUntil {
            (self.safeUntil, lowered) = (nil, nil)
            if configured == 0 {
                (total, weights, large, leaving, leavingWeight) = (0, [:], [:], SlotSet(), 0)
            }
            let message = "Safe start has ended; the normal total alert limit applies again"
            lines.append(LogLine(.info, message, component: "provider"))
        }
        wakeAt = rejectedAt == nil ? safeUntil : now + limits.reviewInterval
        return lines
    }

    var status: AlertLimitStatus {
        AlertLimitStatus(
            limit: limit, used: total, refused: refused, rejectedNames: rejectedNames.map(\.text),
            isAfterSafeStart: safeUntil != nil, isLowered: lowered != nil)
    }

    private static func hash(_ name: UnsafeRawBufferPointer) -> UInt64 {
        var hash = FNV1a()
        hash.feed(name)
        return hash.value
    }
}

extension AlertBody {
    /// Calls `use` with the value of the label `alertname`, which is empty if there is none.
    func withAlertname<Value>(_ use: (UnsafeRawBufferPointer) -> Value) -> Value {
        bytes.withUnsafeBytes { raw in
            var cursor = BodyCursor(raw)
            for _ in 0..<(cursor.varint() ?? 0) {
                guard let name = cursor.text(), let value = cursor.text() else { break }
                if name.elementsEqual("alertname".utf8) { return use(value) }
            }
            return use(UnsafeRawBufferPointer(start: nil, count: 0))
        }
    }
}

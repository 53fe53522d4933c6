/// All alerts by slot, found by fingerprint.
package struct AlertTable: Sendable {
    /// Views copy it. nil: a free slot.
    package internal(set) var slots: Chunked<Alert?> = Chunked()
    package private(set) var count = 0
    private var free: [UInt32] = []
    private var index = TextIndex()
    private var packer = Packer<Alert?>()

    package init() {}

    package func find(_ fingerprint: Fingerprint) -> UInt32? {
        index.find(hash: fingerprint.rawValue) { slots[Int($0)]?.fingerprint == fingerprint }
    }

    func prefetch(_ fingerprint: Fingerprint) { index.prefetch(hash: fingerprint.rawValue) }

    /// The alert in a slot. Fault: if the slot is free.
    package subscript(_ slot: UInt32) -> Alert {
        @inline(__always) get { slots[taken: Int(slot)] }
        _modify { yield &slots[taken: Int(slot)] }
    }

    /// Adds an alert that is not in the table. Returns: its slot.
    package mutating func insert(_ alert: Alert) -> UInt32 {
        let slot = free.popLast() ?? UInt32(slots.count)
        restore(alert, at: slot)
        return slot
    }

    /// Puts an alert back into the slot that it had.
    package mutating func restore(_ alert: Alert, at slot: UInt32) {
        while slots.count < Int(slot) {
            free.append(UInt32(slots.count))
            set(slots.count, to: nil)
        }
        set(Int(slot), to: alert)
        index.insert(slot, hash: alert.fingerprint.rawValue)
        count += 1
    }

    package mutating func remove(_ slot: UInt32) {
        index.remove(slot, hash: self[slot].fingerprint.rawValue)
        set(Int(slot), to: nil)
        free.append(slot)
        count -= 1
    }

    /// Replaces the content of an alert by one with the same labels.
    mutating func setContent(_ content: AlertContent, of slot: UInt32) {
        self[slot].content = content
        packer.noteChange(at: Int(slot), in: &slots)
    }

    private mutating func set(_ slot: Int, to alert: Alert?) {
        if slot == slots.count { slots.append(alert) } else { slots[slot] = alert }
        packer.noteChange(at: slot, in: &slots)
    }
}

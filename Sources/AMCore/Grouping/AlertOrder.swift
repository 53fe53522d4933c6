/// The order of a group's alerts in notifications and responses: by `job`, then by `instance`, then by all
/// labels. An alert that lacks one of the two labels sorts after those that have it.
/// Source: types.AlertSlice of Alertmanager.
struct AlertOrder {
    /// A label with the start of its value, which decides most comparisons.
    fileprivate struct Value {
        /// The first eight bytes of the value, big-endian. A missing label has `UInt64.max`. No UTF-8 string
        /// starts with these bytes, so a missing label sorts last.
        var head = UInt64.max
        var label = LabelID.max
    }

    /// A sort key that decides most comparisons without reading the alert again.
    struct Key {
        fileprivate var job: Value
        fileprivate var instance: Value
        var slot: AlertSlot
    }

    let texts: LabelTexts
    /// The IDs of the two label names. Nil if no label has that name.
    let job: UInt32?
    let instance: UInt32?

    /// The slots of some alerts in this order.
    static func sorted(_ slots: some Collection<AlertSlot>, _ tables: Tables) -> [AlertSlot] {
        guard slots.count > 1 else { return Array(slots) }
        let order = AlertOrder(
            texts: tables.labels.texts, job: tables.labels.nameID("job"),
            instance: tables.labels.nameID("instance"))
        var keys = slots.map { order.key(of: tables.alerts[$0].labels, slot: $0) }
        order.sort(&keys) { tables.alerts[$0].labels }
        return keys.map(\.slot)
    }

    @inline(always)
    func key(of labels: LabelRun, slot: AlertSlot) -> Key {
        Key(job: value(job, in: labels), instance: value(instance, in: labels), slot: slot)
    }

    /// - Parameter labels: Returns the labels of the alert in a slot.
    func sort(_ keys: inout [Key], labels: (AlertSlot) -> LabelRun) {
        keys.sort { a, b in
            if a.job.label != b.job.label { return isBefore(a.job, b.job) }
            if a.instance.label != b.instance.label { return isBefore(a.instance, b.instance) }
            return texts.compare(labels(a.slot), labels(b.slot)) < 0
        }
    }

    @inline(always)
    private func value(_ name: UInt32?, in run: LabelRun) -> Value {
        guard let label = run.label(named: name) else { return Value() }
        let head = texts.withValue(label) { bytes in
            if bytes.count >= 8 { return bytes.loadUnaligned(as: UInt64.self).bigEndian }
            return bytes.reduce(UInt64(0)) { $0 << 8 | UInt64($1) } << (64 - 8 * bytes.count)
        }
        return Value(head: head, label: label)
    }

    /// Compares two different values of one name.
    @inline(always)
    private func isBefore(_ a: Value, _ b: Value) -> Bool {
        a.head == b.head ? texts.compare(a.label, b.label) < 0 : a.head < b.head
    }
}

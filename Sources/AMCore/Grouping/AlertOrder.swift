/// The order of a group's alerts in notifications and responses: by `job`, then by `instance`, with those
/// that lack it last, then by all labels. Source: types.AlertSlice of Alertmanager.
struct AlertOrder {
    /// A label with the start of its value, which decides most comparisons.
    private struct Value {
        /// The first eight bytes, big-endian. No UTF-8 text has the default, so a missing label sorts last.
        var head = UInt64.max
        var label = LabelID.max
    }

    private struct Key {
        var job: Value
        var instance: Value
        var position: UInt32
    }

    let texts: LabelTexts
    /// The numbers of the two names; nil: no label has it.
    let job: UInt32?
    let instance: UInt32?

    static func sort(_ alerts: inout [Flush.FlushAlert], _ labels: borrowing LabelTable) {
        let order = AlertOrder(
            texts: labels.texts, job: labels.nameID("job"), instance: labels.nameID("instance"))
        alerts = order.sorted(alerts) { $0.alert.labels }
    }

    func sorted<Element>(_ alerts: [Element], labels: (Element) -> LabelRun) -> [Element] {
        var keys = alerts.indices.map { position in
            let run = labels(alerts[position])
            return Key(
                job: value(job, in: run), instance: value(instance, in: run), position: UInt32(position))
        }
        keys.sort { a, b in
            if a.job.label != b.job.label { return isBefore(a.job, b.job) }
            if a.instance.label != b.instance.label { return isBefore(a.instance, b.instance) }
            return texts.compare(labels(alerts[Int(a.position)]), labels(alerts[Int(b.position)])) < 0
        }
        return keys.map { alerts[Int($0.position)] }
    }

    private func value(_ name: UInt32?, in run: LabelRun) -> Value {
        guard let label = run.label(named: name) else { return Value() }
        let head = texts.withValue(label) { bytes in
            (0..<8).reduce(UInt64(0)) { $0 << 8 | ($1 < bytes.count ? UInt64(bytes[$1]) : 0) }
        }
        return Value(head: head, label: label)
    }

    /// Compares two different values of one name.
    @inline(__always)
    private func isBefore(_ a: Value, _ b: Value) -> Bool {
        a.head == b.head ? texts.compare(a.label, b.label) < 0 : a.head < b.head
    }
}

internal import AMText

/// Finds the firing alerts of an inbound webhook that an event is about.
struct InboundMatches {
    /// Labels that describe a state, and so often differ between a failure and its recovery. A difference in
    /// any other label may mean that the events are about different things.
    private static let changing: Set = [
        "description", "level", "message", "priority", "reason", "severity", "state", "status", "summary",
        "urgency", "value",
    ]
    /// The maximum number of alerts that `nearest` compares.
    private static let maxCompared = 50

    let tables: Tables
    let webhook: String
    let now: Timestamp

    /// Returns the firing alerts that have exactly these values, and lack the labels whose value is empty.
    func all(with identity: LabelSet) -> [AlertSlot] {
        let lists = identity.labels.filter { !$0.value.isEmpty }.map(slots)
        return (lists.min { $0.count < $1.count } ?? []).filter { slot in
            identity.labels.allSatisfy { value(of: $0.name, slot).sameBytes(as: $0.value) } && fires(slot)
        }
    }

    /// Finds the firing alert that a recovery was probably meant for, and returns its labels. The alert may
    /// differ from `labels` only in labels that one of them lacks, or that are in `changing`.
    func nearest(to labels: LabelSet) -> LabelSet? {
        let identifying = labels.labels.filter { !$0.value.isEmpty && !Self.changing.contains($0.name) }
        let candidates = identifying.map(slots).filter { !$0.isEmpty }.min { $0.count < $1.count } ?? []
        let near = candidates.suffix(Self.maxCompared).first { slot in
            identifying.allSatisfy { ["", $0.value].contains(value(of: $0.name, slot)) } && fires(slot)
        }
        return near.map { tables.labels.texts.set(tables.alerts[$0].labels) }
    }

    private func fires(_ slot: AlertSlot) -> Bool {
        !tables.isResolved(slot, at: now)
            && tables.notificationLog.origin(of: tables.alerts[slot].fingerprint)?.webhook == webhook
    }

    private func value(of name: String, _ slot: AlertSlot) -> String {
        tables.labels.texts.value(of: name, in: tables.alerts[slot].labels)
    }

    private func slots(with label: Label) -> SlotList<AlertSlot> {
        let element = tables.labels.nameID(label.name).flatMap {
            tables.labels.find(name: $0, value: label.value)
        }
        return element.map { tables.labels.texts.entries[Int(LabelID(truncatingIfNeeded: $0))].slots } ?? []
    }
}

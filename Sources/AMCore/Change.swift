package import AMText

/// An alert as the journal keeps it.
package struct AlertRow: Sendable, Hashable {
    package var body: AlertBody
    package var times: AlertTimes
    /// Numbers of the groups that contain it. In ascending order.
    package var groups: [UInt64]

    package init(body: AlertBody, times: AlertTimes, groups: [UInt64]) {
        self.body = body
        self.times = times
        self.groups = groups
    }
}

/// A group as the journal keeps it, so that it is due at the same time after a restart.
package struct GroupRow: Sendable, Hashable {
    /// The group's number. Numbers ascend and are never reused.
    package var number: UInt64
    /// `RouteTable.Entry.identity` of its route, which stays valid when the configuration changes.
    package var route: String
    package var labels: LabelSet
    package var dueAt: Timestamp
    package var wasFlushed: Bool
    /// Whether the group must be flushed immediately after a restart.
    package var isFlushing: Bool
    /// The integrations with `send_resolved` whose notification of firing alerts is queued or, with
    /// `notify_missed`, has failed. They must still report these alerts when they resolve.
    ///
    /// In journals older than format version 4, the receiver name is empty, which means the route's receiver.
    package var missed: [IntegrationID]
    package var watch: GroupWatch?

    package init(
        number: UInt64, route: String, labels: LabelSet, dueAt: Timestamp, wasFlushed: Bool,
        isFlushing: Bool = false, missed: [IntegrationID] = [], watch: GroupWatch? = nil
    ) {
        self.missed = missed
        self.watch = watch
        self.number = number
        self.route = route
        self.labels = labels
        self.dueAt = dueAt
        self.wasFlushed = wasFlushed
        self.isFlushing = isFlushing
    }
}

/// One change of the journal. The changes of a turn are written in order, all or none. Large rows are
/// indirect, so that the many changes of alerts stay small.
package enum Change: Sendable, Hashable {
    /// An alert that is new.
    case alert(slot: AlertSlot, AlertRow)
    /// Changed annotations or generator URL of a known alert, and its times.
    case details(slot: AlertSlot, DetailsPatch, AlertTimes)
    /// New times of known alerts. Repeats of alerts are collected for a short time before they are written,
    /// so one change covers many alerts.
    case refresh([Refresh])
    /// The groups that contain the alert have changed.
    case membership(slot: AlertSlot, groups: [UInt64])
    case dropAlert(slot: AlertSlot)
    indirect case group(GroupRow)
    case dropGroup(number: UInt64)
    indirect case silence(Silence)
    case dropSilence(id: String)
    indirect case logEntry(LogEntry)
    case dropLogEntry(key: LogKey)
    /// The node was alive at this moment.
    case alive(Timestamp)
    /// All gaps (periods in which the node could not receive alerts) that the node remembers.
    case gaps([Gap])
    /// Identifies the contents of Alertmanager's files `silences` and `nflog` when they were last read or
    /// written.
    indirect case stateFiles(SnapshotFileStamps)
    /// Delete everything: the changes after this one are the whole state, written anew from memory.
    case startOver

    var isSilence: Bool { if case .silence = self { true } else { false } }

    package struct Refresh: Sendable, Hashable {
        package var slot: AlertSlot
        package var times: AlertTimes

        package init(slot: AlertSlot, times: AlertTimes) {
            self.slot = slot
            self.times = times
        }
    }
}

/// The contents of a journal: the result of all changes in order. The simulation uses it as its disk.
package struct JournalContents: Sendable, Hashable {
    /// Alerts by slot.
    package var alerts: [AlertSlot: AlertRow] = [:]
    /// Groups by number.
    package var groups: [UInt64: GroupRow] = [:]
    /// Silences by id.
    package var silences: [String: Silence] = [:]
    package var logEntries: [LogKey: LogEntry] = [:]
    /// The last time at which the node certainly ran; nil for a new journal.
    package var aliveAt: Timestamp?
    package var gaps: [Gap] = []
    /// Identifies the contents of Alertmanager's files `silences` and `nflog` when they were last read or
    /// written.
    package var stateFiles = SnapshotFileStamps()

    package init() {}

    /// Applies one change. This defines what a change means: the simulated disk uses it, and tests compare
    /// the journal with it.
    package mutating func apply(_ change: Change) {
        switch change {
        case .alert(let slot, let row): alerts[slot] = row
        case .details(let slot, let patch, let times):
            alerts[slot]?.times = times
            // A patch always applies, unless a corrupt journal has lost the previous one.
            if let body = alerts[slot].flatMap({ patch.applied(to: $0.body) }) { alerts[slot]?.body = body }
        case .refresh(let all):
            for one in all { alerts[one.slot]?.times = one.times }
        case .membership(let slot, let numbers): alerts[slot]?.groups = numbers
        case .dropAlert(let slot): alerts[slot] = nil
        case .group(let row): groups[row.number] = row
        case .dropGroup(let number): groups[number] = nil
        case .silence(let silence): silences[silence.id] = silence
        case .dropSilence(let id): silences[id] = nil
        case .logEntry(let entry): logEntries[entry.key] = entry
        case .dropLogEntry(let key): logEntries[key] = nil
        case .alive(let moment): aliveAt = moment
        case .gaps(let all): gaps = all
        case .stateFiles(let files): stateFiles = files
        case .startOver: self = JournalContents()
        }
    }
}

/// Why the journal could not write.
package struct JournalFailure: Error, Sendable, Equatable {
    /// The message for the log.
    package var text: String
    /// Whether only the files are at fault, because they were removed, replaced or damaged. Then writing the
    /// whole state anew repairs the journal at once.
    package var needsWholeState: Bool

    package init(text: String, needsWholeState: Bool = false) {
        self.text = text
        self.needsWholeState = needsWholeState
    }
}

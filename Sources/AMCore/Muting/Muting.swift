internal import AMText

/// What the silences of an alert do to it at one time. Notifications, escalations, the API, events and traces
/// all use this result.
struct Muting: Sendable {
    /// Whether an ordinary silence mutes it.
    private(set) var isSilenced = false
    /// The author of the latest acknowledgement that covers the alert, if any.
    private(set) var acknowledgedBy: String?
    /// When that acknowledgement began, or zero if there is none.
    private(set) var acknowledgedAt = Timestamp.zero

    /// Takes an active silence of the alert into account.
    mutating func add(_ silence: Silence, _ effect: Silence.Effect) {
        switch effect {
        case .mutes: isSilenced = true
        case .holds:
            guard silence.startsAt >= acknowledgedAt else { return }
            (acknowledgedBy, acknowledgedAt) = (silence.createdBy, silence.startsAt)
        case .predates: break
        }
    }
}

extension Silence {
    /// What a silence does, while it is active, to an alert that it matches.
    enum Effect: Sendable {
        case mutes
        /// The alert is acknowledged. Notifications still list it, but it does not trigger one.
        case holds
        /// No effect: the silence is an acknowledgement, and the alert began after the time that it covers.
        case predates
    }

    /// - Parameter beganAt: When the alert began (`AlertTimes.beganAt`). An acknowledgement covers only
    ///   alerts that began up to a certain time.
    func effect(onAlertSince beganAt: Timestamp) -> Effect {
        switch purpose {
        case .mute, .override: .mutes
        case .acknowledgement(let limit): beganAt <= limit ? .holds : .predates
        }
    }
}

extension Chunked<SilenceNumber, Silence?> {
    /// What these silences do to an alert.
    /// - Parameter applying: Called with each silence that mutes or acknowledges the alert, in the order of
    ///   creation.
    func muting(
        of alert: Alert, at moment: Timestamp,
        applying: (Silence, Silence.Effect) -> Void = { _, _ in }
    ) -> Muting {
        var muting = Muting()
        let beganAt = alert.times.beganAt
        func consider(_ silence: Silence) {
            guard silence.state(at: moment) == .active, silence.escalationTime(of: alert.fingerprint) == nil
            else { return }
            let effect = silence.effect(onAlertSince: beganAt)
            muting.add(silence, effect)
            if effect != .predates { applying(silence, effect) }
        }
        for number in alert.silences { consider(self[taken: number]) }
        return muting
    }
}

extension Tables {
    /// Returns the slot of the alert that inhibits the alert in `slot`, or nil if none does.
    func inhibitor(of slot: AlertSlot, at moment: Timestamp) -> AlertSlot? {
        inhibitionCause(of: slot, at: moment)?.slot
    }

    /// Returns the alert that inhibits the alert in `slot`, and the index of the inhibition rule.
    func inhibitionCause(of slot: AlertSlot, at moment: Timestamp) -> (rule: UInt32, slot: AlertSlot)? {
        inhibition.table.cause(of: slot, among: alerts.slots, gapTracker, at: moment)
    }
}

extension Flush {
    /// What the silences do to the alert at a position of the snapshot, at the time of the flush.
    func muting(of position: Int, _ tables: Tables, applying: (Silence, Silence.Effect) -> Void = { _, _ in })
        -> Muting
    {
        let slot = snapshot[position].slot
        guard !tables.alerts[slot].silences.isEmpty else { return Muting() }
        return tables.silences.slots.muting(of: tables.alerts[slot], at: startedAt.wall, applying: applying)
    }

    /// The silences for which the flush leaves out the alert at a position of the snapshot.
    func silences(muting position: Int, _ tables: Tables) -> [Silence] {
        var found: [Silence] = []
        _ = muting(of: position, tables) { silence, effect in
            if effect == .mutes { found.append(silence) }
        }
        return found
    }
}

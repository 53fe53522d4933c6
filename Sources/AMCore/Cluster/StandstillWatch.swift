internal import AMText

/// Detects a standstill: a period in which this process did not run, because a container was paused, a
/// virtual machine was migrated, or a computer slept.
struct StandstillWatch: Sendable {
    /// What the clocks show at the beginning of a turn.
    enum Standstill: Sendable, Equatable {
        case none
        /// A timer was due, and there was no turn for this long.
        case stoodStill(GoDuration)
        /// The machine was busy or briefly paused, so messages from peers may be waiting to be read.
        case wasLate
        /// The wall clock jumped forward. This happens when the steady clock was paused together with the
        /// machine, so that no timer seemed late.
        case wasSetForward
    }

    /// When the last standstill ended, or nil if there was none.
    private(set) var resumedAt: SteadyTime?
    /// The wall clock time since the previous turn, if the pause was so long that alert updates may have been
    /// missed. Otherwise nil.
    private(set) var gapLength: GoDuration?
    /// Until when timers are delayed after a short standstill, or nil if they are not. This gives time to
    /// read pending requests: an alert or a heartbeat may have timed out while the update that extends it was
    /// waiting in the socket.
    private(set) var readsUntil: SteadyTime?
    private var last: Now?
    /// When the next turn was due.
    private var expected = SteadyTime(nanoseconds: .max)

    /// Call at the start of each turn to find out whether the process was paused before it. A delay of up to
    /// `tolerance` only means that the machine is busy.
    mutating func begin(_ moment: Now, tolerance: GoDuration, _ limits: borrowing Limits) -> Standstill {
        defer { last = moment }
        gapLength = nil
        guard let last else { return .none }
        let span = moment.steady - last.steady
        let delay = moment.steady - max(expected, last.steady)
        let (isLate, jump) = (delay > tolerance, (moment.wall - last.wall) - span)
        let lost = max(delay, jump)
        if let end = readsUntil {
            // Another standstill does not extend `readsUntil`, so a machine that pauses repeatedly still
            // notifies.
            if end <= moment.steady { readsUntil = nil }
        } else if limits.standstill < lost, lost < limits.minGap {
            readsUntil = moment.steady + limits.readingPause
        }
        guard lost > tolerance else { return delay > limits.standstill ? .wasLate : .none }
        if lost >= limits.minGap { gapLength = max(moment.wall - last.wall, .zero) }
        guard isLate else { return .wasSetForward }
        resumedAt = moment.steady
        return .stoodStill(span)
    }

    /// Call after each turn with the time of the next turn, or with nil if only an input will start it.
    mutating func end(wakeAt: SteadyTime?) { expected = wakeAt ?? SteadyTime(nanoseconds: .max) }
}

internal import AMCore
internal import AMGossip
internal import AMText

/// A pause of a process, with the events that wait for its end.
struct Pause {
    enum Event {
        case inputs([Input])
        case commit(ProcessID, UInt64)

        fileprivate func has(_ isWanted: (Input) -> Bool) -> Bool {
            if case .inputs(let inputs) = self { inputs.contains(where: isWanted) } else { false }
        }
    }

    /// The number of the pause in the run.
    var number: Int
    /// When the pause began, in nanoseconds of the run.
    var since: Int64
    /// Whether the clocks of its machine stop, too.
    var hasFrozenClocks: Bool
    /// The waiting events, in chronological order.
    var queuedEvents: [Event] = []
    /// The number of packets among them. At most `maxPackets` are kept, as in the buffer of a socket.
    var packets = 0

    static let maxPackets = 500

    /// Drops the waiting packets and posts of alerts.
    mutating func dropPacketsAndPosts() {
        queuedEvents.removeAll { $0.has(\.isPacket) || $0.has(\.isPost) }
        packets = 0
    }
}

/// Pauses of processes, as by a signal, a migration or a suspended machine.
extension World {
    /// Pauses a process.
    /// - Parameter withClocks: Whether its clocks stop, too.
    package mutating func pause(_ machine: Int, withClocks: Bool = false) {
        guard machines[machine].node != nil, machines[machine].standstill == nil else { return }
        trace("\(machine) is paused, clocks too: \(withClocks)")
        standstills += 1
        machines[machine].lastPause = second..<Double.infinity
        machines[machine].standstill = Pause(
            number: standstills, since: time, hasFrozenClocks: withClocks)
        checkers.excuse(notifiedBy: machine, since: second - raceWindow)
    }

    /// Resumes a process. If its clocks had stopped, they are late, and the wall clock is corrected some
    /// seconds later.
    /// - Parameter delay: The number of those seconds, or nil to draw it.
    package mutating func resume(_ machine: Int, correctingClockAfter delay: Double? = nil) {
        guard let standstill = machines[machine].standstill else { return }
        trace("\(machine) resumes")
        machines[machine].lastPause = machines[machine].lastPause.lowerBound..<second
        machines[machine].standstill = nil
        if standstill.hasFrozenClocks {
            let span = time - standstill.since
            machines[machine].steadyStart -= span
            setClock(machine, by: GoDuration(nanoseconds: -span))
            let delay = delay ?? randomSource.fraction() * 10
            after(delay, .setClock(machine: machine, by: GoDuration(nanoseconds: span)))
        }
        // After a real pause, either the timer or a queued event may be handled first, so choose at random.
        if randomSource.fraction() < 0.5 { turn(machine, [.wake]) }
        for event in standstill.queuedEvents {
            switch event {
            case .inputs(let inputs): turn(machine, inputs)
            case .commit(let process, let turn): commit(process, upTo: turn)
            }
        }
        turn(machine, [.wake])
    }

    mutating func setClock(_ machine: Int, by span: GoDuration) {
        // All clocks were corrected when the faults ended.
        if haveFaultsEnded, !isStrict { return machines[machine].clockError = .zero }
        machines[machine].clockError = machines[machine].clockError + span
    }

    /// Keeps an event for a paused process.
    mutating func keep(_ event: Pause.Event, for machine: Int) {
        if case .inputs(let inputs) = event, inputs.contains(where: \.isPacket) {
            guard let packets = machines[machine].standstill?.packets, packets < Pause.maxPackets else {
                return
            }
            machines[machine].standstill?.packets += 1
        }
        machines[machine].standstill?.queuedEvents.append(event)
    }

    mutating func pauseRandomMachine() {
        if haveFaultsEnded, checkers.isOnCallRun { return }
        scheduleNext(.standstill, faultPlan.standstills)
        if isStrict { scheduleStrictPause() }
        let machine = anyMachine()
        guard !haveFaultsEnded || isStrict, !isSuspending, machines[machine].standstill == nil,
            machines[machine].node != nil
        else {
            return
        }
        if !isStrict { checkers.excuseAll() }
        pause(machine, withClocks: !isStrict && randomSource.fraction() < faultPlan.frozenClocks)
        let span = 3 + randomSource.fraction() * (isStrict ? maxStrictPause : faultPlan.maxStandstillDuration)
        after(span, .resume(machine: machine, number: standstills))
    }

    /// Schedules the next pause in the strict phase. They do not overlap, and none is near the end of the
    /// run.
    mutating func scheduleStrictPause() {
        let span = maxStrictPause + 60 + randomSource.fraction() * 120
        if faultPlan.standstills > 0, second + span + maxStrictPause < seconds - settling {
            after(span, .standstill)
        }
    }

    private var maxStrictPause: Double { min(faultPlan.maxStandstillDuration, 120) }
}

extension Input {
    fileprivate var isPacket: Bool {
        if case .gossip(.datagram) = self { true } else { false }
    }

    fileprivate var isPost: Bool {
        if case .alerts = self { true } else { false }
    }
}

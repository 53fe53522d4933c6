internal import AMCore
internal import AMText

/// The events of a run.
extension World {
    mutating func handle(_ event: Event) {
        switch event {
        case .wake(let process, let at): wake(process, at)
        case .commit(let process, let turn): if isRunning(process) { commit(process, upTo: turn) }
        case .probe(let process): if isRunning(process) { probe(process) }
        case .input(let process, let input): if isRunning(process) { turn(process.machine, [input]) }
        case .network(let event): handle(event)
        case .post(let sender): post(sender)
        case .arrive(let machine, let posted): arrive(posted, machine)
        case .accepted(let process, let notification, let getsResponse):
            accept(notification, process, getsResponse: getsResponse && isRunning(process))
        case .outcome(let process, let outcome, let notification):
            if isRunning(process) { ended(notification, outcome, process) }
        case .crash: crashAny()
        case .restart(let machine): if machines[machine].node == nil { restart(machine) }
        case .breakDisk: breakDisk()
        case .healDisk(let machine): machines[machine].disk.isBroken = false
        case .jumpClock: jumpClock()
        case .standstill: pauseRandomMachine()
        case .resume(let machine, let number):
            if machines[machine].standstill?.number == number { resume(machine) }
        case .setClock(let machine, let span): setClock(machine, by: span)
        case .reload: reload()
        case .reloadOne(let machine): reloadOne(machine)
        case .startSilence(let i): startSilence(i)
        case .endSilence(let i): endSilence(i)
        case .partition: partition()
        case .heal(let number): if connections.partition == number { heal() }
        case .publish(let records): names.records.merge(records) { _, new in new }
        case .stranger: startStranger()
        case .endFaults: endFaults()
        case .strict: strict()
        }
    }

    private mutating func wake(_ process: ProcessID, _ at: SteadyTime) {
        guard isRunning(process), machines[process.machine].alarm == at else { return }
        machines[process.machine].alarm = nil
        turn(process.machine, [.wake])
    }

    /// Writes the changes of a process up to a turn, and then tells its engine whether that succeeded.
    mutating func commit(_ process: ProcessID, upTo number: UInt64) {
        let machine = process.machine
        if machines[machine].standstill != nil { return keep(.commit(process, number), for: machine) }
        guard machines[machine].node?.value.journalFailure == nil else { return }
        do throws(JournalFailure) {
            try machines[machine].commit(upTo: number)
            machines[machine].writtenAt = second
            turn(machine, [])
        } catch {
            turn(machine, [.journal(failure: error.text)])
            after(5, .probe(process))
        }
    }

    private mutating func probe(_ process: ProcessID) {
        if machines[process.machine].disk.isBroken {
            after(5, .probe(process))
        } else {
            turn(process.machine, [.journal(failure: nil)])
        }
    }

    /// A random machine of the cluster.
    mutating func anyMachine() -> Int {
        isCluster ? Int(randomSource.next() % UInt64(clusterNodes.count)) : 0
    }

    private mutating func crashAny() {
        scheduleNext(.crash, faultPlan.crashes)
        let machine = anyMachine()
        guard !haveFaultsEnded, machines[machine].node != nil else { return }
        crash(machine)
        if isCluster {
            if network.movesAddresses, randomSource.fraction() < 0.7 { move(machine) }
            if network.changesNames { rename(machine) }
        }
        after(randomSource.fraction() * faultPlan.downtime, .restart(machine: machine))
    }

    mutating func restart(_ machine: Int) {
        processCount += 1
        machines[machine].steadyStart = Int64(randomSource.next() % 1_000_000_000_000_000)
        machines[machine].generation = generation
        machines[machine].alarm = nil
        machines[machine].isStopping = false
        if network.clockSkew > 0, !haveFaultsEnded, machines[machine].clockError == .zero {
            let skew = (randomSource.fraction() * 2 - 1) * network.clockSkew
            machines[machine].clockError = GoDuration(nanoseconds: Int64(skew * 1e9))
            checkers.excuseAll()
        }
        let now = now(machine)
        let delay = GoDuration(nanoseconds: Int64(workload.startDelay * 1e9))
        var options = EngineOptions(dispatchAt: now.steady + delay)
        options.retention = plan.cluster.retention
        options.resolveGrace = plan.cluster.resolveGrace
        if let upkeep = plan.upkeep {
            (options.alertGCInterval, options.maintenanceInterval) = (upkeep, upkeep)
        }
        options.exportsFiles = isCluster
        options.cluster = clusterSettings(machine)
        // Groups delay their flushes while `backlog` attempts are in flight. No simulation has enough groups
        // to reach the default limit, so lower it in some runs.
        if plan.seed % 4 == 3 { (options.limits.backlog, options.limits.quietRouteAttempts) = (1, 1) }
        if injectedBug == .neverCatchesUp {
            options.limits.standstill = .hours(1_000)
            options.limits.catchUpRounds = 0
        }
        if injectedBug == .catchesUpOnce { options.limits.catchUpSpacing = .hours(1_000) }
        if injectedBug == .givesUpCatchUp { options.limits.catchUp = options.limits.catchUpSettleTime }
        if injectedBug == .neverOffers { options.limits.sharing.offerRound = .hours(1_000) }
        // Force all updates onto streams instead of packets, because `dial` drops the streams of this node.
        if neverGossips(machine) { options.limits.gossipMessage = 0 }
        options.installation = machines[machine].disk.installation
        var settings = currentSettings(of: machine)
        if originals.contains(machine) {
            settings = originalSettings ?? settings
            settings.heartbeats = []
        }
        let value = Alertmanager(
            options: options, settings: settings,
            recovered: machines[machine].disk.contents, randomSource: SeededRandom(seed: randomSource.next()),
            now: now)
        let isFirst = checkers.isNew(machine)
        let node = Node(value: value, life: processCount)
        node.forgetsMerges = injectedBug == .forgetsMerges && machine == 1
        machines[machine].node = node
        let (life, name, endpoint) = (processCount, machines[machine].name, machines[machine].endpoint)
        trace("process \(life) starts on \(machine) as \(name) at \(endpoint)")
        if !isFirst {
            machines[machine].lastDowntime = machines[machine].lastDowntime.lowerBound..<second
            checkers.restarted(
                machine, value.view(), machines[machine].disk.contents, at: second, wall: now.wall)
            let slowest = clusterNodes.map { self.now($0).wall }.min() ?? now.wall
            checkers.started(machine, at: second, wall: now.wall, slowestClock: slowest)
        }
        publish(machine)
        turn(machine, [.wake])
    }

    private mutating func breakDisk() {
        scheduleNext(.breakDisk, faultPlan.diskFailures)
        let machine = anyMachine()
        trace("the disk of \(machine) breaks")
        guard !haveFaultsEnded else { return }
        machines[machine].disk.isBroken = true
        checkers.excuseAll()
        after(randomSource.fraction() * 120, .healDisk(machine: machine))
    }

    private mutating func jumpClock() {
        scheduleNext(.jumpClock, faultPlan.clockJumps)
        let machine = anyMachine()
        trace("the clock of \(machine) jumps")
        guard !haveFaultsEnded else { return }
        machines[machine].clockError = GoDuration.seconds(Int64(randomSource.next() % 7_200) - 3_600)
        checkers.excuseAll()
    }

    private mutating func reload() {
        scheduleNext(.reload, faultPlan.reloads)
        guard !haveFaultsEnded else { return }
        generation += 1
        if !isCluster { return reloadOne(0) }
        for machine in clusterNodes { after(randomSource.fraction() * 3, .reloadOne(machine: machine)) }
    }

    private mutating func reloadOne(_ machine: Int) {
        guard isCluster ? machines[machine].generation != generation : true else { return }
        machines[machine].generation = generation
        if workload.moves { checkers.alertsMoved() } else if isCluster { checkers.excuseAll() }
        turn(machine, [.reload(currentSettings(of: machine), generation: generation)])
    }

    /// Each version of the configuration has its own hash, and the other cluster has other files.
    private func currentSettings(of machine: Int) -> Settings {
        let version = generation % workload.settings.count
        var settings = workload.settings[version]
        settings.contentHash = UInt64(version) + (machines[machine].isInOtherCluster ? 1_001 : 1)
        return settings
    }

    private mutating func endFaults() {
        trace("faults end")
        haveFaultsEnded = true
        for machine in machines.indices {
            if machines[machine].standstill != nil { resume(machine) }
            machines[machine].disk.isBroken = false
            machines[machine].clockError = .zero
        }
        heal()
        checkers.excuseAll()
    }

    private mutating func strict() {
        trace("from here on duplicate notifications are errors")
        isStrict = true
        checkers.strictSince = second
        let route = workload.settings[generation % workload.settings.count].route
        checkers.groupInterval = route.groupInterval.inSeconds
        checkers.hadWrongClocks =
            faultPlan.clockJumps > 0 || network.clockSkew > 0
            || faultPlan.standstills * faultPlan.frozenClocks > 0
        checkers.clockLeads = []
        checkers.endExcuses()
        // Even in the strict phase, paused nodes must not cause duplicate notifications.
        if isCluster, plan.faultsEndAt < .infinity, !checkers.isOnCallRun { scheduleStrictPause() }
    }

    mutating func ask(_ machine: Int, _ asked: RequestContent, _ make: (RequestID) -> Input) {
        guard let life = machines[machine].node?.life else { return }
        let id = RequestID(number: nextRequest)
        nextRequest += 1
        requests[id] = (ProcessID(machine: machine, life: life), asked)
        turn(machine, [make(id)])
    }

    private mutating func startSilence(_ i: Int) {
        let planned = workload.silences[i]
        let machine = anyMachine()
        let begin = now(machine).wall
        let draft = SilenceDraft(
            matchers: [planned.matcher], startsAt: begin,
            endsAt: begin + GoDuration(nanoseconds: Int64(planned.lasts * 1e9)))
        ask(machine, .silence(workloadIndex: i)) { .setSilence(draft, $0) }
    }

    private mutating func endSilence(_ i: Int) {
        guard let id = silenceIDs[i] else { return }
        let machine = anyMachine()
        // An expired silence is kept for the retention from now on. Use this node's clock for that, because
        // it may differ from the clock of the node that created the silence.
        checkers.recordExpiryRequest(id, forgottenAt: now(machine).wall + plan.cluster.retention)
        if isCluster, machines[machine].node == nil { return after(20, .endSilence(i)) }
        ask(machine, .endOfSilence(workloadIndex: i)) { .expireSilence(id: id, $0) }
    }

    mutating func replyArrives(_ id: RequestID, _ reply: Reply) {
        guard let (process, asked) = requests.removeValue(forKey: id) else { return }
        digest.add(UInt64(time))
        switch (asked, reply) {
        case (.alerts(let alerts), .alerts):
            if machines[process.machine].node?.value.journalFailure == nil {
                checkers.recordConfirmed(alerts, on: process.machine)
            }
        case (.silence(let index), .silence(let id)):
            silenceIDs[index] = id
            if let silence = silence(id, on: process.machine) {
                checkers.recordConfirmed(silence, on: process.machine)
            }
        case (.endOfSilence(let index), .done):
            if let id = silenceIDs[index] { checkers.recordConfirmedExpiry(of: id, on: process.machine) }
        case (.endOfSilence(let index), .notFound):
            guard isCluster else { break }
            if isStrict { checkers.fault("a silence is unknown to node \(process.machine) at \(second)") }
            after(20, .endSilence(index))
        case (.anything, _): replies[id] = reply
        default: break
        }
    }
}

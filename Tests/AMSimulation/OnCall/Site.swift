internal import AMCore
internal import AMText

/// The nodes of an `OnCallRun` as senders, users and operators see them, with the schedule of their actions.
/// All times are in seconds of the run.
final class Site {
    /// A silence that somebody posted, whatever the response was.
    struct PostedSilence {
        var id: String?
        var matchers: [SilenceDraft.DraftMatcher]
        var span: Range<Double>
    }

    let plan: TroublePlan
    var world: World
    var senders: [Prometheus] = []
    /// Changes what users and clients post, to show that the checks notice it.
    var mutateDraft: (inout SilenceDraft) -> Void = { _ in }
    private(set) var postedSilences: [PostedSilence] = []
    private var schedule = TimeOrderedQueue<Int64, () -> Void>()
    private var random: SeededRandom

    init(_ plan: TroublePlan, world: World) {
        (self.plan, self.world) = (plan, world)
        random = SeededRandom(seed: world.plan.seed, for: "site")
        for trouble in plan.troubles { add(trouble) }
        for (at, isReloaded) in plan.configurations {
            schedule(at: at) { [unowned self] in newConfiguration(isReloaded: isReloaded) }
        }
    }

    var second: Double { world.second }

    func schedule(at second: Double, _ action: @escaping () -> Void) {
        schedule.add(action, at: Int64(second * 1e9))
    }

    /// Repeats an action until the main part of the run is over.
    func schedule(every period: Double, from start: Double, _ action: @escaping () -> Void) {
        for at in stride(from: start, to: TroublePlan.phases.end, by: period) { schedule(at: at, action) }
    }

    func run(until end: Double) {
        while let (at, action) = schedule.next(upTo: Int64(end * 1e9)) {
            world.run(until: Double(at) / 1e9)
            action()
        }
        world.run(until: end)
    }

    /// Drops the remaining actions, which hold references to the site.
    func close() { schedule = TimeOrderedQueue() }

    // MARK: People and clients

    /// Whether a machine runs AMServer and accepts requests.
    func isResponsive(_ machine: Int) -> Bool {
        machine != plan.original && world.machines[machine].node != nil
            && world.machines[machine].standstill == nil && !world.machines[machine].isStopping
    }

    /// The nodes to which a load balancer would send users.
    var readyMachines: [Int] {
        world.clusterNodes.filter { isResponsive($0) && world.view($0)?.cluster?.isReady ?? true }
    }

    func anyReadyMachine() -> Int? { readyMachines.randomElement(using: &random) }

    /// Posts a silence and waits for the response.
    /// - Returns: The silence's id, or nil if the request was rejected or got no response.
    func post(_ draft: SilenceDraft, on machine: Int) -> String? {
        var posted = draft
        mutateDraft(&posted)
        let (request, start) = (world.setSilence(posted, on: machine), second)
        while world.reply(request) == nil, second < start + 5 { world.run(until: second + 0.021) }
        let id: String? =
            switch world.reply(request) {
            case .silence(let id), .inMemory(let id, _): id
            default: nil
            }
        for part in [posted] + posted.furtherParts {
            let end = max(start, (part.endsAt - World.start).inSeconds)
            postedSilences.append(PostedSilence(id: id, matchers: part.matchers, span: start..<end))
        }
        return id
    }

    func expire(_ id: String, on machine: Int) {
        _ = world.expireSilence(id, on: machine)
        let mayReturn = plan.troubles.contains {
            $0.backupAt ?? .infinity < second + 5 && second < $0.span.upperBound
        }
        guard plan.isCalm(at: second), !plan.stateLossTimes.contains(second), !mayReturn else { return }
        for i in postedSilences.indices
        where postedSilences[i].id == id && postedSilences[i].span.contains(second) {
            postedSilences[i].span = postedSilences[i].span.lowerBound..<second
        }
    }

    // MARK: Operators and machines

    /// Switches to the next configuration.
    /// - Parameter isReloaded: Whether running nodes reload it, which they do within three seconds. Otherwise
    ///   only nodes that start get it.
    func newConfiguration(isReloaded: Bool) {
        world.generation += 1
        for machine in plan.ours where isReloaded {
            world.after(world.isCluster ? random.draw(0..<3) : 0, .reloadOne(machine: machine))
        }
    }

    private func add(_ trouble: TroublePlan.Trouble) {
        var backup: SimDisk?
        if let at = trouble.backupAt {
            schedule(at: at) { [unowned self] in backup = world.machines[trouble.machine].disk }
        }
        schedule(at: trouble.span.lowerBound) { [unowned self] in begin(trouble) }
        schedule(at: trouble.span.upperBound) { [unowned self] in end(trouble, backup: backup) }
    }

    private func begin(_ trouble: TroublePlan.Trouble) {
        let machine = trouble.machine
        switch trouble.kind {
        case .restart, .absence, .stop:
            if trouble.isKilled { return world.kill(machine) }
            world.stop(machine)
            // A single server has no cluster to leave, so it exits sooner.
            schedule(at: second + (world.isCluster ? 1.9 : 0.05)) { [unowned self] in world.kill(machine) }
        case .standstill: world.pause(machine)
        case .brokenDisk: world.machines[machine].disk.isBroken = true
        case .partition: world.cut([machine], world.clusterNodes.filter { $0 != machine })
        }
    }

    private func end(_ trouble: TroublePlan.Trouble, backup: SimDisk?) {
        let machine = trouble.machine
        switch trouble.kind {
        case .restart, .absence, .stop:
            world.kill(machine)
            if trouble.isEmpty { world.wipe(machine) }
            if let backup { world.restore(backup, on: machine) }
            world.start(machine, renamed: trouble.isEmpty, moved: trouble.isEmpty)
        case .standstill: world.resume(machine)
        case .brokenDisk: world.machines[machine].disk.isBroken = false
        case .partition: world.healNetwork()
        }
    }
}

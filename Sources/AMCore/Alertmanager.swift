internal import AMGossip
package import AMText

/// The engine as one value. `turn` receives the inputs and the time, and returns the changes to write and the
/// effects to perform. All other modules supply its inputs and perform its effects.
///
/// One thread owns it. It never fails, waits, asks for the time or does I/O: the same value, inputs and time
/// give the same turn.
package struct Alertmanager: Sendable {
    /// The options that the flags set.
    package let options: EngineOptions
    /// The configuration in force.
    package var settings: Settings { tables.settings }
    package var routes: RouteTable { tables.routes }
    /// The generation number of that configuration, assigned by the caller.
    package internal(set) var generation: Int
    package internal(set) var counters = Counters()
    /// Why the journal cannot write, or nil if it works.
    package internal(set) var journalFailure: String?
    /// Identifies the contents of Alertmanager's files `silences` and `nflog` when they were last read or
    /// written.
    package internal(set) var stateFiles = SnapshotFileStamps()

    var tables: Tables
    var onCall: OnCall
    var queues = DeliveryQueues()
    var localFailures = LocalFailures()
    var backlog: Backlog
    var heartbeats: Heartbeats
    var handovers: Handovers
    var inbound: Inbound
    /// Nil if events are not reported.
    var events: EventReporter?
    var tracer: Tracer
    var randomSource: SeededRandom
    var detailsEncoder = DetailsEncoder()
    var router: Router
    /// When the node started, or when a reload last moved alerts to other routes.
    var routedAt: Timestamp
    var timers = TimerQueue()
    var workList = WorkList()
    var attempts = AttemptTable()
    var nextFlush: UInt64 = 1
    var nameLimit: AlertnameLimit
    var alertLimit: AlertLimit
    var invalidAlerts: InvalidAlertLog = InvalidAlertLog()
    var probe = LabelProbe()
    var lateWrites = LateWrites()
    /// The state of the cluster, or nil if the node runs alone.
    var cluster: Cluster?
    /// Alerts shared with other AMServer nodes, or nil if none are shared.
    var sharing: AlertSharing?
    /// Nil unless the node is a shadow.
    var shadow: Shadow?
    var standstill = StandstillWatch()
    var resolvedAlerts: ResolvedAlerts
    var logByAlert = LogByAlert()
    /// The notifications that this node sent most recently, if it is in a cluster.
    var recentNotifications = RecentNotifications()
    /// Notification attempts that became due while the node was catching up with the cluster, oldest first.
    var postponed: [TimerQueue.Item] = []
    /// The alerts that still have to change groups after a reload, if any.
    var regrouping: Regrouping?
    /// Nil unless a reload is being prepared.
    var preparedRoutes: PreparedRoutes?
    /// The slot at which the next turn continues to search for resolved alerts to remove.
    var collectFrom = AlertSlot.lowest
    /// When the next `Change.alive` must be written to the journal.
    var aliveRecordDue = SteadyTime(nanoseconds: 0)
    var isStopping = false
    /// The time of this turn, as the cluster agrees on it.
    var now: Now
    /// What this turn returns so far.
    var out = Turn()
    /// Effects that wait for the disk.
    var pending = PendingEffects()

    /// Creates the engine from the contents of a journal, or an empty one.
    package init(
        options: EngineOptions, settings: Settings, recovered: JournalContents = JournalContents(),
        randomSource: SeededRandom, now: Now
    ) {
        self.init(blank: options, settings: settings, randomSource: randomSource, now: now)
        restore(recovered)
    }

    /// Creates an empty engine; the contents of a journal may still be restored.
    init(blank options: EngineOptions, settings: Settings, randomSource: SeededRandom, now: Now) {
        self.options = options
        self.randomSource = randomSource
        self.now = now
        generation = 0
        routedAt = now.wall
        let routes = RouteTable(settings)
        var labels = LabelTable(minUnusedBeforeReuse: options.limits.labelsBeforeReuse)
        router = Router(routes, labels: &labels)
        let inhibition = InhibitionRules(settings.inhibitRules, labels: &labels)
        tables = Tables(
            settings: settings, routes: routes, labels: labels, inhibition: inhibition,
            gapTracker: GapTracker(at: now, settings, options))
        onCall = OnCall(options, at: now)
        resolvedAlerts = ResolvedAlerts(options)
        backlog = Backlog(options.limits)
        heartbeats = Heartbeats(settings.heartbeats, options.limits, at: now)
        handovers = Handovers(options.limits, at: now)
        inbound = Inbound(options.limits)
        events = EventReporter(options.events, options.limits, isShadow: options.shadow != nil)
        tracer = Tracer(seededBy: randomSource, alertLimit: options.limits.tracedAlerts)
        nameLimit = AlertnameLimit(limit: options.perAlertnameLimit)
        alertLimit = AlertLimit(options.totalAlertLimit, options.limits.overload)
        cluster = options.cluster.map {
            Cluster(
                $0, options.limits, isShadow: options.shadow != nil, configuration: settings.contentHash,
                at: now)
        }
        shadow = options.shadow.map {
            Shadow($0, peerTimeout: options.cluster?.peerTimeout ?? .zero, at: now)
        }
        if let settings = options.cluster, settings.sharesAlerts, shadow == nil {
            sharing = AlertSharing(
                own: settings.gossip.name, options, configuration: tables.settings.contentHash, at: now)
        }
        timers.add(.alive, at: now.steady + options.limits.aliveInterval)
        timers.add(.collectAlerts, at: now.steady + options.alertGCInterval)
        timers.add(.maintain, at: now.steady + options.maintenanceInterval)
    }

    /// Handles everything that happened since the last turn, at one point in time.
    /// - Parameter durableUpTo: The last turn whose changes, and the changes of all earlier turns, are on
    ///   disk. The default is for callers without a journal: no effect waits.
    package mutating func turn(_ inputs: [Input], at moment: Now, durableUpTo: UInt64 = .max) -> Turn {
        now = sharing?.begin(moment) ?? moment
        if let rule = sharing?.endRule { tables.endRule = rule }
        counters.turns += 1
        out.number = counters.turns
        if out.number == 1 {
            pass(.start(isEmpty: tables.gapTracker.startedEmpty && tables.silences.count == 0))
        }
        checkStandstill(moment)
        _ = release(durableUpTo: durableUpTo)
        updateEndedSilences()
        for input in inputs {
            counters.inputs += 1
            applyInput(input)
        }
        if let due = cluster?.wakeAt, due <= now.steady { pass(.wake) }
        if !isStopping, let due = sharing?.wakeAt, due <= now.steady { share(.wake) }
        reviewSharing()
        if standstill.readsUntil == nil { runDueWork() }
        removeOutdatedTimers()
        _ = tables.labels.recycle()
        endTurn(durableUpTo: durableUpTo)
        out.wakeAt = earliest(isStopping ? nil : standstill.readsUntil ?? ownWakeAt, cluster?.wakeAt)
        out.spans = tracer.takeEnded()
        out.hasClusterState = hasClusterState
        out.clockCorrection = clockCorrection
        standstill.end(wakeAt: out.wakeAt)
        return exchange(&out, with: Turn())
    }

    private mutating func runDueWork() {
        if let due = heartbeats.wakeAt, due <= now.steady { reviewHeartbeats() }
        if let due = alertLimit.wakeAt, due <= now.steady { reviewAlertLimit() }
        if !isStopping { runTimers() }
        // After the timers, so that a page that is due at the handover is sent before the handover notice.
        if !isStopping, let due = handovers.wakeAt, due <= now.steady { reviewHandovers() }
        events?.reviewIfDue(tables, at: now)
        if shadow != nil { reviewShadow() }
    }

    /// Handles the timers that are due and those in the backlog, up to the work limit of one turn.
    private mutating func runTimers() {
        var work = 0
        while work < options.limits.timerWork, let item = timers.next(due: now.steady) {
            work += weight(item)
            fireTimer(item)
        }
        work = 0
        while work < options.limits.timerWork, let item = backlog.next(at: now.steady) {
            work += weight(item)
            fireTimer(item, hasWaited: true)
        }
    }

    /// Handles the first timer if it is due, outside a turn.
    /// - Returns: Whether a timer was due.
    mutating func runNextTimer() -> Bool {
        guard let item = timers.next(due: now.steady) else { return false }
        fireTimer(item)
        return true
    }

    /// When the next turn is due for anything but the cluster.
    @inline(always)
    private var ownWakeAt: SteadyTime? {
        let groups = earliest(
            earliest(timers.first, events?.wakeAt), backlog.wakeAt.map { max($0, now.steady) })
        let watches = earliest(earliest(heartbeats.wakeAt, alertLimit.wakeAt), shadow?.wakeAt)
        return earliest(earliest(groups, watches), earliest(handovers.wakeAt, sharing?.wakeAt))
    }

    /// Completes `out` with the effects that need not wait. Discards the turn's changes if the journal cannot
    /// write.
    private mutating func endTurn(durableUpTo: UInt64) {
        repeat {
            if journalFailure != nil { out.changes = [] }
            if let happened = events?.takeLatest() {
                pending.add(.events(EventBatch(happened, at: now.wall, position: position ?? 0)))
            }
            out.waiters += pending.urgentCount
            pending.endTurn(out.number, hasChanges: !out.changes.isEmpty)
        } while release(durableUpTo: durableUpTo)
        out.hasWaitingSender = pending.hasWaitingSender
        // Add the current time to the commit. After a restart, it shows whether an alert expired before the
        // node stopped or while it was down. A commit of silences alone does not need the time.
        guard !out.changes.allSatisfy(\.isSilence) else { return }
        out.changes.append(.alive(now.wall))
        aliveRecordDue = now.steady + options.limits.maxAliveRecordAge
    }

    /// Emits the effects that no longer wait for the disk, and returns whether there were any.
    private mutating func release(durableUpTo turn: UInt64) -> Bool {
        let ready = pending.release(durableUpTo: journalFailure == nil ? turn : .max)
        for effect in ready { emit(effect) }
        return !ready.isEmpty
    }

    /// Performs an effect that no longer waits for the disk.
    mutating func emit(_ effect: PendingEffect) {
        switch effect {
        case .effect(let effect), .replyToRepeatingSender(let effect): out.effects.append(effect)
        case .events(let batch): out.events.append(batch)
        case .publish(let update): pass(.publish(update))
        case .share(let batch): share(.written(batch))
        case .confirmBeat(let request): confirmBeat(request)
        }
    }

    private mutating func applyInput(_ input: Input) {
        switch input {
        case .alerts(let intake, let request):
            if let post = intake.inbound {
                storeInboundEvents(post, intake, request)
            } else {
                storeAlerts(intake, request)
            }
        case .resolve(let resolution, let request): resolve(resolution, request)
        case .setSilence(let draft, let request): setSilence(draft, request)
        case .expireSilence(let id, let request, let user, let permission):
            expireSilence(id: id, request, user: user, permission)
        case .escalate(let asked, let request): escalate(asked, request)
        case .page(let page, let request): raise(page, request)
        case .beat(let name, let request): recordBeat(name, request)
        case .delivered(let outcome): settleAttempts(outcome)
        case .rehearsed(let notification, let failure):
            shadow?.addSimulation(of: notification, failure: failure)
        case .finalStatus(let status): recordFinalStatus(status)
        case .fetching(let source, let hasFailed): announceFetching(source, hasFailed: hasFailed)
        case .prepareReload(let settings, let generation, let part):
            prepareReload(settings, generation: generation, part: part)
        case .reload(let settings, let generation):
            reload(settings, generation: generation)
            shadow?.reloaded(at: now)
        case .alertLimit(let limit): alertLimit.change(to: limit, tables)
        case .journal(let failure): journalChanged(failure)
        case .diskLag(let lag): pending.lag = lag
        case .gossip(let event): pass(.gossip(event))
        case .lookedUp(let found): updatePeerAddresses(found)
        case .mesh(let state, _): mergeState(state)
        case .imported(let found): mergeFiles(found)
        case .stateFiles(let files): writeStamps(files)
        case .wake: break
        case .stop: stop()
        }
    }

    /// Removes outdated timers when most of the queue consists of them.
    private mutating func removeOutdatedTimers() {
        guard timers.needsCleanup(living: tables.groups.count + 2 * tables.flushes.count) else { return }
        var old = timers
        timers = TimerQueue()
        old.removeOutdated { isCurrent($0) }
        timers = old
    }

    /// Whether a timer still belongs to something that exists.
    private func isCurrent(_ item: TimerQueue.Item) -> Bool {
        switch item {
        case .group(let index, let number, let timer):
            tables.groups.slots[index].map { $0.number == number && $0.timer == timer } ?? false
        case .retry(let group, let token): tables.findDelivery(in: group) { $0.timer == token } != nil
        case .throttled(let group, let id): tables.findDelivery(in: group) { $0.lastAttempt == id } != nil
        case .attemptDeadline(let group, let id):
            tables.findDelivery(in: group) { $0.inFlight?.id == id } != nil
        case .deadline(let flush): tables.flushes[flush] != nil
        case .renewal(let group): tables.groups.slots[group]?.isFlushing == true
        case .regroup: regrouping != nil
        case .reviewGroup(let index): onCall.awaitsReview(group: index)
        case .reviewSilence(let number): onCall.awaitsReview(silence: number)
        case .queue(let index): queues.awaitsTimer(index)
        case .writeRefreshes, .alive, .collectAlerts, .maintain:
            true
        }
    }

    /// Estimates the work of a timer, as a number of alerts.
    private func weight(_ item: TimerQueue.Item) -> Int {
        let group: GroupIndex? =
            switch item {
            case .group(let index, _, _), .reviewGroup(let index): index
            case .retry(let index, _), .attemptDeadline(let index, _), .renewal(let index):
                isCurrent(item) ? index : nil
            case .deadline(let flush): tables.flushes[flush]?.group
            case .queue(let index): queues.awaitsTimer(index) ? queues.all[index].items.first?.group : nil
            default: nil
            }
        return 4 + (group.flatMap { tables.groups.slots[$0]?.alerts.count } ?? 0)
    }

    /// - Parameter hasWaited: Whether the timer comes from the backlog.
    private mutating func fireTimer(_ item: TimerQueue.Item, hasWaited: Bool = false) {
        switch item {
        case .group(let index, _, _): if isCurrent(item) { groupIsDue(index, item, hasWaited: hasWaited) }
        case .retry(let group, let token):
            if let (flush, i) = tables.findDelivery(in: group, where: { $0.timer == token }) {
                retry(flush, i)
            }
        case .renewal(let group): renewFlush(group)
        case .attemptDeadline(let group, let id): attemptDeadlinePassed(id, in: group)
        case .deadline(let flush): deadlinePassed(flush)
        case .reviewGroup(let index): sendToOnCall(.groupIsDue(index, isRegrouping: regrouping != nil))
        case .reviewSilence(let number): sendToOnCall(.silenceIsDue(number, nodeCondition))
        case .queue(let index): queueIsDue(index)
        case .throttled(let group, let id):
            if let (number, i) = tables.findDelivery(in: group, where: { $0.lastAttempt == id }),
                let flush = tables.flushes[number], flush.awaitsAttempt(of: i, at: now.steady)
            {
                checkThrottled(flush, i)
            }
        case .writeRefreshes: writeRefreshes()
        case .alive: stayAlive()
        case .regroup: regroup()
        case .collectAlerts: collectAlerts()
        case .maintain: maintain()
        }
    }

    /// A snapshot for readers, as of the last turn.
    package func view() -> AlertmanagerView { AlertmanagerView(self, cluster: clusterView) }

    /// A view with the configuration in force, but no alerts, groups or silences. That is enough to decode
    /// requests, and unlike a full view it need not be created again after each turn.
    package func bareView() -> AlertmanagerView { AlertmanagerView(self, cluster: clusterView, isBare: true) }

    /// What the engine adds to this node's wall clock (`ClusterTime`).
    @inline(always)
    var clockCorrection: GoDuration { sharing?.time.correction ?? .zero }

    private var clusterView: ClusterView? { cluster?.view(at: now, warnings: sharing?.health.warnings ?? []) }

    /// Logs a line, if its level is enabled.
    mutating func log(_ line: LogLine) {
        if line.level >= options.logLevel { out.effects.append(.log(line)) }
    }
}

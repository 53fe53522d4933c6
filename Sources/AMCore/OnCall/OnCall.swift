internal import AMText

/// What on-call reacts to.
enum OnCallInput {
    /// An alert ended, began again, or lost a silence.
    case alertChanged(AlertSlot)
    /// A silence was created, changed, merged or restored. `matched` has the slots of its alerts if the engine
    /// has just searched them, which may take a scan of all values of a label.
    case silenceChanged(Silence, matched: [AlertSlot]? = nil)
    /// The new number of each silence, or nil for a removed one.
    case silencesRenumbered(SilenceRenumbering)
    /// The overrides of these on-call receivers have changed.
    case overridesChanged(Set<ByteKey>)
    /// An entry of a peer, or of `OnCallAction.share`, was put into the notification log.
    case entryMerged(LogKey)
    /// Somebody has asked for the next step now.
    indirect case escalationRequested(EscalationRequest, hasPeers: Bool)
    /// A service has reported the final status of one group's notification.
    indirect case finalStatus(FinalStatus)
    /// This node has stopped or resumed polling a service for the button presses of an integration. See
    /// `PressFetchers`.
    case fetchingChanged(source: String, node: String, hasFailed: Bool)

    case groupCreated(GroupIndex)
    case groupRestored(GroupIndex, GroupWatch)
    case groupDropped(GroupIndex)
    /// There is a new configuration.
    case reloaded
    /// A reload or a restart has removed a route, and with it a watched group. The values are the route's
    /// identity, and the group's labels and watch.
    case routeRemoved(String, LabelSet, GroupWatch)
    /// After a reload or a restart, all alerts are in their groups.
    case regrouped

    /// An attempt begins to notify the route's receiver of alerts that were neither muted nor acknowledged
    /// when its flush began.
    case pageBegins(group: GroupIndex, hashes: [UInt64])
    /// An attempt has failed, either of this delivery or of the queue in which it waits.
    case attemptFailed(Delivery, group: GroupIndex)
    /// A destination that was failing for all groups has recovered, or the group has left its queue. The
    /// integration's failures from `since` on no longer count for the escalation.
    case destinationRecovered(IntegrationID, group: GroupIndex, since: Timestamp)
    case delivered(IntegrationID, group: GroupIndex)

    /// The time of `OnCallAction.reviewGroup` has come. No group is reviewed while alerts change groups.
    case groupIsDue(GroupIndex, isRegrouping: Bool)
    /// The time of `OnCallAction.reviewSilence` has come.
    case silenceIsDue(SilenceNumber, NodeCondition)
}

/// What on-call asks the engine to do, in order.
enum OnCallAction {
    case reviewGroup(GroupIndex, at: SteadyTime)
    case reviewSilence(SilenceNumber, at: SteadyTime)
    /// Flush a group now, even if a flush of it is running.
    case flush(GroupIndex)
    /// Decide again what the group's running flush sends. The group's timer is not reset, so that it stays in
    /// step with peers that have no flush running.
    case renewFlush(GroupIndex)
    /// Write a group to the journal, because its watch has changed.
    case writeGroup(GroupIndex)
    /// Put an entry into the notification log of this node alone.
    indirect case record(LogEntry)
    /// Put an entry into the notification log, and send it to the peers.
    indirect case share(LogEntry)
    /// Show a failure that a service has reported late: in the metrics, the group, the history and the log.
    indirect case reportFailure(String, of: FinalStatus)
    indirect case create(Silence)
    /// Store a change in the name of a user.
    indirect case update(Silence, by: String)
    /// Store an automatic change of a silence. Every node makes the same change, and any edit by a user wins
    /// over it.
    indirect case amend(Silence)
    indirect case expire(Silence)
    case log(LogLine)
}

/// Handles acknowledgements, escalations, and silences that end themselves or repeat. It reads the tables and
/// returns actions. Groups and silences that it does not watch cost it no memory.
struct OnCall: Sendable {
    let limits: Limits
    /// The time zones and the retention, which are needed to create the next occurrence of a repeating
    /// silence.
    let zones: ZoneDatabase
    let retention: GoDuration

    var watches = WatchTable()
    /// The silences that end themselves or repeat, by number.
    var silenceWatches: [SilenceNumber: SilenceWatch] = [:]
    /// Whether the node has seen any acknowledgement since startup.
    private(set) var hasAcknowledgements = false
    /// The time of the current call.
    private(set) var now: Now
    /// The actions that the current call of `handle` or `plan` will return.
    var actions: [OnCallAction] = []

    init(_ options: EngineOptions, at now: Now) {
        (limits, zones, retention) = (options.limits, options.zones, options.retention)
        self.now = now
        watches.configuredAt = now.wall
    }

    mutating func handle(_ input: OnCallInput, _ tables: Tables, at moment: Now) -> [OnCallAction] {
        now = moment
        switch input {
        case .alertChanged(let slot): alertChanged(slot, tables)
        case .silenceChanged(let silence, let matched): silenceChanged(silence, matched: matched, tables)
        case .silencesRenumbered(let numbers): renumberSilenceWatches(numbers)
        case .overridesChanged(let names): overridesChanged(of: names, tables)
        case .entryMerged(let key):
            for group in watches.groups(withKey: key.groupKey) { scheduleReview(group, in: .zero) }
        case .escalationRequested(let request, let hasPeers): escalate(request, hasPeers: hasPeers, tables)
        case .finalStatus(let status): record(status, tables)
        case .fetchingChanged(let source, let node, let hasFailed):
            announceFetching(source, node: node, hasFailed: hasFailed, tables)
        case .groupCreated(let group): takeOverWatch(group, tables)
        case .groupRestored(let group, let stored): resumeWatch(stored, of: group, tables)
        case .groupDropped(let group): watches.remove(group)
        case .reloaded: reviewAfterReload()
        case .routeRemoved(let route, let labels, let watch):
            watches.handover.add(watch, route: route, labels: labels)
        case .regrouped: watches.handover = OrphanedWatches()
        case .pageBegins(let group, let hashes): pageBegins(group, hashes, tables)
        case .attemptFailed(let delivery, let group): addFailure(of: delivery, in: group, tables)
        case .destinationRecovered(let integration, let group, let since):
            watches[group]?.escalation.failures.removeAll {
                $0.integration == integration && $0.since >= since
            }
            actions.append(.writeGroup(group))
        case .delivered(let integration, let group):
            // The next review would find the same, but views show the escalation until then.
            // Scene: `a group is no longer shown as escalating once its retry is delivered`
            removeFailures(of: integration, in: group)
            restoreLateFailures(of: group, tables)
        case .groupIsDue(let group, let isRegrouping): reviewIsDue(group, isRegrouping: isRegrouping, tables)
        case .silenceIsDue(let number, let node): reviewIsDue(silence: number, node, tables)
        }
        return takeActions()
    }

    /// Plans a flush whose muted alerts have been removed. Perform the returned actions before the flush's
    /// deliveries begin.
    mutating func plan(_ flush: Flush, _ tables: Tables, at moment: Now) -> (FlushPlan, [OnCallAction]) {
        guard needsWatch(flush.group, tables) else { return (.ordinary, []) }
        now = moment
        let plan = planWatched(flush, tables)
        return (plan, takeActions())
    }

    /// Whether the next flush of a group does not wait for the running one.
    func isUrgent(group: GroupIndex) -> Bool { watches.urgentGroups.contains(group) }
    func awaitsReview(group: GroupIndex) -> Bool { watches.reviewTimes[group] != nil }
    func awaitsReview(silence number: SilenceNumber) -> Bool { silenceWatches[number] != nil }

    private mutating func takeActions() -> [OnCallAction] {
        defer { actions = [] }
        return actions
    }

    /// Whether the flush of a group must follow the on-call rules.
    private func needsWatch(_ group: GroupIndex, _ tables: Tables) -> Bool {
        if watches[group] != nil || tables.route(of: group).usesOnCall { return true }
        return hasAcknowledgements
            && tables.groups[group].alerts.contains {
                tables.silences.hasAcknowledgement(among: tables.alerts[$0].silences)
            }
    }

    private mutating func alertChanged(_ slot: AlertSlot, _ tables: Tables) {
        guard !watches.isEmpty || !silenceWatches.isEmpty else { return }
        for group in tables.alerts[slot].groups { scheduleReview(group, in: limits.reviewDelay) }
        for number in tables.alerts[slot].silences { scheduleReview(silence: number, in: limits.reviewDelay) }
    }

    private mutating func silenceChanged(_ silence: Silence, matched: [AlertSlot]?, _ tables: Tables) {
        if silence.isAcknowledgement { hasAcknowledgements = true }
        if silence.isAcknowledgement || !watches.isEmpty {
            for slot in matched ?? SilencedSlots.find(silence, tables.labels, tables.alerts) {
                for group in tables.alerts[slot].groups {
                    var delay = GoDuration.zero
                    if silence.isAcknowledgement {
                        watch(group, tables)
                        watches[group]?.expectEvent(at: silence.updatedAt)
                    } else if watches[group] != nil, tables.route(of: group).notifiesSilenced {
                        watches[group]?.expectEvent(at: silence.updatedAt)
                        // If the group was just reviewed, delay the next review: a script may silence alerts
                        // one by one, and each review flushes the whole group. Never delay the end of a
                        // silence, because it can page.
                        let isInSeries = now.wall < (watches[group]?.reviewedAt ?? .zero) + limits.reviewDelay
                        if isInSeries, silence.state(at: now.wall) == .active { delay = limits.reviewDelay }
                    }
                    scheduleReview(group, in: delay)
                }
            }
        }
        if silence.isOverride {
            for group in watches.slots.indices { watches[group]?.expectEvent(at: silence.updatedAt) }
        }
        watch(silence, tables)
    }
}

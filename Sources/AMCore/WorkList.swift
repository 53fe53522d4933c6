/// What a feature has asked the engine to do.
enum FeatureAction: Sendable {
    case cluster(ClusterAction)
    case sharing(SharingAction)
    case onCall(OnCallAction)
    case heartbeat(HeartbeatAction)
    case handover(HandoverAction)
    case shadow(ShadowAction)
    case queue(DeliveryQueue.Action, index: Int)
}

/// The actions that the engine has yet to perform, depth first: the actions that one causes run directly
/// after it.
struct WorkList: Sendable {
    /// Whether an action is being performed.
    private(set) var isBusy = false
    /// Whether the flushes that were waiting for the cluster must be resumed once the list is empty.
    var resumesFlushes = false
    /// What the current action has caused so far.
    private var caused: [FeatureAction] = []
    /// A stack of non-empty batches. The next action is the first element of the last batch.
    private var batches: [ArraySlice<FeatureAction>] = []

    mutating func add(_ actions: [FeatureAction]) {
        if caused.isEmpty { caused = actions } else { caused += actions }
    }

    /// Ends the current action, and returns the next one to perform, or nil if none is left.
    mutating func next() -> FeatureAction? {
        if !caused.isEmpty { batches.append(caused[...]) }
        caused = []
        isBusy = !batches.isEmpty
        guard var batch = batches.popLast() else { return nil }
        defer { if !batch.isEmpty { batches.append(batch) } }
        return batch.popFirst()
    }
}

extension Alertmanager {
    /// Performs the actions of a feature, and all that they cause. When called during an action, it only adds
    /// them to the work list, so that actions never nest.
    mutating func runThroughWorkList(_ actions: [FeatureAction]) {
        guard !actions.isEmpty else { return }
        workList.add(actions)
        guard !workList.isBusy else { return }
        while let next = workList.next() {
            switch next {
            case .cluster(let action): applyClusterAction(action)
            case .sharing(let action): applySharingAction(action)
            case .onCall(let action): applyOnCallAction(action)
            case .heartbeat(let action): applyHeartbeatAction(action)
            case .handover(let action): applyHandoverAction(action)
            case .shadow(let action): applyShadowAction(action)
            case .queue(let action, let index): applyQueueAction(action, ofQueue: index)
            }
        }
        guard workList.resumesFlushes else { return }
        workList.resumesFlushes = false
        resumeNotifications()
    }
}

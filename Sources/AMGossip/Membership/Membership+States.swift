import AMBytes

/// Handles the messages that say that a node is alive, suspected or dead. Source: memberlist state.go.
extension Membership {
    // MARK: Alive

    /// Handles an alive message.
    /// - Parameter isChecked: Whether a name check has found that the node responds at this address, and no
    ///   longer at its old one.
    mutating func handleAlive(
        _ message: Alive, isOwnStart: Bool = false, isChecked: Bool = false, _ step: inout Step
    ) {
        var alive = message
        if alive.port == 0 { alive.port = settings.bindPort }
        let isOurs = alive.node == settings.name
        // After leaving, ignore a late alive message about this node, because it would make the node join
        // again.
        if hasLeft && isOurs { return }
        guard let endpoint = acceptable(alive, &step) else { return }
        countAlive(alive.node)
        guard let (index, hasMoved) = memberIndex(for: alive, endpoint, isChecked, &step) else { return }
        let known = members[index]
        if isOurs && !isOwnStart {
            if alive.incarnation < known.incarnation { return }
            let isSame = (alive.metadata ?? []) == known.metadata && alive.versions == known.versions
            if alive.incarnation == known.incarnation && isSame { return }
            step.log(.warn, "refuting an alive message about this node with other contents")
            return refute(alive.incarnation, &step)
        }
        if !hasMoved && !isOwnStart && alive.incarnation <= known.incarnation { return }
        suspicions[alive.node] = nil
        queue(.alive(alive), about: alive.node)
        members[index].endpoint = endpoint
        members[index].incarnation = alive.incarnation
        members[index].metadata = alive.metadata ?? []
        members[index].versions = Array(alive.versions.prefix(6))
        if known.state != .alive { setState(.alive, at: index, step.now) }
        if known.state.isGone {
            counts.joined += 1
            step.actions.append(.notice(.joined(members[index])))
        } else if members[index].metadata != known.metadata {
            counts.updated += 1
            step.actions.append(.notice(.updated(members[index])))
        }
    }

    /// The address of the node in an alive message, or nil if the message is unusable.
    private func acceptable(_ alive: Alive, _ step: inout Step) -> Endpoint? {
        let versions = alive.versions
        guard versions.count >= 6, versions[0] > 0, versions[1] > 0, versions[0] <= versions[1] else {
            step.log(.warn, "ignoring an alive message for \(alive.node): its versions are \(versions)")
            return nil
        }
        guard let address = alive.address, !alive.node.bytes.isEmpty else {
            step.log(.warn, "ignoring an alive message for \(alive.node): no usable name and address")
            return nil
        }
        return Endpoint(address, alive.port)
    }

    private mutating func countAlive(_ name: NodeName) {
        if let known = counts.aliveMessages[name] {
            counts.aliveMessages[name] = known + 1
        } else if counts.aliveMessages.count < GossipLimits.countedNames {
            counts.aliveMessages[name] = 1
        }
    }

    /// Returns the node's index in `members` and whether it has moved to another address, or nil if the
    /// message is rejected. Adds an unknown node to the list.
    private mutating func memberIndex(
        for alive: Alive, _ endpoint: Endpoint, _ isChecked: Bool, _ step: inout Step
    ) -> (Int, hasMoved: Bool)? {
        guard let index = indexes[alive.node] else {
            guard members.count < GossipLimits.knownNodes else {
                step.log(.warn, "ignoring an alive message for \(alive.node): too many nodes are known")
                return nil
            }
            let member = Member(
                name: alive.node, endpoint: endpoint, metadata: alive.metadata ?? [],
                versions: Array(alive.versions.prefix(6)), incarnation: 0, state: .dead, changedAt: step.now)
            insert(member, &step)
            return indexes[alive.node].map { ($0, false) }
        }
        let known = members[index]
        if known.endpoint == endpoint { return (index, false) }
        let canReclaim =
            known.state == .dead && settings.deadNodeReclaim.count > 0
            && step.now - known.changedAt > settings.deadNodeReclaim
        let mayMove = known.state == .left && !settings.checksNames || known.state.isGone && isChecked
        if mayMove || canReclaim { return (index, true) }
        if settings.checksNames {
            check(alive, at: endpoint, against: known, &step)
        } else {
            conflict(known, endpoint, messages: 1, &step)
        }
        return nil
    }

    // MARK: Suspect

    mutating func handleSuspect(_ report: FailureReport, _ step: inout Step) {
        guard let index = indexes[report.node] else { return }
        guard report.incarnation >= members[index].incarnation else { return }
        if suspicions[report.node] != nil {
            if suspicions[report.node]?.confirm(by: report.from) == true {
                suspicionsEnd = min(suspicionsEnd, suspicions[report.node]?.deadline ?? suspicionsEnd)
                queue(.suspect(report), about: report.node)
            }
            return
        }
        guard members[index].state == .alive else { return }
        if report.node == settings.name {
            step.log(.warn, "refuting a suspect message (from \(report.from))")
            return refute(report.incarnation, &step)
        }
        queue(.suspect(report), about: report.node)
        members[index].incarnation = report.incarnation
        setState(.suspect, at: index, step.now)
        let suspicion = Suspicion(by: report.from, at: step.now, nodes: members.count, settings)
        suspicions[report.node] = suspicion
        suspicionsEnd = min(suspicionsEnd, suspicion.deadline)
    }

    /// Declares suspected nodes dead that did not refute in time.
    mutating func fireSuspicions(_ step: inout Step) {
        if suspicionsEnd > step.now { return }
        // any order, it is sorted on the next line
        let due = suspicions.filter { $0.value.deadline <= step.now }
            .sorted { ($0.value.deadline, $0.key) < ($1.value.deadline, $1.key) }
        for (name, suspicion) in due {
            guard let member = member(name) else { continue }
            step.log(
                .info,
                "marking \(name) as failed, suspect timeout reached "
                    + "(\(suspicion.confirmations) peer confirmations)")
            handleDead(
                FailureReport(incarnation: member.incarnation, node: name, from: settings.name), &step)
        }
        suspicionsEnd = suspicions.values.lazy.map(\.deadline).min() ?? Nanoseconds(.max)
    }

    // MARK: Dead

    mutating func handleDead(_ report: FailureReport, _ step: inout Step) {
        guard let index = indexes[report.node] else { return }
        guard report.incarnation >= members[index].incarnation else { return }
        guard !members[index].state.isGone else { return }
        if report.node == settings.name && !hasLeft {
            step.log(.warn, "refuting a dead message (from \(report.from))")
            step.actions.append(.notice(.declaredDead))
            return refute(report.incarnation, &step)
        }
        suspicions[report.node] = nil
        let message = queue(.dead(report), about: report.node)
        if report.node == settings.name {
            incarnation = report.incarnation
            leaveMessage = (message, step.now + settings.leaveTimeout)
        }
        members[index].incarnation = report.incarnation
        setState(report.node == report.from ? .left : .dead, at: index, step.now)
        counts.left += 1
        step.actions.append(.notice(.gone(members[index])))
    }

    // MARK: Refute

    /// Refutes a wrong report about this node, such as that it has failed: announces it as alive with an
    /// incarnation number above the report's. Its health score gets worse, because it may have been too slow
    /// to respond.
    private mutating func refute(_ reported: UInt32, _ step: inout Step) {
        // Do not wrap around at the maximum, because no node would accept a smaller incarnation.
        let next = max(incarnation, reported)
        incarnation = next == .max ? .max : next + 1
        awareness.apply(1)
        guard let index = indexes[settings.name] else { return }
        members[index].incarnation = incarnation
        queue(.alive(members[index].alive), about: settings.name)
    }

    /// Queues a message about a node and returns its ID.
    @discardableResult
    mutating func queue(_ message: Message, about name: NodeName) -> UInt64 {
        membershipQueue.add(message.encoded(settings.form.dialect), about: name)
    }
}

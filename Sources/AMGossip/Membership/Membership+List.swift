extension Membership {
    package func member(_ name: NodeName) -> Member? { indexes[name].map { members[$0] } }

    /// The members that are neither dead nor have left, including this node, sorted by name.
    package var liveMembers: [Member] {
        members.filter { !$0.state.isGone }.sorted { $0.name < $1.name }
    }

    /// The number of live members whose names sort before this node's name. Still valid after leaving.
    package var position: Int {
        members.count { !$0.state.isGone && $0.name < settings.name }
    }

    /// The health score of this node; 0 means healthy.
    package var healthScore: Int { awareness.score }

    /// Application messages that wait for gossip.
    package var queuedUpdates: Int { userQueue.count }

    /// Adds a node at a random position, so that nodes that join together are not probed one after another.
    mutating func insert(_ member: Member, _ step: inout Step) {
        precondition(member.state.isGone, "a new node is gone until its first message is handled")
        hasAddressNames = hasAddressNames || member.name.mayBeAddress
        let index = Int.random(in: 0...members.count, using: &step.randomSource)
        members.append(member)
        indexes[member.name] = members.count - 1
        let last = members.count - 1
        if index != last {
            members.swapAt(index, last)
            indexes[members[last].name] = last
            indexes[member.name] = index
        }
    }

    mutating func setState(_ state: MemberState, at index: Int, _ now: Nanoseconds) {
        liveCount += (state.isGone ? 0 : 1) - (members[index].state.isGone ? 0 : 1)
        members[index].state = state
        members[index].changedAt = now
    }

    /// Removes the nodes that have been gone for long, and shuffles the others.
    mutating func pruneAndShuffleMembers(_ step: inout Step) {
        members.removeAll { [settings] member in
            member.state.isGone && member.name != settings.name
                && step.now - member.changedAt > settings.deadNodeRetention
        }
        members.shuffle(using: &step.randomSource)
        indexes.removeAll(keepingCapacity: true)
        for (index, member) in members.enumerated() { indexes[member.name] = index }
        // Drop the message counters of nodes that are not in `members`.
        // any order, because the result is a dictionary too
        counts.aliveMessages = counts.aliveMessages.filter { [indexes] in indexes[$0.key] != nil }
    }

    /// Returns up to `count` distinct random members that satisfy a condition.
    func randomMembers(_ count: Int, _ step: inout Step, where isWanted: (Member) -> Bool) -> [Member] {
        var wanted = members.indices.filter { isWanted(members[$0]) }
        let taken = min(max(0, count), wanted.count)
        for i in 0..<taken {
            wanted.swapAt(i, Int.random(in: i..<wanted.count, using: &step.randomSource))
        }
        return wanted.prefix(taken).map { members[$0] }
    }

    package func checkInvariants() {
        precondition(indexes.count == members.count, "each name has an index")
        for (index, member) in members.enumerated() {
            precondition(indexes[member.name] == index, "a name leads to its node")
            precondition(member.versions.count == 6, "a member has six versions")
            precondition(
                (suspicions[member.name] != nil) == (member.state == .suspect),
                "exactly the suspected nodes have a suspicion")
        }
        precondition(liveCount == members.count { !$0.state.isGone }, "the count of live members is right")
        precondition(members.count <= GossipLimits.knownNodes, "there are not too many known nodes")
        precondition(suspicions.count <= members.count, "only members are suspected")
        precondition(
            suspicions.values.allSatisfy { $0.deadline >= suspicionsEnd },
            "no suspicion ends before the timer")
        precondition(
            relays.values.allSatisfy { $0.deadline >= relaysEnd }, "no ping for others ends before the timer")
        precondition(relays.count <= GossipLimits.relays, "there are not too many pings for others")
        precondition(nameChecks.count <= GossipLimits.nameChecks, "there are not too many name checks")
        precondition(
            formerAddresses.count <= GossipLimits.formerAddresses, "there are not too many former addresses")
        precondition(outgoingStreams.count <= GossipLimits.outgoingStreams, "there are not too many streams")
        precondition(userQueue.count <= GossipLimits.userQueue, "there are not too many messages")
        if isStarted {
            guard let own = member(settings.name) else { preconditionFailure("a node knows itself") }
            precondition(own.incarnation == incarnation, "the node's own entry has its incarnation")
            precondition(own.state == (hasLeft ? .left : .alive), "a node is alive until it leaves")
        }
        membershipQueue.checkInvariants()
        userQueue.checkInvariants()
    }
}

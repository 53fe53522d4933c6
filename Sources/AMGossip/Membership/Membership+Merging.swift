/// Merging another node's member list into the local one. Source: memberlist state.go mergeState;
/// memberlist.go verifyProtocol.
extension Membership {
    /// Merges the state of another node.
    /// - Returns: An error message if nothing was merged, otherwise nil.
    mutating func merge(_ theirs: PushPull, isJoin: Bool, _ step: inout Step) -> String? {
        if let error = versionError(theirs.nodes) { return error }
        for node in theirs.nodes { merge(node, &step) }
        if !theirs.userState.isEmpty {
            counts.statesReceived.add(theirs.userState.count)
            step.actions.append(.deliverState(theirs.userState, isJoin: isJoin))
        }
        return nil
    }

    private mutating func merge(_ node: ListedNode, _ step: inout Step) {
        switch node.state {
        case .alive:
            let alive = Alive(
                incarnation: node.incarnation, node: node.name, address: node.address, port: node.port,
                metadata: node.metadata, versions: node.versions)
            handleAlive(alive, &step)
        case .left:
            handleDead(
                FailureReport(incarnation: node.incarnation, node: node.name, from: node.name), &step)
        // A node that the peer lists as dead is only suspected here, so that it has time to show that it is
        // alive.
        case .dead, .suspect:
            if node.state == .dead, node.name == settings.name, !hasLeft, node.incarnation >= incarnation {
                step.actions.append(.notice(.declaredDead))
            }
            handleSuspect(
                FailureReport(incarnation: node.incarnation, node: node.name, from: settings.name), &step)
        case nil: step.log(.warn, "\(node.name) is listed in a state that does not exist")
        }
    }

    /// The error if a node's version is outside the range that all live nodes support.
    private func versionError(_ listed: [ListedNode]) -> String? {
        let theirs = listed.map { ($0.name, $0.state == .alive, Self.six($0.versions)) }
        let own = members.map { ($0.name, $0.state == .alive, $0.versions) }
        var common = Range()
        for (_, isAlive, versions) in theirs + own {
            if isAlive, let versions { common.narrow(versions) }
        }
        for (name, _, versions) in theirs + own {
            if let text = common.mismatch(with: versions ?? [0, 0, 0, 0, 0, 0]) {
                return "Node '\(name)' \(text)"
            }
        }
        return nil
    }

    private static func six(_ versions: [UInt8]) -> [UInt8]? {
        versions.count >= 6 ? Array(versions.prefix(6)) : nil
    }

    /// The versions that all live nodes support, of the protocol and of the application.
    private struct Range {
        var protocols: (minVersion: UInt8, maxVersion: UInt8) = (0, 255)
        var delegates: (minVersion: UInt8, maxVersion: UInt8) = (0, 255)

        mutating func narrow(_ versions: [UInt8]) {
            protocols = (max(protocols.minVersion, versions[0]), min(protocols.maxVersion, versions[1]))
            delegates = (max(delegates.minVersion, versions[3]), min(delegates.maxVersion, versions[4]))
        }

        func mismatch(with versions: [UInt8]) -> String? {
            let (spoken, above) = (versions[2], versions[5])
            if spoken < protocols.minVersion || spoken > protocols.maxVersion {
                return
                    "protocol version (\(spoken)) is incompatible: [\(protocols.minVersion), \(protocols.maxVersion)]"
            }
            if above < delegates.minVersion || above > delegates.maxVersion {
                return
                    "delegate protocol version (\(above)) is incompatible: "
                    + "[\(delegates.minVersion), \(delegates.maxVersion)]"
            }
            return nil
        }
    }
}

import AMCore
import AMGossip
import AMText
import Testing

/// What a node that has restarted alone keeps for its peers.
@Suite struct RestoredAlertSharingTests {
    @Test func `a later peer gets the restored alerts, also an unconfirmed one that was posted again`() throws
    {
        var network = SharingNetwork()
        network.keepsMessages = true
        network.add("alpha")
        network.post("Firing", to: 0, until: 900)
        network.post("Unconfirmed", to: 0, until: 2)
        network.kill(0)
        network.run(to: 3)
        network.start(0)
        network.post("Unconfirmed", to: 0, until: 900)
        network.add("bravo")
        network.run(to: 5)
        #expect(network.names(1) == ["Firing {}", "Unconfirmed {}"])
        // The details that were posted last win, so each record must have the time of its post.
        let records = try network.messages.flatMap { try PeerMessage(parsing: $0.data).records }
        let postedAt = Set(records.compactMap(\.detailsAt))
        #expect(postedAt == [HybridStamp(network.wall(0)), HybridStamp(network.wall(3))])
    }

    /// An update with a stamp in the future would win over a resolution that a peer receives after it.
    @Test func `a journal from a clock that was ahead dates no update in the future`() throws {
        var network = SharingNetwork()
        network.keepsMessages = true
        network.add("alpha", skew: .hours(1))
        network.post("Stored", to: 0, until: 9_000)
        network.setClock(0, ahead: .zero)
        network.start(0)
        network.add("bravo")
        network.run(to: 1)
        network.post("New", to: 0, until: 900)
        network.run(to: 2)
        let records = try network.messages.flatMap { try PeerMessage(parsing: $0.data).records }
        #expect(records.flatMap(\.registers).map(\.stamp).max() == HybridStamp(network.wall(1)))
    }

    /// The journal does not say until when the peer's copy of a resolved alert fires.
    @Test(arguments: [false, true])
    func `an alert that its sender resolved is kept longer for an absent peer than one that expired`(
        isResolved: Bool
    ) {
        var scene = ClusterScene(.simple(interval: 1))
        scene.addresses["b:9094"] = ClusterScene.endpoint(1)
        scene.add(peers: [1]) { options in
            options.cluster?.sharesAlerts = true
            options.cluster?.settleTimeout = .zero
            options.alertGCInterval = .seconds(2)
            options.limits.resolvedResendWait = .seconds(1)
            options.limits.sharing.resolvedRetention = .seconds(4)
        }
        scene.post(["alertname": "A"], until: isResolved ? 900 : 1.5, to: [0])
        scene.run(to: 1.5)
        if isResolved { scene.post(["alertname": "A"], until: 1.5, to: [0]) }
        scene.run(to: 3)
        scene.restart(0)
        scene.run(to: 8)
        #expect(scene.notifications.map(\.notification.names) == ["+A", "-A"])
        #expect(scene.nodes[0].value.tableSizes.alerts == (isResolved ? 1 : 0))
    }
}

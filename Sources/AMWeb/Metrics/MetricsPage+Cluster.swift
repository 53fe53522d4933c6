internal import AMCore
internal import AMGossip

/// Metrics of the cluster; without one only `alertmanager_cluster_enabled`.
extension MetricsPage {
    func addCluster(_ page: inout Exposition) {
        page.add(MetricCatalogue.clusterEnabled, view.cluster == nil ? 0.0 : 1.0)
        guard let cluster = view.cluster else { return }
        page.add(MetricCatalogue.clusterMembers, Double(cluster.peers.count))
        page.add(MetricCatalogue.clusterFailed, Double(cluster.failedPeers))
        page.add(MetricCatalogue.clusterHealth, Double(cluster.healthScore))
        page.add(MetricCatalogue.peerPosition, Double(cluster.position))
        page.add(MetricCatalogue.peerInfo, 1.0, ("peer", cluster.name))
        page.add(MetricCatalogue.lostPeers, Double(cluster.lostPeers.count))
        page.add(MetricCatalogue.clusterWarnings, Double(cluster.warnings.count))
        let counters = cluster.counters
        page.add(MetricCatalogue.reconnections, counters.reconnections)
        page.add(MetricCatalogue.reconnectionsFailed, counters.failedReconnections)
        page.add(MetricCatalogue.refreshJoins, counters.refreshJoins)
        page.add(MetricCatalogue.refreshJoinsFailed, counters.failedRefreshJoins)
        addGossip(&page, cluster)
        addOversized(&page, ClusterCodec.logKey, counters.oversizedEntries)
        addOversized(&page, ClusterCodec.silencesKey, counters.oversizedSilences)
        for (name, seconds) in counters.pings.sorted(by: { $0.key < $1.key }) {
            page.addHistogram(MetricCatalogue.pings, seconds, labels: [("peer", name.description)])
        }
        for (direction, volume) in [("received", counters.sharedReceived), ("sent", counters.sharedSent)] {
            page.add(MetricCatalogue.sharedMessages, volume.messages, ("direction", direction))
            page.add(MetricCatalogue.sharedAlerts, volume.alerts, ("direction", direction))
            page.add(MetricCatalogue.sharedBytes, volume.bytes, ("direction", direction))
        }
        if let transport = facts.server.gossipTLS { add(transport, &page) }
    }

    private func addGossip(_ page: inout Exposition, _ cluster: ClusterView) {
        let counts = cluster.gossip
        page.add(MetricCatalogue.peersJoined, counts.joined)
        page.add(MetricCatalogue.peersLeft, counts.left)
        page.add(MetricCatalogue.peersUpdated, counts.updated)
        page.add(MetricCatalogue.nameConflicts, counts.conflicts)
        page.add(MetricCatalogue.messagesQueued, Double(cluster.queuedUpdates))
        page.add(MetricCatalogue.messagesPruned, counts.pruned)
        for (type, sent, received) in [
            ("full_state", counts.statesSent, counts.statesReceived),
            ("update", counts.updatesSent, counts.updatesReceived),
        ] {
            page.add(MetricCatalogue.messagesSent, sent.count, ("msg_type", type))
            page.add(MetricCatalogue.messagesSentSize, sent.bytes, ("msg_type", type))
            page.add(MetricCatalogue.messagesReceived, received.count, ("msg_type", type))
            page.add(MetricCatalogue.messagesReceivedSize, received.bytes, ("msg_type", type))
        }
        for (name, count) in counts.aliveMessages.sorted(by: { $0.key < $1.key }) {
            page.add(MetricCatalogue.aliveMessages, count, ("peer", name.description))
        }
    }

    private func addOversized(
        _ page: inout Exposition, _ key: String, _ counters: ClusterCounters.Oversized
    ) {
        page.add(MetricCatalogue.oversizedSent, counters.sent, ("key", key))
        page.add(MetricCatalogue.oversizedFailed, counters.failed, ("key", key))
        // Alertmanager drops a message if 200 are queued. An outbox holds each record once and is never full.
        page.add(MetricCatalogue.oversizedDropped, 0.0, ("key", key))
        page.addHistogram(MetricCatalogue.oversizedDuration, counters.seconds, labels: [("key", key)])
    }

    private func add(_ transport: GossipTLSSnapshot, _ page: inout Exposition) {
        page.add(MetricCatalogue.tlsPacketBytesSent, transport.packetBytesSent)
        page.add(MetricCatalogue.tlsPacketBytesReceived, transport.packetBytesReceived)
        page.add(MetricCatalogue.tlsStreamsSent, transport.streamsSent)
        page.add(MetricCatalogue.tlsStreamsReceived, transport.streamsReceived)
        page.add(MetricCatalogue.tlsReadErrors, transport.readErrors)
        for (type, count) in [
            ("packet", transport.packetWriteErrors), ("stream", transport.streamWriteErrors),
        ]
        where count > 0 {
            page.add(MetricCatalogue.tlsWriteErrors, count, ("connection_type", type))
        }
    }

    /// The snapshot files in Alertmanager's format, of silences and of the notification log.
    func addSnapshots(_ page: inout Exposition) {
        let (silences, entries) = (facts.server.silenceSnapshots, facts.server.entrySnapshots)
        page.addSummary(
            MetricCatalogue.silenceSnapshot, sum: silences.seconds.sum, count: silences.seconds.count)
        page.add(MetricCatalogue.silenceSnapshotSize, Double(silences.bytes))
        page.add(MetricCatalogue.silenceMaintenanceErrors, silences.failures)
        page.addSummary(MetricCatalogue.logSnapshot, sum: entries.seconds.sum, count: entries.seconds.count)
        page.add(MetricCatalogue.logSnapshotSize, Double(entries.bytes))
        page.add(MetricCatalogue.logMaintenanceErrors, entries.failures)
    }
}

internal import AMCore
internal import AMMessages
internal import AMText

/// The page `/metrics`.
struct MetricsPage {
    let options: WebOptions
    let context: ResponseContext
    let facts: ScrapeFacts

    var view: AlertmanagerView { context.view }

    /// The page as a response in the requested format.
    func response(_ format: MetricsFormat) -> HTTPResponse {
        var page = Exposition()
        addAlerts(&page)
        addDispatcher(&page)
        addNotifications(&page)
        addSilences(&page)
        addLog(&page)
        addOnCall(&page)
        addHeartbeats(&page)
        addInboundWebhooks(&page)
        addShadow(&page)
        for (kind, count) in context.view.waitingCounts {
            page.add(MetricCatalogue.waiting, Double(count), labels: [("integration", kind)])
        }
        addSnapshots(&page)
        addConfiguration(&page)
        addCluster(&page)
        addHTTP(&page)
        addConnections(&page)
        addEvents(&page)
        addProcess(&page)
        addServer(&page)
        let body =
            switch format.kind {
            case .text: page.text()
            case .protobuf: page.protobuf(createdAt: options.startedAt)
            }
        return HTTPResponse(
            status: 200, headers: HTTPFields([.init("Content-Type", format.contentType)]), body: .bytes(body))
    }

    private func addAlerts(_ page: inout Exposition) {
        let counters = view.counters
        if view.isDispatching { addStates(&page) }
        page.add(MetricCatalogue.unconfirmed, Double(view.unconfirmedCount(at: context.now.wall)))
        page.add(MetricCatalogue.received, counters.receivedFiring, ("status", "firing"), ("version", "v2"))
        page.add(
            MetricCatalogue.received, counters.receivedResolved, ("status", "resolved"), ("version", "v2"))
        page.add(MetricCatalogue.invalid, counters.invalid, ("version", "v2"))
        if options.namesAlerts {
            for (name, count) in counters.limited.sorted(by: { $0.key < $1.key }) {
                page.add(MetricCatalogue.limited, count, ("alertname", name))
            }
        } else if !counters.limited.isEmpty || counters.limitedEarlier > 0 {
            page.add(MetricCatalogue.limited, counters.limited.values.reduce(counters.limitedEarlier, +))
        }
        page.add(MetricCatalogue.alertLimit, Double(options.perAlertnameLimit))
        if counters.dispatched > 0 {
            page.add(MetricCatalogue.subscriberWrites, counters.dispatched, ("subscriber", "dispatcher"))
        }
        if counters.inhibitorFed > 0 {
            page.add(MetricCatalogue.subscriberWrites, counters.inhibitorFed, ("subscriber", "inhibitor"))
        }
    }

    private func addStates(_ page: inout Exposition) {
        func add(_ counts: AlertCounts, _ labels: [Exposition.LabelPair]) {
            let states = [
                ("active", counts.active), ("suppressed", counts.suppressed),
                ("unprocessed", counts.unprocessed),
            ]
            for (state, count) in states {
                page.add(MetricCatalogue.alerts, Double(count), labels: labels + [("state", state)])
            }
        }
        guard options.namesGroups else { return add(view.alertCounts(at: context.now.wall), []) }
        for (key, counts) in view.alertCountsByGroup(at: context.now.wall) {
            add(counts, [("group_key", key)])
        }
    }

    private func addDispatcher(_ page: inout Exposition) {
        let counters = view.counters
        page.add(MetricCatalogue.groups, Double(counters.groups))
        page.addSummary(MetricCatalogue.processing, sum: 0, count: 0)
        page.add(MetricCatalogue.groupLimit, 0.0)
        page.add(MetricCatalogue.groupRetries, 0.0)
        page.add(MetricCatalogue.groupGivenUp, 0.0)
        page.add(MetricCatalogue.inhibitionRules, Double(view.settings.inhibitRules.count))
        let used = usedReceivers
        page.add(MetricCatalogue.receivers, Double(used.count))
        page.add(MetricCatalogue.integrations, Double(used.reduce(0) { $0 + $1.integrations.count }))
    }

    /// The receivers in use, without duplicates. Those that routes notify come first, in the order of the
    /// routes. Those that are notified of on-call handovers follow.
    var usedReceivers: [Receiver] {
        var seen: Set<String> = []
        let handoverReceivers = view.settings.receivers.reachedByHandovers(of: view.settings.schedules)
        return (view.routes.entries.flatMap(\.recipients) + handoverReceivers).filter {
            seen.insert($0.name).inserted
        }
    }

    /// The counters of what this node has sent. A shadow only rehearses, and its successes would hide production's
    /// failures from a rule that takes the lowest share of failures in a job.
    var sent: Counters { view.shadow == nil ? view.counters : Counters() }

    private func addNotifications(_ page: inout Exposition) {
        let counts = sent.notifications
        let used = usedReceivers.flatMap { $0.integrations.map(\.kind) }
        if options.namesReceivers {
            var seen: Set<Counters.Target> = []
            for receiver in usedReceivers {
                for integration in receiver.integrations {
                    let target = Counters.Target(integration: integration.kind, receiver: receiver.name)
                    guard seen.insert(target).inserted else { continue }
                    let labels = [("integration", target.integration), ("receiver_name", target.receiver)]
                    addNotificationCounts(&page, counts[target].map { [$0] } ?? [], labels)
                }
            }
        } else {
            let byKind = Dictionary(grouping: counts.sorted { $0.key < $1.key }, by: \.key.integration)
            for kind in Set(options.integrations + used + byKind.keys).sorted() {
                addNotificationCounts(&page, (byKind[kind] ?? []).map(\.value), [("integration", kind)])
            }
        }
        addLastSuccess(&page)
        let fallbacks = facts.server.templateFallbacks
        for kind in Set(used + (options.namesReceivers ? [] : options.integrations) + fallbacks.keys).sorted()
        {
            page.add(MetricCatalogue.templateFallbacks, fallbacks[kind] ?? 0, ("integration", kind))
        }
        page.add(MetricCatalogue.rejectedRecipients, facts.server.rejectedRecipients)
        for reason in Counters.Suppression.allCases {
            guard let count = view.counters.suppressed[reason] else { continue }
            page.add(MetricCatalogue.suppressed, count, ("reason", reason.rawValue))
        }
    }

    /// When each integration of the used receivers last sent a notification.
    /// It adds at most 1000 series, in the order of the routes, so that a configuration of thousands of
    /// receivers does not flood the database.
    private func addLastSuccess(_ page: inout Exposition) {
        var left = 1_000
        var seen: Set<Counters.Target> = []
        for receiver in usedReceivers {
            for integration in receiver.integrations where left > 0 {
                let target = Counters.Target(integration: integration.kind, receiver: receiver.name)
                guard seen.insert(target).inserted,
                    let last = sent.notifications[target]?.lastSuccess, !last.isZero
                else { continue }
                page.add(
                    MetricCatalogue.lastSuccess, Double(last.seconds) + Double(last.nanoseconds) / 1e9,
                    labels: [("receiver", target.receiver), ("integration", target.integration)])
                left -= 1
            }
        }
    }

    private func addNotificationCounts(
        _ page: inout Exposition, _ parts: [Counters.NotificationCounts], _ labels: [(String, String)]
    ) {
        let labels: [Exposition.LabelPair] = labels.map { (name: $0.0, value: $0.1) }
        func sum(_ part: (Counters.NotificationCounts) -> UInt64) -> Double {
            Double(parts.reduce(0) { $0 + part($1) })
        }
        page.add(MetricCatalogue.notifications, sum(\.notifications), labels: labels)
        page.add(MetricCatalogue.requests, sum(\.requests), labels: labels)
        page.add(MetricCatalogue.requestsFailed, sum(\.requestsFailed), labels: labels)
        if labels.contains(where: { $0.name == "integration" && $0.value == AckChannel.call.integration }) {
            page.add(MetricCatalogue.unanswered, sum(\.unanswered), labels: labels)
        }
        for reason in FailureReason.allCases {
            page.add(
                MetricCatalogue.notificationsFailed, sum { $0.failed[reason] ?? 0 },
                labels: labels + [("reason", reason.rawValue)])
        }
        var latency = Counters.NotificationCounts().latency
        for part in parts { latency.add(part.latency) }
        page.addHistogram(MetricCatalogue.latency, latency, labels: labels)
    }

    private func addSilences(_ page: inout Exposition) {
        let counters = view.counters
        let counts = view.silenceCounts(at: context.now.wall)
        let all = Double(counts.active + counts.expired + counts.pending)
        page.add(MetricCatalogue.silences, Double(counts.active), ("state", "active"))
        page.add(MetricCatalogue.silences, Double(counts.expired), ("state", "expired"))
        page.add(MetricCatalogue.silences, Double(counts.pending), ("state", "pending"))
        page.add(MetricCatalogue.silencesState, all)
        page.add(MetricCatalogue.expiredSilenceIDs, Double(counters.expiredSilenceIDs))
        page.add(MetricCatalogue.silencesMatchers, all)
        page.add(MetricCatalogue.silencesVersions, all)
        page.add(MetricCatalogue.silenceQueries, counters.silenceQueries)
        page.add(MetricCatalogue.silenceQueryErrors, 0.0)
        addEmptyHistogram(&page, MetricCatalogue.silenceQueryDuration)
        page.add(MetricCatalogue.silencesScanned, counters.silencesScanned)
        page.add(MetricCatalogue.silencesSkipped, 0.0)
        page.addSummary(MetricCatalogue.silenceGC, sum: 0, count: 0)
        page.add(MetricCatalogue.silenceGCErrors, 0.0)
        page.add(MetricCatalogue.silenceMaintenance, counters.silenceMaintenance)
        // In Alertmanager, `stage="index"` counts new silences whose matchers fail to compile. Here it is
        // always 0, because posted silences are validated first. Only silences from the journal can fail.
        page.add(MetricCatalogue.silenceCompileErrors, 0.0, ("stage", "index"))
        page.add(
            MetricCatalogue.silenceCompileErrors, counters.silenceCompileErrors, ("stage", "load_snapshot"))
        page.add(MetricCatalogue.silenceGossip, view.cluster?.counters.silencesPropagated ?? 0)
    }

    private func addLog(_ page: inout Exposition) {
        let counters = view.counters
        page.add(MetricCatalogue.logQueries, counters.logQueries)
        page.add(MetricCatalogue.logQueryErrors, counters.logQueryMisses)
        addEmptyHistogram(&page, MetricCatalogue.logQueryDuration)
        page.addSummary(MetricCatalogue.logGC, sum: 0, count: 0)
        page.add(MetricCatalogue.logMaintenance, counters.logMaintenance)
        page.add(MetricCatalogue.logGossip, view.cluster?.counters.entriesPropagated ?? 0)
    }

    /// In-memory queries are too fast to be worth timing, so these Alertmanager histograms stay empty.
    private func addEmptyHistogram(_ page: inout Exposition, _ family: MetricFamily) {
        page.addHistogram(family, Histogram(bounds: Histogram.defaultBounds, isNative: true))
    }

    private func addConfiguration(_ page: inout Exposition) {
        let configuration = context.configuration
        page.add(MetricCatalogue.configHash, configuration.hash)
        page.add(MetricCatalogue.reloadSuccessful, configuration.isCurrent ? 1.0 : 0.0)
        let ignored = IgnoredOverrides(in: context.view, at: context.now.wall)
        page.add(
            MetricCatalogue.configProblems, Double(configuration.warnings.count + ignored.problems.count))
        let loaded = configuration.loadedAt
        page.add(MetricCatalogue.reloadTime, Double(loaded.seconds) + Double(loaded.nanoseconds) / 1e9)
        let version = options.version
        page.add(
            MetricCatalogue.buildInfo, 1.0, ("branch", version.branch), ("goarch", version.architecture),
            ("goos", version.os), ("goversion", version.goVersion), ("revision", version.revision),
            ("tags", "unknown"), ("version", version.version))
        page.add(
            MetricCatalogue.ownBuildInfo, 1.0, ("revision", version.revision), ("version", ProgramVersion.own)
        )
    }

    private func addHTTP(_ page: inout Exposition) {
        for (key, histogram) in facts.http.durations {
            page.addHistogram(
                MetricCatalogue.httpDuration, histogram,
                labels: [("code", String(key.code)), ("handler", key.handler), ("method", key.method)])
        }
        for (key, histogram) in facts.http.sizes {
            page.addHistogram(
                MetricCatalogue.httpSize, histogram,
                labels: [("handler", key.handler), ("method", key.method)])
        }
        page.add(MetricCatalogue.httpInFlight, Double(facts.concurrencyLimit.inFlight), ("method", "get"))
        page.add(MetricCatalogue.httpLimited, facts.concurrencyLimit.refused, ("method", "get"))
        for (code, count) in facts.http.rejectedPosts.counts {
            page.add(MetricCatalogue.rejectedPosts, count, ("code", String(code)))
        }
        for (code, count) in facts.http.scrapes {
            page.add(MetricCatalogue.scrapes, count, ("code", String(code)))
        }
        page.add(MetricCatalogue.scrapesInFlight, Double(facts.http.scrapesInFlight))
    }

    private func addProcess(_ page: inout Exposition) {
        let process = facts.process
        let known: [(MetricFamily, Double?)] = [
            (MetricCatalogue.cpu, process.cpuSeconds), (MetricCatalogue.startTime, process.startTime),
            (MetricCatalogue.residentMemory, process.residentMemory),
            (MetricCatalogue.virtualMemory, process.virtualMemory),
            (MetricCatalogue.virtualMemoryMax, process.virtualMemoryMax),
            (MetricCatalogue.openFiles, process.openFiles),
            (MetricCatalogue.maxFiles, process.maxFiles),
            (MetricCatalogue.networkIn, process.networkReceived),
            (MetricCatalogue.networkOut, process.networkSent),
        ]
        for (family, value) in known {
            if let value { page.add(family, value) }
        }
    }

    private func addServer(_ page: inout Exposition) {
        let server = facts.server
        page.add(MetricCatalogue.journalHealthy, view.journalFailure == nil ? 1.0 : 0.0)
        page.addHistogram(MetricCatalogue.commitDuration, server.commits)
        page.add(MetricCatalogue.journalFailures, server.journalFailures)
        page.add(MetricCatalogue.checkpointFailures, server.checkpointFailures)
        page.add(MetricCatalogue.damagedFiles, Double(server.damagedFiles))
        page.add(MetricCatalogue.unreadFiles, Double(server.unreadSnapshotFiles))
        let limit = view.counters.alertLimit
        page.add(MetricCatalogue.safeStart, limit.isAfterSafeStart ? 1.0 : 0.0)
        page.add(MetricCatalogue.totalLimit, Double(limit.limit))
        page.add(MetricCatalogue.totalLimitUsed, Double(limit.used))
        page.add(MetricCatalogue.rejectedAlerts, limit.refused)
        page.add(MetricCatalogue.logFrames, Double(server.logFrames))
        page.add(MetricCatalogue.droppedLogLines, server.droppedLogLines)
        page.add(MetricCatalogue.mailboxDepth, Double(server.waitingInputs))
        page.add(MetricCatalogue.deliveriesInFlight, Double(server.deliveriesInFlight))
        page.add(MetricCatalogue.turns, view.counters.turns)
        page.add(MetricCatalogue.inputs, view.counters.inputs)
        page.add(MetricCatalogue.alertsStored, Double(view.alertCount))
        page.add(MetricCatalogue.logEntries, Double(view.logEntryCount))
    }
}

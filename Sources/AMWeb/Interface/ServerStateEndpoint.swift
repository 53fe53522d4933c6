internal import AMBytes
internal import AMCore
internal import AMText

/// What the web interface learns about the server itself.
enum ServerStateEndpoint {
    /// GET /api/amserver/v1/bootstrap.
    static func bootstrap(_ call: inout EndpointCall) -> WebAction {
        let (app, caller) = (call.app, call.caller)
        let interface = app.options.interface
        return .read { context in
            var out = head(context)
            out.texts("features", Endpoint.features(of: app, context.view))
            out.bool("readOnly", interface.isReadOnly)
            out.textIfAny("user", caller.author ?? "")
            if caller.isAnonymous { out.bool("anonymous", true) }
            addRights(of: caller, isReadOnly: interface.isReadOnly, context.view.settings, to: &out)
            if let policy = context.view.settings.silencePolicy { out.object("silencePolicy", json(policy)) }
            out.counts(
                "limits",
                ["maxSilences": interface.maxSilences, "maxSilenceSizeBytes": interface.maxSilenceBytes])
            out.time("configLoadedAt", context.configuration.loadedAt)
            out.object("health", health(context.view))
            out.value("defaults", interface.defaults())
            return Responses.json(200, out.body())
        }
    }

    /// GET /api/amserver/v1/status.
    static func status(_ call: inout EndpointCall) -> WebAction {
        let (options, files) = (call.options, call.app.storage)
        return .read { context in
            var out = head(context)
            out.time("startedAt", options.startedAt)
            let counters = context.view.counters
            out.integer("alertsReceived", counters.receivedFiring + counters.receivedResolved)
            out.object("reload", reload(context))
            out.object("counts", counts(context.view, at: context.now.wall))
            if let cluster = context.view.cluster { out.integer("failedPeers", cluster.failedPeers) }
            out.object("storage", storage(context.view, options, bytes: files.size()))
            if let history = files.historyStats() { out.object("history", history.json) }
            out.object("flags", JSONObject(sorting: options.interface.flags.map { ($0.key, $0.value) }))
            return Responses.json(200, out.body())
        }
    }

    private static func addRights(
        of caller: Caller, isReadOnly: Bool, _ settings: Settings, to out: inout JSONObject
    ) {
        let rights = caller.rights.subtracting(isReadOnly ? [.page, .silence, .bypassPolicy] : [])
        out.texts("can", rights.map(\.nameInAPI).sorted())
        let all = [
            (Access.Right.silence, caller.silences.scopes), (.bypassPolicy, caller.silences.bypassScopes),
        ]
        let confined = all.filter { rights.contains($0.0) && $0.1 != [[]] }
        guard !confined.isEmpty else { return }
        var byRight = JSONObject()
        for (right, scopes) in confined { byRight.objects(right.nameInAPI, scopes.map(json(scope:))) }
        out.object("confinedTo", byRight)
        let pages = caller.silences.pageScopes(settings)
        if !pages.isEmpty { out.objects("answerablePages", pages.map(json(scope:))) }
    }

    private static func json(scope: SilencePermission.Scope) -> JSONObject {
        var out = JSONObject()
        out.objects("matchers", scope.map { JSONObject(matcher: $0) })
        return out
    }

    private static func json(_ policy: SilencePolicy) -> JSONObject {
        var out = JSONObject()
        if let duration = policy.maxDuration { out.number("maxDuration", duration.inSeconds) }
        out.textIfAny("commentPattern", policy.commentPattern?.pattern ?? "")
        if !policy.requiredLabels.isEmpty { out.texts("requireOneOf", policy.requiredLabels) }
        if let count = policy.maxAlerts { out.integer("maxAlerts", count) }
        return out
    }

    /// What the interface needs for its banners. Unlike the status, it reads neither alerts nor the disk.
    private static func health(_ view: AlertmanagerView) -> JSONObject {
        var out = JSONObject()
        out.integer("failedPeers", view.cluster?.failedPeers ?? 0)
        out.objects("lostPeers", (view.cluster?.lostPeers ?? []).map(json(lost:)))
        out.texts("clusterWarnings", view.cluster?.warnings ?? [])
        out.textIfAny("storageFailure", view.journalFailure ?? "")
        return out
    }

    private static func json(lost peer: ClusterView.LostPeer) -> JSONObject {
        var out = JSONObject()
        out.text("address", peer.endpoint.description)
        out.time("since", peer.since)
        return out
    }

    private static func head(_ context: ResponseContext) -> JSONObject {
        var out = JSONObject()
        out.text("version", ProgramVersion.own)
        out.time("now", context.now.wall)
        return out
    }

    private static func reload(_ context: ResponseContext) -> JSONObject {
        let configuration = context.configuration
        var out = JSONObject()
        out.time("at", configuration.failure?.at ?? configuration.loadedAt)
        out.bool("success", configuration.isCurrent)
        out.textIfAny("error", configuration.failure?.text ?? "")
        out.time("loadedAt", configuration.loadedAt)
        out.integer("generation", context.view.generation)
        return out
    }

    private static func counts(_ view: AlertmanagerView, at now: Timestamp) -> JSONObject {
        let (active, expired, pending) = view.silenceCounts(at: now)
        var out = JSONObject()
        out.counts("alerts", view.suppressionCounts(of: view.select(AlertQuery(), at: now), at: now))
        out.integer("groups", view.routeCounts(at: now).reduce(0) { $0 + $1.groups })
        out.counts("silences", ["active": active, "expired": expired, "pending": pending])
        out.integer("receivers", view.settings.receivers.count)
        out.integer("routes", view.routes.treeCount)
        return out
    }

    private static func storage(_ view: AlertmanagerView, _ options: WebOptions, bytes: Int) -> JSONObject {
        var out = JSONObject()
        out.text("path", options.interface.storagePath)
        out.integer("sizeBytes", bytes)
        out.number("retention", options.interface.retention.inSeconds)
        out.textIfAny("failure", view.journalFailure ?? "")
        return out
    }
}

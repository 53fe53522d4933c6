internal import AMBytes
internal import AMCore
internal import AMText

/// What the web interface learns about the server itself.
struct ServerStateEndpoint {
    private static let features = [
        "ack", "alerts", "explain", "failures", "groups", "inhibitions", "intervals", "preview", "routes",
        "status", "stream",
    ]

    let options: WebOptions

    /// GET /api/amserver/v1/bootstrap.
    func bootstrap(_ request: HTTPRequest) -> WebAction {
        let interface = options.interface
        return .read { context in
            var features = Self.features
            if options.history != nil { features.append("history") }
            if !context.view.settings.rotations.isEmpty { features.append("oncall") }
            var out = head(context)
            out.texts("features", features.sorted())
            out.bool("readOnly", interface.isReadOnly)
            out.textIfAny("user", interface.user(of: request) ?? "")
            out.counts(
                "limits",
                ["maxSilences": interface.maxSilences, "maxSilenceSizeBytes": interface.maxSilenceBytes])
            out.value("defaults", interface.defaults())
            return Responses.json(200, out.body())
        }
    }

    /// GET /api/amserver/v1/status.
    func status() -> WebAction {
        .read { context in
            var out = head(context)
            out.time("startedAt", options.startedAt)
            out.object("reload", reload(context))
            out.object("counts", counts(context.view, at: context.now.wall))
            out.object("storage", storage(context.view))
            if let history = options.historyStats() { out.object("history", history.json) }
            out.object("flags", JSONObject(sorting: options.interface.flags.map { ($0.key, $0.value) }))
            return Responses.json(200, out.body())
        }
    }

    private func head(_ context: ResponseContext) -> JSONObject {
        var out = JSONObject()
        out.text("version", ProgramVersion.own)
        out.time("now", context.now.wall)
        return out
    }

    private func reload(_ context: ResponseContext) -> JSONObject {
        let configuration = context.configuration
        var out = JSONObject()
        out.time("at", configuration.failure?.at ?? configuration.loadedAt)
        out.bool("success", configuration.isCurrent)
        out.textIfAny("error", configuration.failure?.text ?? "")
        out.time("loadedAt", configuration.loadedAt)
        out.integer("generation", context.view.generation)
        return out
    }

    private func counts(_ view: AlertmanagerView, at now: Timestamp) -> JSONObject {
        let (active, expired, pending) = view.silenceCounts(at: now)
        var out = JSONObject()
        out.counts("alerts", view.suppressionCounts(of: view.select(AlertQuery(), at: now), at: now))
        out.integer("groups", view.routeCounts(at: now).reduce(0) { $0 + $1.groups })
        out.counts("silences", ["active": active, "expired": expired, "pending": pending])
        out.integer("receivers", view.settings.receivers.count)
        out.integer("routes", view.routes.entries.count)
        return out
    }

    private func storage(_ view: AlertmanagerView) -> JSONObject {
        var out = JSONObject()
        out.text("path", options.interface.storagePath)
        out.integer("sizeBytes", options.interface.storageBytes())
        out.number("retention", options.interface.retention.inSeconds)
        out.textIfAny("failure", view.journalFailure ?? "")
        return out
    }
}

internal import AMCore
internal import AMMessages
internal import AMText

/// What was sent, what has failed, and what comes next.
enum NotificationsEndpoint {
    /// The groups that get a forecast, which costs far more than the rest of their state.
    private enum ForecastScope: String {
        case all, escalating
        case omitted = "none"
    }

    /// GET /api/amserver/v1/groups: the groups in the format of the `explain` endpoint, each with what its
    /// next notification waits for.
    static func groups(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let (query, fingerprint) = (try call.reader.alerts(), try call.query.fingerprint())
        let scope = try call.query.value("forecast", "all, escalating or none", ForecastScope.init) ?? .all
        let listed = try call.query.value("alerts", "fingerprints separated by commas", fingerprints)
        let peerTimeout = call.options.interface.peerTimeout
        return .read { context in
            let (view, now) = (context.view, context.now.wall)
            let slot = fingerprint.flatMap { view.slot(of: $0) }
            let indices =
                if fingerprint != nil {
                    slot.map { Array(view.groups(of: $0)) } ?? []
                } else if let listed {
                    view.groups(ofAlerts: listed)
                } else {
                    view.groups(query, muted: true, at: now).map(\.index)
                }
            var muting = MutingReader(view, at: now)
            let groups = indices.compactMap { index in
                view.groups[index].map { ($0, index, muting.muting(route: $0.route).until) }
            }
            let forecaster = Forecaster(
                for: scope == .omitted && slot == nil ? [] : indices, in: view, at: now)
            return ObjectList(groups) { group, index, mutedUntil in
                let wait = view.wait(of: group, peerTimeout: peerTimeout, at: now)
                let explanation = view.explain(
                    group, index: index, about: slot, forecaster.logEntries, at: now)
                let isWanted = scope == .all || scope == .escalating && explanation.escalatingSince != nil
                var out = ExplainEndpoint.object(
                    explanation, isWanted ? forecaster.forecast(of: index) : Forecast(), for: fingerprint,
                    showsRepeats: wait != .suppressed && wait != .timeInterval)
                out.integer("route", group.route)
                out.time("mutedUntil", mutedUntil)
                out.text("waiting", wait.rawValue)
                return out
            }.response
        }
    }

    private static func fingerprints(_ list: String) -> Set<Fingerprint>? {
        let texts = list.split(separator: ",", omittingEmptySubsequences: false)
        let all = texts.compactMap { Fingerprint(hex: String($0)) }
        return all.count == texts.count ? Set(all) : nil
    }

    /// GET /api/amserver/v1/failures.
    static func failures(_: inout EndpointCall) -> WebAction {
        .read { context in
            ObjectList(context.view.failingIntegrations()) { integration in
                var out = JSONObject()
                out.text("receiver", integration.id.receiver)
                out.text("name", integration.id.kind)
                out.integer("index", integration.id.index)
                out.time("since", integration.failure.since)
                out.time("at", integration.failure.at)
                out.text("error", integration.failure.text)
                out.integer("groups", integration.groupCount)
                out.boolIfTrue("deliveredByPeer", integration.isDeliveredByPeer)
                return out
            }.response
        }
    }
}

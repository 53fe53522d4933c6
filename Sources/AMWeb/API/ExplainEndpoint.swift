internal import AMCore
internal import AMMessages
internal import AMText

/// GET /api/amserver/v1/explain: alerts with everything that is known about their groups.
/// The response is a list of `{"alert":…,"groups":[…]}`, sorted by fingerprint, with the alert as in GET
/// /api/v2/alerts.
enum ExplainEndpoint {
    static func get(_ call: inout EndpointCall) throws(APIError) -> WebAction {
        let query = try call.reader.alerts()
        return .read { [zone = call.options.localZone] context in
            let slots = context.view.select(query, at: context.now.wall)
            return StreamedBody.response(ExplanationList(context, slots, zone: zone))
        }
    }
}

/// Writes the list of explained alerts, one at a time.
private struct ExplanationList: ResponseWriter {
    private let view: AlertmanagerView
    private let now: Timestamp
    private let slots: [AlertSlot]
    private var next = 0
    private var writer: AlertWriter
    private var statuses: StatusReader
    private let resolvable: ResolvableAlerts
    private let forecaster: Forecaster
    /// Caches the forecasts of groups with several alerts, so that each is computed once.
    private var forecasts: [GroupIndex: Forecast] = [:]

    init(_ context: ResponseContext, _ slots: [AlertSlot], zone: Zone) {
        view = context.view
        now = context.now.wall
        self.slots = slots
        statuses = StatusReader(view, at: now)
        resolvable = ResolvableAlerts(in: view, at: now)
        forecaster = Forecaster(for: slots.flatMap(context.view.groups), in: view, at: now)
        writer = AlertWriter(view, count: slots.count, zone: zone, at: now)
    }

    mutating func append(to out: inout [UInt8]) -> Bool {
        if next == slots.count {
            out.append(contentsOf: (slots.isEmpty ? "[]\n" : "]\n").utf8)
            return false
        }
        let slot = slots[next]
        out.append(contentsOf: (next == 0 ? "[{\"alert\":" : ",{\"alert\":").utf8)
        next += 1
        _ = writer.append(someOf: [slot], to: &out) { [view] in
            AlertRouting(receivers: view.receivers(routeSet: $0.routeSet))
        }
        if let name = statuses.status(of: slot).acknowledgedBy {
            JSONText.append("acknowledgedBy", name, to: &out)
        }
        if let times = view.alerts[slot]?.times, let end = view.unconfirmedUntil(times, at: now) {
            out.append(contentsOf: JSONText.unconfirmedMembers(resolvingAt: end).utf8)
        }
        if view.alerts[slot].map(resolvable.contains) == true {
            out.append(contentsOf: ",\"resolvable\":true".utf8)
        }
        out.append(contentsOf: ",\"groups\":[".utf8)
        for (i, group) in view.explain(slot, logEntries: forecaster.logEntries, at: now).enumerated() {
            if i > 0 { out.append(UInt8(ascii: ",")) }
            let forecast = forecasts[group.index] ?? forecaster.forecast(of: group.index)
            if group.alertCount > 1 { forecasts[group.index] = forecast }
            ExplainEndpoint.object(group, forecast, for: view.alerts[slot]?.fingerprint).append(to: &out)
        }
        out.append(contentsOf: "]}".utf8)
        return true
    }
}

extension ExplainEndpoint {
    /// Returns the JSON of a group: its state, its last notifications and its upcoming ones.
    /// - Parameter alert: The alert that the request asks about, if any. Upcoming notifications that do not
    ///   include it are marked.
    static func object(
        _ group: GroupExplanation, _ forecast: Forecast, for alert: Fingerprint?, showsRepeats: Bool = false
    ) -> JSONObject {
        var out = JSONObject()
        out.integer("alerts", Int64(group.alertCount))
        if let due = group.dueAt { out.text("dueAt", due.apiText()) }
        out.text("key", group.key)
        out.map("labels", group.labels.labels.map { ($0.name, $0.value) })
        out.texts("mutedBy", group.mutedBy)
        out.text("receiver", group.receiver)
        if let state = group.state { out.text("state", name(state)) }
        if let participant = group.onCall { out.text("onCall", participant) }
        out.add(forecast, of: group, for: alert)
        out.objects(
            "integrations",
            group.lastNotifications.map {
                object($0, of: group, repeatAt: showsRepeats ? forecast.repeatTime(of: $0.integration) : nil)
            })
        return out
    }

    private static func object(
        _ notification: LastNotification, of group: GroupExplanation, repeatAt: Timestamp?
    )
        -> JSONObject
    {
        var out = JSONObject()
        let id = notification.integration
        out.text("name", id.kind)
        out.integer("index", Int64(id.index))
        if id.receiver != group.receiver { out.text("receiver", id.receiver) }
        if let success = notification.success {
            var sent = JSONObject()
            sent.text("at", success.at.apiText())
            sent.integer("firing", Int64(success.firing))
            sent.integer("resolved", Int64(success.resolved))
            if let reason = success.reason { sent.text("reason", reason.rawValue) }
            if let listing = group.listingAlert { sent.bool("listsAlert", listing.contains(id)) }
            out.object("told", sent)
            out.time("repeatAt", repeatAt)
        }
        if let failure = notification.failure {
            var failed = JSONObject()
            failed.text("at", failure.at.apiText())
            failed.text("error", failure.text)
            failed.time("since", failure.since)
            out.object("failed", failed)
        }
        if let waiting = group.waiting.first(where: { $0.integration == id }) {
            var queued = JSONObject()
            queued.integer("position", Int64(waiting.position))
            queued.text("since", waiting.since.apiText())
            out.object("place", queued)
        }
        return out
    }

    private static func name(_ state: GroupedAlertState) -> String {
        switch state {
        case .unprocessed: "unprocessed"
        case .active: "active"
        case .suppressed: "suppressed"
        }
    }
}

internal import AMCore
internal import AMText

/// Writes manual pages and their previews as JSON.
struct PageWriter: Sendable {
    private let view: AlertmanagerView
    private let now: Timestamp
    private let caller: Caller

    init(_ context: ResponseContext, for caller: Caller) {
        (view, now, self.caller) = (context.view, context.now.wall, caller)
    }

    /// Without the right `read`, a sender learns that something mutes the page or has failed, but not the details.
    private var showsDetails: Bool { caller.rights.contains(.read) }

    func preview(_ route: PageRoute) -> JSONObject {
        let preview = PagePreview(route, in: view, at: now)
        var out = outlook(route.labels, preview.pages, preview.obstacles, endsAt: now + ManualPage.lifetime)
        out.map(
            "labels", route.labels.labels.filter { $0.name != ManualPage.idLabel }.map { ($0.name, $0.value) }
        )
        return out
    }

    /// Returns the JSON of a new page, before the engine has stored it.
    func raised(_ posted: PostedPage, on route: PageRoute) -> JSONObject {
        let preview = PagePreview(route, in: view, at: now)
        var out = outlook(route.labels, preview.pages, preview.obstacles, endsAt: now + ManualPage.lifetime)
        add(route.labels, summary: posted.summary, link: posted.link, to: &out)
        out.time("startsAt", now)
        out.time("endsAt", now + ManualPage.lifetime)
        out.text("state", "pending")
        out.objects("deliveries", [])
        out.bool(
            "resolvable",
            caller.name != nil || caller.rights.contains(.send)
                || caller.silences.forAnswering(view.settings).covers(route.labels))
        return out
    }

    func status(_ page: StoredPage) -> JSONObject {
        let (status, labels) = (PageStatus(page, in: view, at: now), view.labels.set(page.alert.labels))
        let (annotations, link) = page.alert.annotationsAndURL
        var out = outlook(labels, status.pages, status.obstacles, endsAt: page.alert.times.endsAt)
        add(labels, summary: annotations["summary"] ?? "", link: link, to: &out)
        out.time("startsAt", page.alert.times.startsAt)
        out.time("endsAt", page.alert.times.endsAt)
        out.text("state", state(status, labels))
        out.objects("deliveries", status.deliveries.map(object))
        out.textIfAny("acknowledgedBy", status.acknowledgedBy ?? "")
        out.textIfAny("acknowledgementComment", status.comment)
        out.textIfAny("resolvedBy", annotations[EndAnnotation.author] ?? "")
        out.bool("resolvable", !status.isResolved && caller.mayResolve(page, view))
        return out
    }

    /// Returns the `state` of a page. A route with `continue` may send a copy elsewhere, such as to an
    /// archive or a chat. Such a copy does not make the page `delivered` or `failing`. Only notifications
    /// from the target's own routes do.
    private func state(_ status: PageStatus, _ labels: LabelSet) -> String {
        if status.isResolved { return "resolved" }
        if status.acknowledgedBy != nil { return "acknowledged" }
        let recipients = view.routes.entries.filter { $0.receiver.name == labels[ManualPage.targetLabel] }
            .flatMap(\.recipients).map(\.name)
        let own = status.deliveries.filter { recipients.contains($0.integration.receiver) }
        return own.contains { $0.failure == nil } ? "delivered" : own.isEmpty ? "pending" : "failing"
    }

    private func add(_ labels: LabelSet, summary: String, link: String, to out: inout JSONObject) {
        out.text("id", labels[ManualPage.idLabel] ?? "")
        out.text("fingerprint", Fingerprint(of: labels).description)
        out.map("labels", labels.labels.map { ($0.name, $0.value) })
        out.text("summary", summary)
        out.textIfAny("link", link)
    }

    private func outlook(
        _ labels: LabelSet, _ pages: [Forecast.Page], _ obstacles: [PagePreview.Obstacle], endsAt: Timestamp
    )
        -> JSONObject
    {
        var out = JSONObject()
        let target = labels[ManualPage.targetLabel] ?? ""
        out.text("receiver", target)
        let isOnCall = view.settings.schedule(named: target) != nil || view.settings.isOnCall(target, at: now)
        if !isOnCall { out.bool("notOnCall", true) }
        out.objects("forecast", pages.map { JSONObject($0) })
        out.objects("obstacles", obstacles.map { object($0, pageEnd: endsAt) })
        out.bool("onlyThisNode", view.keepsAlertsToItself)
        return out
    }

    private func object(_ obstacle: PagePreview.Obstacle, pageEnd: Timestamp) -> JSONObject {
        var out = JSONObject()
        switch obstacle {
        case .silence(let silence):
            out.text("type", "silence")
            if showsDetails { out.text("cause", silence.createdBy) }
            if showsDetails { out.text("silenceID", silence.id) }
            out.time("until", silence.endsAt)
            if silence.endsAt >= pageEnd { out.bool("outlastsPage", true) }
        case .inhibition(let alertname):
            out.text("type", "inhibition")
            if showsDetails { out.text("cause", alertname) }
        case .timeIntervals(let muting):
            out.text("type", "timeInterval")
            out.text("cause", muting.intervals.joined(separator: ", "))
            out.time("until", muting.until)
            if muting.until ?? pageEnd >= pageEnd { out.bool("outlastsPage", true) }
        }
        return out
    }

    private func object(_ delivery: PageStatus.Delivery) -> JSONObject {
        var out = JSONObject()
        out.text("receiver", delivery.integration.receiver)
        out.text("integration", "\(delivery.integration.kind)[\(delivery.integration.index)]")
        out.textIfAny("medium", delivery.medium)
        out.time("at", delivery.at)
        out.bool("delivered", delivery.failure == nil)
        if showsDetails { out.textIfAny("error", delivery.failure ?? "") }
        return out
    }
}

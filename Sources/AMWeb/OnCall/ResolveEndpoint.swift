internal import AMCore
internal import AMMessages
internal import AMText

/// POST /api/amserver/v1/alerts/resolve: a user resolves alerts that their sender will never resolve.
enum ResolveEndpoint {
    /// The API resolves the alerts that have a Resolve button, and also any alert whose `endsAt` is further
    /// away than this. Prometheus may still post such an alert again: for a rule that it evaluates every five
    /// minutes, it sets `endsAt` 20 minutes ahead. So the response lists these alerts in `mayRepeat`.
    private static let minTimeToEnd = GoDuration.minutes(15)

    static func post(_ call: inout EndpointCall) -> WebAction {
        let (request, caller) = (call.request, call.caller)
        if let rejection = PostedObject.problem(request, name: "fingerprints") { return .respond(rejection) }
        return .inspect { context in
            do throws(APIError) {
                return try resolve(try PostedObject(try PostedObject.parse(request.body)), caller, context)
            } catch {
                return .respond(Responses.problem(400, error.text))
            }
        }
    }

    private static func resolve(_ body: PostedObject, _ caller: Caller, _ context: ResponseContext)
        throws(APIError) -> WebAction
    {
        let wanted = try body.member(
            "fingerprints", "a list of 1 to \(Resolution.maxAlerts) fingerprints", fingerprints)
        let isOnlyUnconfirmed: Bool = try body.member("onlyUnconfirmed", "true or false", default: false) {
            $0.bool
        }
        let author = try body.author(caller)
        let (view, now) = (context.view, context.now.wall)
        var firing: [Alert] = []
        view.alerts.forEach { _, alert in
            if let alert, wanted.contains(alert.fingerprint), !view.isResolved(alert.times, at: now) {
                firing.append(alert)
            }
        }
        firing.sort { $0.fingerprint < $1.fingerprint }
        let ownPages = Set(
            StoredPage.all(in: view.alerts, view.labels).filter(caller.isAuthenticatedSender).map(
                \.alert.fingerprint))
        let permission = caller.silences.forAnswering(view.settings)
        func isAllowed(_ alert: Alert) -> Bool {
            ownPages.contains(alert.fingerprint) || permission.covers(view.labels.set(alert.labels))
        }
        if let foreign = firing.first(where: { !isAllowed($0) }) {
            return .respond(
                Responses.problem(
                    403, "your silence permission does not cover the alert \(foreign.fingerprint)"))
        }
        let resolvable = ResolvableAlerts(in: view, at: now)
        func isAccepted(_ alert: Alert) -> Bool {
            // The sender may have posted an alert again since the client saw it as unconfirmed.
            if isOnlyUnconfirmed { return view.life(of: alert.times, at: now) == .unconfirmed }
            return resolvable.contains(alert) || alert.times.endsAt > now + minTimeToEnd
        }
        let accepted = firing.filter(isAccepted)
        let resolution = Resolution(of: accepted, by: author)
        var out = JSONObject()
        out.texts("resolved", accepted.map(\.fingerprint.description))
        out.texts("repeated", firing.filter { !isAccepted($0) }.map(\.fingerprint.description))
        let mayRepeat = accepted.filter { !resolvable.contains($0) }
        if !mayRepeat.isEmpty { out.texts("mayRepeat", mayRepeat.map(\.fingerprint.description)) }
        let response = Responses.json(200, out.body())
        return .input({ .resolve(resolution, $0) }) {
            $0 == .done ? response : Responses.problem(409, "the alerts have changed meanwhile")
        }
    }

    private static func fingerprints(_ value: JSONValue) -> Set<Fingerprint>? {
        guard let texts = value.array, 1...Resolution.maxAlerts ~= texts.count else { return nil }
        let all = texts.compactMap { $0.string.flatMap(Fingerprint.init(hex:)) }
        return all.count == texts.count ? Set(all) : nil
    }
}

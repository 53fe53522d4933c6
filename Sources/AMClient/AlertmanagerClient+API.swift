import AMMessages
import AMText

// The operations of the API.
extension AlertmanagerClient {
    /// The state, version and configuration of the server.
    public func status() async throws(ClientError) -> APIStatus {
        try APIStatus(try ResponseMembers(try await sendJSON(.status), path: ""))
    }

    /// The names of all receivers.
    public func receivers() async throws(ClientError) -> [String] {
        var names: [String] = []
        for receiver in try ResponseMembers.list(try await sendJSON(.receivers)) {
            names.append(try receiver.text("name"))
        }
        return names
    }

    /// The selected alerts, in the server's order.
    public func alerts(_ query: AlertQuery = AlertQuery()) async throws(ClientError) -> [APIAlert] {
        let response = try await sendJSON(.alerts, parameters: query.parameters(isOfGroups: false))
        var alerts: [APIAlert] = []
        for alert in try ResponseMembers.list(response) { alerts.append(try APIAlert(alert)) }
        return alerts
    }

    /// The selected alerts with details about their groups. Nil if the server is not an AMServer node,
    /// because other Alertmanagers do not provide them.
    public func explanations(_ query: AlertQuery = AlertQuery()) async throws(ClientError)
        -> [APIExplanation]?
    {
        let parameters = query.parameters(isOfGroups: true)
        let response: JSONValue
        do throws(ClientError) {
            response = try await sendJSON(.explain, parameters: parameters)
        } catch {
            switch error.kind {
            // Servers and proxies respond to an unknown path with various statuses, some with an HTML page.
            case .refused(let status) where status != 400: return nil
            case .notUnderstood: return nil
            default: throw error
            }
        }
        var found: [APIExplanation] = []
        for element in try ResponseMembers.list(response) { found.append(try APIExplanation(element)) }
        return found
    }

    /// Posts new alerts and updates of existing ones, which are identified by their labels.
    public func post(_ alerts: [PostableAlert]) async throws(ClientError) {
        var body: [UInt8] = [UInt8(ascii: "[")]
        for (index, alert) in alerts.enumerated() {
            if index > 0 { body.append(UInt8(ascii: ",")) }
            alert.json.append(to: &body)
        }
        body.append(UInt8(ascii: "]"))
        _ = try await send(.postAlerts, body: body)
    }

    /// The groups of the selected alerts.
    public func groups(_ query: AlertQuery = AlertQuery()) async throws(ClientError) -> [APIAlertGroup] {
        let response = try await sendJSON(.groups, parameters: query.parameters(isOfGroups: true))
        var groups: [APIAlertGroup] = []
        for group in try ResponseMembers.list(response) {
            var alerts: [APIAlert] = []
            for alert in try group.objects("alerts") { alerts.append(try APIAlert(alert)) }
            groups.append(
                APIAlertGroup(
                    labels: try group.labels("labels"), receiver: try group.object("receiver").text("name"),
                    alerts: alerts))
        }
        return groups
    }

    /// The silences that have all of these matchers, such as `alertname="DiskFull"`, in the server's order.
    public func silences(filters: [String] = []) async throws(ClientError) -> [APISilence] {
        try await silences(SilenceQuery(filters: filters))
    }

    /// The selected silences, in the server's order. Alertmanager before version 0.34 ignores the selected
    /// states, and returns silences in every state. On-call overrides are included, which the server
    /// hides from other clients.
    public func silences(_ query: SilenceQuery) async throws(ClientError) -> [APISilence] {
        let response = try await sendJSON(.silences, parameters: query.parameters)
        var silences: [APISilence] = []
        for silence in try ResponseMembers.list(response) { silences.append(try APISilence(silence)) }
        return silences
    }

    /// The silence with this ID.
    public func silence(_ id: String) async throws(ClientError) -> APISilence {
        let response = try await sendJSON(.silence, path: Self.path(id))
        return try APISilence(try ResponseMembers(response, path: ""))
    }

    /// Creates a silence, or changes the one whose ID is given.
    /// - Returns: The ID of the silence. If the server cannot change the existing silence in place, it
    ///   creates a new one and returns the new ID.
    public func post(_ silence: PostableSilence) async throws(ClientError) -> String {
        try await postWithWarning(silence).id
    }

    /// Like `post`, but also returns the server's `Warning` header, if any.
    package func postWithWarning(_ silence: PostableSilence) async throws(ClientError)
        -> (id: String, warning: String?)
    {
        var body: [UInt8] = []
        silence.json.append(to: &body)
        let response = try await exchange(.postSilence, body: body)
        let id = try ResponseMembers(try parse(response.body), path: "").text("silenceID")
        return (id, Self.warning(in: response))
    }

    /// Expires a silence now.
    public func expire(_ id: String) async throws(ClientError) {
        _ = try await expireWithWarning(id)
    }

    /// Like `expire`, but returns the server's `Warning` header, if any.
    package func expireWithWarning(_ id: String) async throws(ClientError) -> String? {
        Self.warning(in: try await exchange(.expire, path: Self.path(id)))
    }

    private static func warning(in response: IncomingResponse) -> String? {
        let prefix = "299 - "
        return response.headers.values("Warning").first { $0.hasPrefix(prefix) }
            .flatMap { Quote.unquote(String($0.dropFirst(prefix.count))) }
    }

    private static func path(_ id: String) -> String { "/silence/" + URLEscape.pathSegment(id) }
}

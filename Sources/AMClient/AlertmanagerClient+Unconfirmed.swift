extension Operation {
    fileprivate static let routedAlerts: Operation = Operation(
        method: "GET", path: "/api/amserver/v1/alerts", name: "getAlertChanges", documented: [400],
        isOwn: true)
}

/// An alert that has expired, and for whose sender the server still waits. API v2 lists it as firing.
public struct APIUnconfirmedAlert: Sendable, Hashable {
    public var alert: APIAlert
    /// When it resolves unless it is sent again, or nil if the server does not say.
    public var resolvesAt: APITime?
}

extension AlertmanagerClient {
    /// The selected alerts that are unconfirmed. Other Alertmanagers reject the request.
    public func unconfirmedAlerts(_ query: AlertQuery = AlertQuery()) async throws(ClientError)
        -> [APIUnconfirmedAlert]
    {
        let parameters: [(String, String)] =
            query.parameters(isOfGroups: true) + [("onlyUnconfirmed", "true")]
        let response = try ResponseMembers(
            try await sendJSON(.routedAlerts, parameters: parameters), path: "")
        var found: [APIUnconfirmedAlert] = []
        for members in try response.objects("alerts") {
            // A server that does not know the parameter lists the firing alerts too.
            guard try members.bool("unconfirmed", absent: false) else { continue }
            found.append(
                APIUnconfirmedAlert(
                    alert: try APIAlert(members),
                    resolvesAt: members.has("resolvesAt") ? try members.time("resolvesAt") : nil))
        }
        return found
    }
}

import AMText

/// A group whose next escalation step was brought forward.
public struct APIEscalatedGroup: Sendable {
    /// The labels of the group.
    public var labels: APILabels
    /// Whom the step notifies. For a schedule it is the participant who is on call.
    public var receivers: [String]
    /// The author of this request, or of a concurrent request for the same group.
    public var escalatedBy: String
}

extension Operation {
    fileprivate static let escalate = Operation(
        method: "POST", path: "/api/amserver/v1/alerts/escalate", name: "escalateAlerts", documented: [400],
        isOwn: true)
}

extension AlertmanagerClient {
    /// Triggers the next escalation step immediately, for the groups of the alerts that match all filters. It
    /// needs the right to acknowledge them. The server responds with 409 if no group has a next step.
    public func escalate(filters: [String], createdBy: String) async throws(ClientError)
        -> [APIEscalatedGroup]
    {
        let response = try await sendJSON(
            .escalate, parameters: filters.map { ("filter", $0) },
            body: JSONObject(sorting: [("createdBy", createdBy)]).body())
        return try ResponseMembers(response, path: "").objects("groups").map { (group) throws(ClientError) in
            APIEscalatedGroup(
                labels: try group.labels("labels"), receivers: try group.texts("receivers"),
                escalatedBy: try group.text("escalatedBy"))
        }
    }
}

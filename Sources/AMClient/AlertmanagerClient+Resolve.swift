import AMText

extension Operation {
    fileprivate static let resolve = Operation(
        method: "POST", path: "/api/amserver/v1/alerts/resolve", name: "resolveAlerts", documented: [400],
        isOwn: true)
}

/// The result of a request to resolve alerts. Alerts that are in neither list were not firing.
public struct APIResolution: Sendable, Hashable {
    /// The fingerprints of the alerts that were resolved.
    public var resolved: [String]
    /// The fingerprints of the alerts that keep firing, because their sender would post them again.
    public var repeated: [String]
    /// The alerts in `resolved` that may fire again. They would have expired in 15 to 25 minutes. This
    /// suggests that their sender repeats its alerts at long intervals, and will post them again.
    public var mayRepeat: [String]
}

extension AlertmanagerClient {
    /// Resolves up to 500 alerts that their sender will never resolve. It needs the right to silence each of
    /// them.
    /// - Parameter onlyUnconfirmed: Whether an alert that is not unconfirmed keeps firing, and counts as repeated.
    public func resolve(fingerprints: [String], by author: String, onlyUnconfirmed: Bool = false)
        async throws(ClientError) -> APIResolution
    {
        var request = JSONObject()
        request.texts("fingerprints", fingerprints)
        request.text("createdBy", author)
        if onlyUnconfirmed { request.bool("onlyUnconfirmed", true) }
        var body: [UInt8] = []
        request.append(to: &body)
        let response = try ResponseMembers(try await sendJSON(.resolve, body: body), path: "")
        return APIResolution(
            resolved: try response.texts("resolved"), repeated: try response.texts("repeated"),
            mayRepeat: try response.texts("mayRepeat"))
    }
}

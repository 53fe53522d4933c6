package import AMText

/// The state of a heartbeat. Only AMServer provides it.
public struct APIHeartbeat: Sendable, Hashable {
    /// Its name in the configuration.
    public var name: String
    /// The last beat, or nil if there has been none.
    public var lastSeen: APITime?
    /// When the heartbeat counts as missing, unless a beat arrives before then.
    public var deadline: APITime
    /// Whether the deadline has passed.
    public var isMissing: Bool

    init(_ members: ResponseMembers) throws(ClientError) {
        name = try members.text("name")
        lastSeen = members.has("lastSeen") ? try members.time("lastSeen") : nil
        deadline = try members.time("deadline")
        isMissing = try members.bool("missing", absent: false)
    }

    /// In the server's JSON format.
    package var json: JSONObject {
        var out = JSONObject()
        out.text("name", name)
        out.value("lastSeen", lastSeen.map { .string($0.description) } ?? .null)
        out.text("deadline", deadline.description)
        out.bool("missing", isMissing)
        return out
    }
}

extension Operation {
    fileprivate static let heartbeats = Operation(
        method: "GET", path: "/api/amserver/v1/heartbeats", name: "listHeartbeats", documented: [],
        isOwn: true)
    fileprivate static let beat = Operation(
        method: "POST", path: heartbeats.path + "/{name}", name: "postBeat", documented: [404], isOwn: true,
        acceptsGET: true)
}

extension AlertmanagerClient {
    /// All heartbeats, in the order of the configuration. Other Alertmanagers reject the request.
    public func heartbeats() async throws(ClientError) -> [APIHeartbeat] {
        try ResponseMembers.list(try await sendJSON(.heartbeats)).map(APIHeartbeat.init)
    }

    /// Sends a beat, and returns when the server has it on disk.
    /// - Throws: `ClientError` with the status 404 if the server has no heartbeat of this name.
    public func beat(_ name: String) async throws(ClientError) {
        _ = try await send(.beat, path: Operation.heartbeats.path + "/" + URLEscape.pathSegment(name))
    }
}

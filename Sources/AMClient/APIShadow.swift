package import AMText

/// Where a shadow and its peers differ. Only an AMServer with `--shadow` provides it.
public struct APIShadow: Sendable, Hashable {
    /// A notification in which they differ.
    public struct Difference: Sendable, Hashable {
        /// One of `APIShadow.kinds`.
        public var kind: String
        /// When it was sent, or would have been.
        public var time: APITime
        /// The name of its receiver.
        public var receiver: String
        /// Its integration, such as `slack[0]`.
        public var integration: String
        /// The key of its group.
        public var groupKey: String
        /// What the shadow decided.
        public var reason: String
    }

    /// The kinds of differences.
    public static let kinds = ["only-theirs", "only-ours", "other-alerts", "would-fail"]

    /// When the server first ran as a shadow.
    public var since: APITime
    /// How many notifications are the same.
    public var same: Int
    /// How many wait for the other side.
    public var pending: Int
    /// The latest differences of each kind, the oldest first.
    public var differences: [Difference] = []
    /// The number of all differences, by kind.
    public var counts: [String: Int] = [:]
    /// The names of the peers that the shadow reaches now.
    public var peers: [String]
    /// When the warm-up ends or has ended; nil: it has not begun.
    public var warmUpEndsAt: APITime?

    init(_ json: ResponseMembers) throws(ClientError) {
        (since, same, pending) = (try json.time("since"), try json.count("same"), try json.count("pending"))
        peers = try json.texts("peers")
        warmUpEndsAt = json.has("warmUpEndsAt") ? try json.time("warmUpEndsAt") : nil
        for kind in Self.kinds { counts[kind] = try json.object("counts").count(kind) }
        for one in try json.objects("differences") {
            differences.append(
                Difference(
                    kind: try one.text("kind"), time: try one.time("time"),
                    receiver: try one.text("receiver"),
                    integration: try one.text("integration"), groupKey: try one.text("groupKey"),
                    reason: try one.text("reason")))
        }
    }

    /// In the server's JSON format.
    package var json: JSONObject {
        var (out, totals) = (JSONObject(), JSONObject())
        out.text("since", since.description)
        out.integer("same", same)
        out.integer("pending", pending)
        out.objects("differences", differences.map(\.json))
        for kind in Self.kinds { totals.integer(kind, counts[kind] ?? 0) }
        out.object("counts", totals)
        out.texts("peers", peers)
        if let warmUpEndsAt { out.text("warmUpEndsAt", warmUpEndsAt.description) }
        return out
    }
}

extension APIShadow.Difference {
    fileprivate var json: JSONObject {
        var out = JSONObject()
        out.text("kind", kind)
        out.text("time", time.description)
        out.text("receiver", receiver)
        out.text("integration", integration)
        out.text("groupKey", groupKey)
        out.text("reason", reason)
        return out
    }
}

extension Operation {
    fileprivate static let shadow = Operation(
        method: "GET", path: "/api/amserver/v1/shadow", name: "getShadow", documented: [404], isOwn: true)
}

extension AlertmanagerClient {
    /// The result of a shadow.
    /// Throws: `ClientError` with the status 404 if the server is none.
    public func shadow() async throws(ClientError) -> APIShadow {
        try APIShadow(ResponseMembers(try await sendJSON(.shadow), place: ""))
    }
}

package import AMText

/// The comparison between the notifications that a shadow node would have sent and those that its peers did
/// send. Only an AMServer with `--shadow` provides it.
public struct APIShadow: Sendable, Hashable {
    /// A notification that only one side (the shadow or its peers) sent, or that differs between the sides.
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
        /// The shadow's reason for sending or not sending the notification.
        public var reason: String
        /// The name of one of `APIShadow.causes`.
        public var cause = ""
        /// The labels of an alert that only one side has reported. Empty if there is none, or if the shadow
        /// knows only its hash.
        public var alert = ""
        /// The fingerprint of that alert.
        public var fingerprint = ""
        /// `interval`, `inhibition` or `silence` if the shadow has muted that alert. Otherwise empty.
        public var mutedBy: String = ""
    }

    /// The counts of compared notifications for one receiver.
    public struct Totals: Sendable, Hashable {
        /// The name of the receiver. The number of entries is limited, and the entry with an empty name sums
        /// up all further receivers.
        public var name: String
        /// How many the peers have sent.
        public var theirs: Int
        /// How many the shadow would have sent.
        public var ours: Int
        /// How many notifications only one side sent for a harmless reason. They are duplicates, or are
        /// caused by timers that started at different times on the two sides. They do not count as
        /// differences.
        public var excused: Int
    }

    /// Why notifications differ.
    public struct Cause: Sendable, Hashable {
        /// Such as `alert-missing`.
        public var name: String
        /// A description of the cause.
        public var heading: String
        /// The number of differences with this cause.
        public var count: Int
        /// Whether such differences are expected even with the same configuration and alerts. They are listed
        /// in `apart`, and not in `differences`.
        public var standsApart: Bool

        package init(name: String, heading: String, count: Int, standsApart: Bool) {
            (self.name, self.heading, self.count, self.standsApart) = (name, heading, count, standsApart)
        }
    }

    /// The kinds of differences.
    public static let kinds = ["only-theirs", "only-ours", "other-alerts", "would-fail"]

    /// When the server first ran as a shadow.
    public var since: APITime
    /// How many notifications are the same.
    public var same: Int
    /// How many notifications are still waiting for their counterpart from the other side.
    public var pending: Int
    /// The latest differences of each kind, the oldest first.
    public var differences: [Difference] = []
    /// The number of all differences, by kind.
    public var counts: [String: Int] = [:]
    /// The names of the peers that the shadow reaches now.
    public var peers: [String]
    /// When the warm-up ends or has ended, or nil if it has not begun. Notifications are compared only after
    /// the warm-up.
    public var warmUpEndsAt: APITime?
    /// The addresses of `peers`.
    public var peerAddresses: [String] = []
    /// How long the shadow has been comparing.
    public var comparedSeconds: Int?
    /// Whether the shadow has ever received an alert.
    public var hasAlerts = true
    /// The totals of each receiver, by name.
    public var receivers: [Totals] = []
    /// The causes of `differences` and `apart`.
    public var causes: [Cause] = []
    /// The latest expected differences (see `Cause.standsApart`), the oldest first.
    public var apart: [Difference] = []

    init(_ json: ResponseMembers) throws(ClientError) {
        // Differences without their causes would pass the trial.
        guard json.has("causes") else { throw ClientError(.notUnderstood, "the response has no causes") }
        (since, same, pending) = (try json.time("since"), try json.count("same"), try json.count("pending"))
        peers = try json.texts("peers")
        warmUpEndsAt = json.has("warmUpEndsAt") ? try json.time("warmUpEndsAt") : nil
        for kind in Self.kinds { counts[kind] = try json.object("counts").count(kind) }
        for one in try json.objects("differences") { differences.append(try Difference(one)) }
        (comparedSeconds, hasAlerts) = (
            try json.count("comparedSeconds"), try json.bool("hasAlerts", absent: true)
        )
        peerAddresses = try json.texts("peerAddresses")
        for one in try json.objects("apart") { apart.append(try Difference(one)) }
        for one in try json.objects("receivers") {
            receivers.append(
                Totals(
                    name: try one.text("name"), theirs: try one.count("theirs"), ours: try one.count("ours"),
                    excused: try one.count("excused")))
        }
        for one in try json.objects("causes") {
            causes.append(
                Cause(
                    name: try one.text("name"), heading: try one.text("heading"),
                    count: try one.count("count"),
                    standsApart: try one.bool("apart", absent: false)))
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
        out.texts("peerAddresses", peerAddresses)
        out.integer("comparedSeconds", comparedSeconds ?? 0)
        out.bool("hasAlerts", hasAlerts)
        out.objects("receivers", receivers.map(\.json))
        out.objects("causes", causes.map(\.json))
        out.objects("apart", apart.map(\.json))
        return out
    }
}

extension APIShadow.Totals {
    fileprivate var json: JSONObject {
        var out = JSONObject()
        out.text("name", name)
        out.integer("theirs", theirs)
        out.integer("ours", ours)
        out.integer("excused", excused)
        return out
    }
}

extension APIShadow.Cause {
    fileprivate var json: JSONObject {
        var out = JSONObject()
        out.text("name", name)
        out.text("heading", heading)
        out.integer("count", count)
        out.bool("apart", standsApart)
        return out
    }
}

extension APIShadow.Difference {
    fileprivate init(_ json: ResponseMembers) throws(ClientError) {
        (kind, time, receiver) = (try json.text("kind"), try json.time("time"), try json.text("receiver"))
        (integration, groupKey) = (try json.text("integration"), try json.text("groupKey"))
        (reason, cause) = (try json.text("reason"), try json.text("cause"))
        (alert, fingerprint) = (try json.text("alert"), try json.text("fingerprint"))
        mutedBy = try json.text("mutedBy")
    }

    fileprivate var json: JSONObject {
        var out = JSONObject()
        out.text("kind", kind)
        out.text("time", time.description)
        out.text("receiver", receiver)
        out.text("integration", integration)
        out.text("groupKey", groupKey)
        out.text("reason", reason)
        out.textIfAny("cause", cause)
        out.textIfAny("mutedBy", mutedBy)
        out.textIfAny("alert", alert)
        out.textIfAny("fingerprint", fingerprint)
        return out
    }
}

extension Operation {
    fileprivate static let shadow = Operation(
        method: "GET", path: "/api/amserver/v1/shadow", name: "getShadow", documented: [404], isOwn: true)
}

extension AlertmanagerClient {
    /// Returns the result of comparing a shadow with its peers.
    /// - Throws: `ClientError` with the status 404 if the server is not a shadow.
    public func shadow() async throws(ClientError) -> APIShadow {
        try APIShadow(ResponseMembers(try await sendJSON(.shadow), path: ""))
    }
}

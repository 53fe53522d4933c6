package import AMText

/// A forecast for a manual page: who will be notified and when, and what mutes or delays the page.
public struct APIPageOutlook: Sendable, Hashable {
    public struct Obstacle: Sendable, Hashable {
        /// `silence`, `inhibition` or `timeInterval`.
        public var type: String
        /// The author of the silence, the name of the inhibiting alert, or the names of the time intervals.
        /// It is empty if there is none, or if the caller may not read it.
        public var cause: String
        /// The ID of the silence, if the caller may read it.
        public var silenceID: String
        /// When it ends, or nil if that is not known.
        public var until: APITime?
        /// Whether the page times out before the obstacle ends.
        public var outlastsPage: Bool
    }

    /// The schedule or person.
    public var receiver: String
    /// Whether `receiver` is a person who has no shift now.
    public var isNotOnCall: Bool
    /// The labels that the server gives the page's alert, so that it is routed to `receiver`.
    public var labels: APILabels
    /// The next page of each integration, in the order in which they are due.
    public var forecast: [APIComingPage]
    public var obstacles: [Obstacle]
    /// Whether the node is in a cluster but does not share its alerts, so that no other node can send the
    /// page.
    public var isOnlyOnThisNode: Bool

    init(_ members: ResponseMembers) throws(ClientError) {
        (receiver, labels) = (try members.text("receiver"), try members.labels("labels"))
        forecast = try members.objects("forecast").map(APIComingPage.init)
        obstacles = try members.objects("obstacles").map { (one) throws(ClientError) in
            Obstacle(
                type: try one.text("type"), cause: try one.text("cause"),
                silenceID: try one.text("silenceID"),
                until: one.has("until") ? try one.time("until") : nil,
                outlastsPage: try one.bool("outlastsPage", absent: false))
        }
        isNotOnCall = try members.bool("notOnCall", absent: false)
        isOnlyOnThisNode = try members.bool("onlyThisNode", absent: false)
    }

    /// In the server's JSON format.
    package var json: JSONObject {
        var out = JSONObject()
        out.text("receiver", receiver)
        out.map("labels", labels.members)
        out.objects("forecast", forecast.map(\.json))
        out.objects(
            "obstacles",
            obstacles.map { obstacle in
                var out = JSONObject()
                out.text("type", obstacle.type)
                out.textIfAny("cause", obstacle.cause)
                out.textIfAny("silenceID", obstacle.silenceID)
                out.textIfAny("until", obstacle.until?.description ?? "")
                if obstacle.outlastsPage { out.bool("outlastsPage", true) }
                return out
            })
        if isNotOnCall { out.bool("notOnCall", true) }
        out.bool("onlyThisNode", isOnlyOnThisNode)
        return out
    }
}

/// A page that somebody has sent to a schedule or a person.
public struct APIPage: Sendable, Hashable {
    /// One integration's last notification that listed the page, or its last attempt if that has failed.
    public struct Delivery: Sendable, Hashable {
        public var receiver: String
        /// Such as `webhook[0]`.
        public var integration: String
        /// `call` or `text message`, or empty for other integrations.
        public var medium: String
        public var at: APITime
        public var isDelivered: Bool
        /// Why it has failed, if the caller may read that.
        public var error: String
    }

    public var id: String
    /// The fingerprint of the page's alert.
    public var fingerprint: String
    public var summary: String
    /// May be empty.
    public var link: String
    public var startsAt: APITime
    public var endsAt: APITime
    /// `pending`, `failing`, `delivered`, `acknowledged` or `resolved`.
    public var state: String
    /// Empty once it is resolved.
    public var deliveries: [Delivery]
    /// Empty if nobody has acknowledged it.
    public var acknowledgedBy: String
    /// What the author of the acknowledgement wrote. May be empty.
    public var acknowledgementComment: String
    /// Who resolved the page. Empty if the page still fires or has timed out.
    public var resolvedBy: String
    /// Whether the caller may resolve it.
    public var isResolvable: Bool
    public var outlook: APIPageOutlook

    init(_ members: ResponseMembers) throws(ClientError) {
        (id, fingerprint) = (try members.text("id"), try members.text("fingerprint"))
        (summary, link, state) = (
            try members.text("summary"), try members.text("link"), try members.text("state")
        )
        (startsAt, endsAt) = (try members.time("startsAt"), try members.time("endsAt"))
        deliveries = try members.objects("deliveries").map { (one) throws(ClientError) in
            Delivery(
                receiver: try one.text("receiver"), integration: try one.text("integration"),
                medium: try one.text("medium"), at: try one.time("at"),
                isDelivered: try one.bool("delivered", absent: false), error: try one.text("error"))
        }
        (acknowledgedBy, resolvedBy) = (try members.text("acknowledgedBy"), try members.text("resolvedBy"))
        acknowledgementComment = try members.text("acknowledgementComment")
        isResolvable = try members.bool("resolvable", absent: false)
        outlook = try APIPageOutlook(members)
    }

    /// In the server's JSON format.
    package var json: JSONObject {
        var out = outlook.json
        out.text("id", id)
        out.text("fingerprint", fingerprint)
        out.text("summary", summary)
        out.textIfAny("link", link)
        out.text("startsAt", startsAt.description)
        out.text("endsAt", endsAt.description)
        out.text("state", state)
        out.objects(
            "deliveries",
            deliveries.map { delivery in
                var out = JSONObject()
                out.text("receiver", delivery.receiver)
                out.text("integration", delivery.integration)
                out.textIfAny("medium", delivery.medium)
                out.text("at", delivery.at.description)
                out.bool("delivered", delivery.isDelivered)
                out.textIfAny("error", delivery.error)
                return out
            })
        out.textIfAny("acknowledgedBy", acknowledgedBy)
        out.textIfAny("acknowledgementComment", acknowledgementComment)
        out.textIfAny("resolvedBy", resolvedBy)
        out.bool("resolvable", isResolvable)
        return out
    }
}

package import AMText

/// An alert with details about its groups and their notifications. Only AMServer provides it.
public struct APIExplanation: Sendable, Hashable {
    /// The last notifications of one integration of a receiver.
    public struct Integration: Sendable, Hashable {
        /// A successful notification.
        public struct Told: Sendable, Hashable {
            /// When it was sent.
            public var at: APITime
            /// Why it was sent, or empty if the server does not know any more.
            public var reason: String
            /// How many firing alerts it contained.
            public var firing: Int
            /// How many resolved alerts it contained.
            public var resolved: Int
            /// Whether the notification log lists the alert's current incident as firing, even if the alert has
            /// a later `startsAt` by now.
            public var listsAlert: Bool?
        }

        /// A failed attempt.
        public struct Failed: Sendable, Hashable {
            /// When it failed.
            public var at: APITime
            /// The cause.
            public var error: String
        }

        /// A notification that is queued because the integration has a minimum interval (`pause`).
        public struct Place: Sendable, Hashable {
            /// Its position in the queue, from 1.
            public var position: Int
            /// When it entered the queue.
            public var since: APITime
        }

        /// The type, such as `webhook`.
        public var name: String
        /// Its number among the integrations of this type in the receiver, from 0.
        public var index: Int
        /// The last successful notification for this group, or nil if there was none.
        public var told: Told?
        /// The last attempt, if it failed.
        public var failed: Failed?
        /// The group's entry in the queue, or nil if no notification of this group is queued.
        public var place: Place?
        /// The integration's receiver, if that is the participant on call or the receiver of an escalation
        /// step. Otherwise empty.
        public var receiver = ""
    }

    /// A group that contains the alert.
    public struct Group: Sendable, Hashable {
        /// The group's key in the notification log.
        public var key: String
        /// The name of the receiver.
        public var receiver: String
        /// The labels that the route groups by.
        public var labels: APILabels
        /// The number of alerts in the group.
        public var alertCount: Int
        /// The alert's state at the last flush of the group: `unprocessed` (no flush yet), `active` or
        /// `suppressed`.
        public var state: String
        /// The names of the time intervals that mute the group now.
        public var mutedBy: [String]
        /// When the group is flushed next. Nil means a flush is in progress.
        public var dueAt: APITime?
        /// The integrations of the receiver.
        public var integrations: [Integration]
        /// The participant who is on call, or empty if the receiver is not a schedule.
        public var onCall = ""
        /// The running escalation, or nil if there is none.
        public var escalation: APIEscalation?
        /// The upcoming pages, in the order in which they are due.
        public var forecast: [APIComingPage] = []
    }

    public var alert: APIAlert
    /// The groups that contain the alert, or empty before it is routed.
    public var groups: [Group]
    /// Who has acknowledged the alert, or empty if nobody has.
    public var acknowledgedBy = ""
    /// Whether the alert has expired, and the server waits for its sender to repeat or resolve it.
    public var isUnconfirmed = false
    /// When an unconfirmed alert resolves unless it is sent again. Nil for other alerts.
    public var resolvesAt: APITime?
}

// JSON.
extension APIExplanation {
    init(_ members: ResponseMembers) throws(ClientError) {
        var groups: [Group] = []
        for group in try members.objects("groups") { groups.append(try Group(group)) }
        self.init(alert: try APIAlert(try members.object("alert")), groups: groups)
        acknowledgedBy = try members.text("acknowledgedBy")
        isUnconfirmed = try members.bool("unconfirmed", absent: false)
        if members.has("resolvesAt") { resolvesAt = try members.time("resolvesAt") }
    }
}

extension APIExplanation.Group {
    init(_ members: ResponseMembers) throws(ClientError) {
        var integrations: [APIExplanation.Integration] = []
        for integration in try members.objects("integrations") {
            integrations.append(try APIExplanation.Integration(integration))
        }
        self.init(
            key: try members.text("key"), receiver: try members.text("receiver"),
            labels: try members.labels("labels"), alertCount: try members.count("alerts"),
            state: try members.text("state"), mutedBy: try members.texts("mutedBy"),
            dueAt: members.has("dueAt") ? try members.time("dueAt") : nil, integrations: integrations)
        onCall = try members.text("onCall")
        if members.has("escalation") { escalation = try APIEscalation(try members.object("escalation")) }
        if members.has("forecast") {
            for page in try members.objects("forecast") { forecast.append(try APIComingPage(page)) }
        }
    }

    /// The group in the server's JSON format.
    package var json: JSONObject {
        var out = JSONObject()
        out.integer("alerts", alertCount)
        if let dueAt { out.text("dueAt", dueAt.description) }
        out.text("key", key)
        out.map("labels", labels.members)
        out.texts("mutedBy", mutedBy)
        out.text("receiver", receiver)
        out.text("state", state)
        out.textIfAny("onCall", onCall)
        if let escalation { out.object("escalation", escalation.json) }
        if !forecast.isEmpty { out.objects("forecast", forecast.map(\.json)) }
        out.objects("integrations", integrations.map(\.json))
        return out
    }
}

extension APIExplanation.Integration {
    init(_ members: ResponseMembers) throws(ClientError) {
        self.init(name: try members.text("name"), index: try members.count("index"), told: nil, failed: nil)
        receiver = try members.text("receiver")
        if members.has("told") {
            let told = try members.object("told")
            self.told = Told(
                at: try told.time("at"), reason: try told.text("reason"), firing: try told.count("firing"),
                resolved: try told.count("resolved"),
                listsAlert: told.has("listsAlert") ? try told.bool("listsAlert", absent: false) : nil)
        }
        if members.has("failed") {
            let failed = try members.object("failed")
            self.failed = Failed(at: try failed.time("at"), error: try failed.text("error"))
        }
        if members.has("place") {
            let place = try members.object("place")
            self.place = Place(position: try place.count("position"), since: try place.time("since"))
        }
    }

    fileprivate var json: JSONObject {
        var out = JSONObject()
        out.text("name", name)
        out.integer("index", index)
        out.textIfAny("receiver", receiver)
        if let told {
            var object = JSONObject()
            object.text("at", told.at.description)
            object.integer("firing", told.firing)
            object.integer("resolved", told.resolved)
            object.textIfAny("reason", told.reason)
            if let listsAlert = told.listsAlert { object.bool("listsAlert", listsAlert) }
            out.object("told", object)
        }
        if let failed {
            var object = JSONObject()
            object.text("at", failed.at.description)
            object.text("error", failed.error)
            out.object("failed", object)
        }
        if let place {
            var object = JSONObject()
            object.integer("position", place.position)
            object.text("since", place.since.description)
            out.object("place", object)
        }
        return out
    }
}

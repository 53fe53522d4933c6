package import AMText

/// An alert as the server returns it.
public struct APIAlert: Sendable, Hashable {
    /// Whether notifications are sent for an alert, and what prevents them.
    public struct Status: Sendable, Hashable {
        /// `unprocessed`, `active` or `suppressed`.
        public var state: String
        /// The IDs of the silences that match the alert.
        public var silencedBy: [String]
        /// The fingerprints of the alerts that inhibit it.
        public var inhibitedBy: [String]
        /// The names of the time intervals that mute it.
        public var mutedBy: [String]
    }

    /// The labels, which identify the alert.
    public var labels: APILabels
    /// The annotations, which describe it.
    public var annotations: APILabels
    /// When the alert started.
    public var startsAt: APITime
    /// When the alert ended, or will end unless it is updated.
    public var endsAt: APITime
    /// When the server last received an update.
    public var updatedAt: APITime
    /// A hash of the labels. It has sixteen hexadecimal digits.
    public var fingerprint: String
    /// The names of the receivers that the alert is routed to.
    public var receivers: [String]
    public var status: Status
    /// A link to the source of the alert; may be empty.
    public var generatorURL: String
}

/// Selects alerts.
public struct AlertQuery: Sendable, Hashable {
    /// Whether to include alerts that are neither silenced nor inhibited.
    public var showsActive = true
    /// Whether to include silenced alerts.
    public var showsSilenced = true
    /// Whether to include inhibited alerts.
    public var showsInhibited = true
    /// Whether to include alerts that are not routed yet. Groups never contain them.
    public var showsUnprocessed = true
    /// A regular expression that must match the whole name of a receiver. If empty, all receivers match.
    public var receiver = ""
    /// Matchers that must all match, such as `severity="critical"`, or several in braces.
    public var filters: [String] = []

    /// Selects all alerts.
    public init() {}

    /// Selects the alerts that all of these matchers match.
    public init(matching matchers: [APIMatcher]) { filters = matchers.map(\.filter) }
}

/// An alert to be posted.
public struct PostableAlert: Sendable, Hashable {
    /// The labels, which identify the alert.
    public var labels: APILabels
    /// The annotations, which describe it.
    public var annotations: APILabels
    /// When the alert started. If nil, the server uses `endsAt`, even if that is in the future, or else now.
    public var startsAt: APITime?
    /// When the alert ends. If nil, the server sets the time.
    public var endsAt: APITime?
    /// A link to the source of the alert; may be empty.
    public var generatorURL: String

    /// Without times, the alert starts now and ends after the server's resolve timeout.
    public init(
        labels: APILabels, annotations: APILabels = [:], startsAt: APITime? = nil, endsAt: APITime? = nil,
        generatorURL: String = ""
    ) {
        self.labels = labels
        self.annotations = annotations
        self.startsAt = startsAt
        self.endsAt = endsAt
        self.generatorURL = generatorURL
    }

    /// An alert that starts now, and ends after `duration` unless it is posted again. Posting it again before
    /// then keeps its first start. A duration of zero resolves it.
    public init(
        labels: APILabels, annotations: APILabels = [:], lasting duration: Duration, generatorURL: String = ""
    ) {
        let now: APITime = .now
        self.init(
            labels: labels, annotations: annotations, startsAt: now, endsAt: now + duration,
            generatorURL: generatorURL)
    }
}

/// Alerts that are sent in one notification.
public struct APIAlertGroup: Sendable, Hashable {
    /// The labels that the route groups by.
    public var labels: APILabels
    /// The name of the receiver.
    public var receiver: String
    public var alerts: [APIAlert]
}

// JSON.
extension APIAlert {
    init(_ members: ResponseMembers) throws(ClientError) {
        let status = try members.object("status")
        self.init(
            labels: try members.labels("labels"), annotations: try members.labels("annotations"),
            startsAt: try members.time("startsAt"), endsAt: try members.time("endsAt"),
            updatedAt: try members.time("updatedAt"), fingerprint: try members.text("fingerprint"),
            receivers: try members.objects("receivers").map { (receiver) throws(ClientError) in
                try receiver.text("name")
            },
            status: Status(
                state: try status.text("state"), silencedBy: try status.texts("silencedBy"),
                inhibitedBy: try status.texts("inhibitedBy"), mutedBy: try status.texts("mutedBy")),
            generatorURL: try members.text("generatorURL"))
    }

    /// The alert in the server's JSON format.
    package var json: JSONObject {
        var out = JSONObject()
        out.map("annotations", annotations.members)
        out.text("endsAt", endsAt.description)
        out.text("fingerprint", fingerprint)
        out.objects(
            "receivers",
            receivers.map { name in
                var receiver = JSONObject()
                receiver.text("name", name)
                return receiver
            })
        out.text("startsAt", startsAt.description)
        var state = JSONObject()
        state.texts("inhibitedBy", status.inhibitedBy)
        state.texts("mutedBy", status.mutedBy)
        state.texts("silencedBy", status.silencedBy)
        state.text("state", status.state)
        out.object("status", state)
        out.text("updatedAt", updatedAt.description)
        out.textIfAny("generatorURL", generatorURL)
        out.map("labels", labels.members)
        return out
    }
}

extension PostableAlert {
    var json: JSONObject {
        var out = JSONObject()
        if !annotations.isEmpty { out.map("annotations", annotations.members) }
        if let endsAt { out.text("endsAt", endsAt.description) }
        if let startsAt { out.text("startsAt", startsAt.description) }
        out.textIfAny("generatorURL", generatorURL)
        out.map("labels", labels.members)
        return out
    }
}

extension AlertQuery {
    func parameters(isOfGroups: Bool) -> [(String, String)] {
        var all = [("active", Self.word(showsActive))]
        all += FilterList.parameters(filters)
        all.append(("inhibited", Self.word(showsInhibited)))
        if !receiver.isEmpty { all.append(("receiver", receiver)) }
        all.append(("silenced", Self.word(showsSilenced)))
        if !isOfGroups { all.append(("unprocessed", Self.word(showsUnprocessed))) }
        return all
    }

    private static func word(_ isTrue: Bool) -> String { isTrue ? "true" : "false" }
}

package import AMText

/// Selects records of the history. Only AMServer keeps one.
public struct APIHistoryQuery: Sendable, Hashable {
    /// The earliest time; nil: no limit.
    public var start: APITime?
    /// The first time that is left out; nil: no limit.
    public var end: APITime?
    /// Some of `notification`, `alert`, `silence`, `config`, `member`, `mute` and `turn`; empty: all.
    public var kinds: [String] = []
    /// Matchers such as `alertname="DiskFull"`.
    public var filters: [String]
    /// The fingerprint of one alert; empty: any.
    public var fingerprint = ""
    /// A regular expression for the receiver of notifications; empty: any.
    public var receiver = ""
    /// The key of the group of notifications; empty: any.
    public var groupKey = ""
    /// `delivered`, `failed`, or `partial` for those delivered ones that missed somebody; empty: any.
    public var outcome = ""
    /// `firing` or `resolved`, for the records of alerts; empty: any.
    public var status = ""
    /// The most records of a page, up to 10,000.
    public var limit = 100
    /// The most alerts that a notification lists, up to 100.
    public var maxAlerts = 100
    /// The cursor of the previous page; nil: the first page.
    public var cursor: String?

    public init(filters: [String] = []) { self.filters = filters }

    fileprivate var parameters: [(String, String)] {
        let all: [(String, String)] = [
            ("start", start?.description ?? ""), ("end", end?.description ?? ""),
            ("kind", kinds.joined(separator: ",")), ("fingerprint", fingerprint), ("receiver", receiver),
            ("groupKey", groupKey), ("outcome", outcome), ("status", status), ("limit", String(limit)),
            ("maxAlerts", String(maxAlerts)), ("cursor", cursor ?? ""),
        ]
        return all.filter { !$0.1.isEmpty } + FilterList.parameters(filters)
    }
}

/// A part of the history.
public struct APIHistoryPage: Sendable {
    /// The newest first. There may be none although more pages follow.
    public var records: [APIHistoryRecord]
    /// For the query of the next page; nil: this is the last one.
    public var cursor: String?
    /// Which records the page may lack because the history is damaged; nil: it lacks none.
    public var warning: String?
}

/// Something that happened at the server or in its cluster.
public struct APIHistoryRecord: Sendable {
    /// An alert as the history keeps it.
    public struct Alert: Sendable, Hashable {
        public var fingerprint: String
        public var labels: APILabels
        /// `firing` or `resolved`.
        public var status: String
    }

    /// One attempt to notify.
    public struct Notification: Sendable, Hashable {
        public var receiver: String
        /// Type and number, such as `webhook[0]`.
        public var integration: String
        /// `call` or `text message`, if the integration is one of these; otherwise empty.
        public var medium: String
        public var groupKey: String
        public var groupLabels: APILabels
        /// `delivered` or `failed`.
        public var outcome: String
        /// The cause of a failure.
        public var error: String
        /// Whom it did not reach, and why; empty: nobody is known to have been missed.
        public var unreached: String
        /// Why it was sent; it may be empty for a peer's.
        public var reason: String
        /// Counted from 1; 0 for a peer's.
        public var attempt: Int
        /// How long it took; 0 for a peer's.
        public var seconds: Double
        /// How many firing alerts it contained, listed or not.
        public var firing: Int
        /// How many resolved alerts it contained, listed or not.
        public var resolved: Int
        public var alerts: [Alert]
    }

    /// What happened.
    public enum Content: Sendable, Hashable {
        case notification(Notification)
        /// An alert began, or it ended and has an end.
        case alert(Alert, startsAt: APITime, endsAt: APITime?)
        /// A silence was `created`, `updated` or `expired`.
        case silence(action: String, PostableSilence)
        /// The configuration was `loaded` at a start or `reloaded`, or a reload `failed`.
        case config(action: String)
        /// A member `joined` or `left`.
        case member(action: String, name: String, address: String)
        /// A kind that came after version 0.2.0. See `mute` and `turn`.
        case other(kind: String)
    }

    public let time: APITime
    /// The server's name in its cluster; empty if it ran alone or the record is of a peer.
    public let node: String
    /// Whether another member sent the notification or changed the silence.
    public let isByPeer: Bool
    /// The user or `token:NAME` whose request changed the silence or reloaded; empty: none is known.
    public let changedBy: String
    /// Whether the silence ended, changed or came back by its own rules.
    public let isByServer: Bool
    public let content: Content
    /// The content of a record of the kind `mute`.
    public let mute: Mute?
    /// The content of a record of the kind `turn`.
    public let turn: Turn?
    /// The record as the server sent it.
    package let json: JSONValue
}

extension AlertmanagerClient {
    /// One page of the history. Other Alertmanagers refuse the request with status 404.
    public func history(_ query: APIHistoryQuery = APIHistoryQuery()) async throws(ClientError)
        -> APIHistoryPage
    {
        let operation = Operation(
            method: "GET", path: "/api/amserver/v1/history", name: "history", documented: [400], isOwn: true)
        let response = try await sendJSON(operation, parameters: query.parameters)
        guard let records = response["records"]?.array else {
            throw ClientError(.notUnderstood, "the answer has no list of records")
        }
        return APIHistoryPage(
            records: try records.map(APIHistoryRecord.init), cursor: response["cursor"]?.string,
            warning: response["warning"]?.string)
    }
}

// JSON.
extension APIHistoryRecord {
    package init(_ value: JSONValue) throws(ClientError) {
        let members = try ResponseMembers(value, place: "records")
        json = value
        time = try members.time("time")
        node = try members.text("node")
        isByPeer = try members.bool("byPeer", absent: false)
        changedBy = try members.text("changedBy")
        isByServer = try members.bool("byServer", absent: false)
        let (action, kind) = (try members.text("action"), try members.text("kind"))
        mute = kind == "mute" ? try Mute(members) : nil
        turn = kind == "turn" ? try Turn(members) : nil
        switch kind {
        case "notification":
            content = .notification(
                Notification(
                    receiver: try members.text("receiver"), integration: try members.text("integration"),
                    medium: try members.text("medium"), groupKey: try members.text("groupKey"),
                    groupLabels: try members.labels("groupLabels"),
                    outcome: try members.text("outcome"), error: try members.text("error"),
                    unreached: try members.text("unreached"),
                    reason: try members.text("reason"), attempt: try members.count("attempt"),
                    seconds: value["seconds"]?.double ?? 0, firing: try members.count("firing"),
                    resolved: try members.count("resolved"),
                    alerts: try members.objects("alerts").map(Self.alert)))
        case "alert":
            content = .alert(
                try Self.alert(members), startsAt: try members.time("startsAt"),
                endsAt: members.has("endsAt") ? try members.time("endsAt") : nil)
        case "silence": content = .silence(action: action, try PostableSilence(members))
        case "config": content = .config(action: action)
        case "member":
            content = .member(
                action: action, name: try members.text("name"), address: try members.text("address"))
        default: content = .other(kind: kind)
        }
    }

    private static func alert(_ members: ResponseMembers) throws(ClientError) -> Alert {
        Alert(
            fingerprint: try members.text("fingerprint"), labels: try members.labels("labels"),
            status: try members.text("status"))
    }
}

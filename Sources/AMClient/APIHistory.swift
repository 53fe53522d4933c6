package import AMText

/// Selects records of the history. Only AMServer keeps one.
public struct APIHistoryQuery: Sendable, Hashable {
    /// The start of the time range, inclusive. Nil means no limit.
    public var start: APITime?
    /// The end of the time range, exclusive. Nil means no limit.
    public var end: APITime?
    /// Some of `notification`, `alert`, `silence`, `config`, `member`, `mute` and `turn`. Empty means all.
    public var kinds: [String] = []
    /// Matchers such as `alertname="DiskFull"`.
    public var filters: [String]
    /// The fingerprint of one alert. Empty means any.
    public var fingerprint = ""
    /// A regular expression for the receiver of notifications. Empty means any.
    public var receiver = ""
    /// Selects the notifications of the group with this key. Empty means any group.
    public var groupKey = ""
    /// `delivered`, `failed`, or `partial` for delivered notifications that missed a recipient. Empty means
    /// any.
    public var outcome = ""
    /// `firing` or `resolved`, for the records of alerts. Empty means any.
    public var status = ""
    /// The maximum number of records in a page, up to 10,000.
    public var limit = 100
    /// The maximum number of alerts that are listed for a notification, up to 100.
    public var maxAlerts = 100
    /// The cursor of the previous page, or nil for the first page.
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
    /// The records, newest first. A page may be empty even though more pages follow.
    public var records: [APIHistoryRecord]
    /// The cursor for requesting the next page, or nil if this is the last page.
    public var cursor: String?
    /// Describes the records that may be missing because the history is damaged. Nil if none are missing.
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
        /// The recipients that were not reached, and why. Empty if no such failure is known.
        public var unreached: String
        /// Why it was sent. May be empty if a peer sent it.
        public var reason: String
        /// The number of the attempt, from 1. It is 0 if a peer sent the notification.
        public var attempt: Int
        /// How long the attempt took. It is 0 if a peer sent the notification.
        public var seconds: Double
        /// How many firing alerts it contained, including those that `alerts` omits.
        public var firing: Int
        /// How many resolved alerts it contained, including those that `alerts` omits.
        public var resolved: Int
        public var alerts: [Alert]
    }

    /// What happened.
    public enum Content: Sendable, Hashable {
        case notification(Notification)
        /// An alert started firing or was resolved. `endsAt` is set for a resolved alert.
        case alert(Alert, startsAt: APITime, endsAt: APITime?)
        /// A silence was `created`, `updated` or `expired`.
        case silence(action: String, PostableSilence)
        /// The configuration was `loaded` at startup or `reloaded`, or a reload `failed`.
        case config(action: String)
        /// A node `joined` or `left` the cluster.
        case member(action: String, name: String, address: String)
        /// Any other kind of record. For the kinds `mute` and `turn`, the content is in the record's property
        /// of the same name.
        case other(kind: String)
    }

    public let time: APITime
    /// The server's name in its cluster. Empty if it ran alone or the record came from a peer.
    public let node: String
    /// Whether another node sent the notification or changed the silence.
    public let isByPeer: Bool
    /// The user or `token:NAME` who changed the silence or requested the reload. Empty if unknown.
    public let changedBy: String
    /// Whether the server changed the silence automatically, for example to renew a recurring silence.
    public let isByServer: Bool
    public let content: Content
    /// The content of a record of the kind `mute`.
    public let mute: Mute?
    /// The content of a record of the kind `turn`, which is a handover between on-call shifts.
    public let turn: Turn?
    /// The record as the server sent it.
    package let json: JSONValue
}

extension AlertmanagerClient {
    /// One page of the history. Other Alertmanagers reject the request with status 404.
    public func history(_ query: APIHistoryQuery = APIHistoryQuery()) async throws(ClientError)
        -> APIHistoryPage
    {
        let operation = Operation(
            method: "GET", path: "/api/amserver/v1/history", name: "history", documented: [400], isOwn: true)
        let response = try await sendJSON(operation, parameters: query.parameters)
        guard let records = response["records"]?.array else {
            throw ClientError(.notUnderstood, "the response has no list of records")
        }
        return APIHistoryPage(
            records: try records.map(APIHistoryRecord.init), cursor: response["cursor"]?.string,
            warning: response["warning"]?.string)
    }
}

// JSON.
extension APIHistoryRecord {
    package init(_ value: JSONValue) throws(ClientError) {
        let members = try ResponseMembers(value, path: "records")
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

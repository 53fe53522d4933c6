package import AMText

/// A matcher of a silence or a query.
public struct APIMatcher: Sendable, Hashable {
    /// The name of the label.
    public var name: String
    /// The value or regular expression to compare with.
    public var value: String
    /// Whether `value` is a regular expression that must match the whole label value.
    public var isRegex: Bool
    /// False for the negated operators `!=` and `!~`.
    public var isEqual: Bool

    /// By default the matcher compares for equality.
    public init(name: String, value: String, isRegex: Bool = false, isEqual: Bool = true) {
        self.name = name
        self.value = value
        self.isRegex = isRegex
        self.isEqual = isEqual
    }
}

/// A silence as the server returns it.
public struct APISilence: Sendable, Hashable {
    /// A UUID.
    public var id: String
    /// `pending`, `active` or `expired`.
    public var state: String
    public var updatedAt: APITime
    /// The matchers, times, author, comment and annotations.
    public var content: PostableSilence
    /// In a list: why the server ignores this override. Otherwise empty.
    public var ignoredReason = ""
}

/// Selects silences.
public struct SilenceQuery: Sendable, Hashable {
    /// Matchers that the silence itself must have, such as `alertname="DiskFull"`, or several in braces.
    public var filters: [String]
    /// Whether to include active silences.
    public var showsActive = true
    /// Whether to include silences that start later.
    public var showsPending = true
    /// Whether to include expired silences.
    public var showsExpired = true

    /// Selects silences in every state.
    public init(filters: [String] = []) { self.filters = filters }

    /// Selects the silences that have all of these matchers, in every state.
    public init(matching matchers: [APIMatcher]) { filters = matchers.map(\.filter) }

    var parameters: [(String, String)] {
        var all: [(String, String)] = []
        if !showsActive { all.append(("active", "false")) }
        if !showsExpired { all.append(("expired", "false")) }
        all += FilterList.parameters(filters)
        if !showsPending { all.append(("pending", "false")) }
        return all
    }
}

/// A silence to create, or to change if it has an ID.
public struct PostableSilence: Sendable, Hashable {
    /// The ID of the silence to change, or empty to create a new one.
    public var id: String
    /// All of them must match an alert to silence it.
    public var matchers: [APIMatcher]
    public var startsAt: APITime
    public var endsAt: APITime
    /// The author.
    public var createdBy: String
    /// The reason.
    public var comment: String
    /// Additional named values.
    public var annotations: APILabels

    public init(
        id: String = "", matchers: [APIMatcher], startsAt: APITime, endsAt: APITime, createdBy: String,
        comment: String, annotations: APILabels = [:]
    ) {
        self.id = id
        self.matchers = matchers
        self.startsAt = startsAt
        self.endsAt = endsAt
        self.createdBy = createdBy
        self.comment = comment
        self.annotations = annotations
    }

    /// A new silence that starts now.
    public init(
        matchers: [APIMatcher], lasting duration: Duration, createdBy: String, comment: String,
        annotations: APILabels = [:]
    ) {
        let now: APITime = .now
        self.init(
            matchers: matchers, startsAt: now, endsAt: now + duration, createdBy: createdBy, comment: comment,
            annotations: annotations)
    }
}

// JSON.
extension APISilence {
    init(_ members: ResponseMembers) throws(ClientError) {
        let content = try PostableSilence(members)
        self.init(
            id: content.id, state: try members.object("status").text("state"),
            updatedAt: try members.time("updatedAt"), content: content,
            ignoredReason: try members.text("ignored"))
    }

    /// The silence in the server's JSON format.
    package var json: JSONObject {
        var out = JSONObject()
        out.text("id", id)
        var status = JSONObject()
        status.text("state", state)
        out.object("status", status)
        out.text("updatedAt", updatedAt.description)
        content.add(to: &out)
        out.textIfAny("ignored", ignoredReason)
        return out
    }
}

extension APIMatcher {
    /// Members that are absent have their zero value, except that `isEqual` is true.
    init(_ members: ResponseMembers) throws(ClientError) {
        self.init(
            name: try members.text("name"), value: try members.text("value"),
            isRegex: try members.bool("isRegex", absent: false),
            isEqual: try members.bool("isEqual", absent: true))
    }
}

extension PostableSilence {
    /// Members that are absent have their zero value.
    init(_ members: ResponseMembers) throws(ClientError) {
        self.init(
            id: try members.text("id"),
            matchers: try members.objects("matchers").map(APIMatcher.init),
            startsAt: try members.time("startsAt"), endsAt: try members.time("endsAt"),
            createdBy: try members.text("createdBy"), comment: try members.text("comment"),
            annotations: try members.labels("annotations"))
    }

    /// Reads an element of a JSON list of silences.
    package init(_ value: JSONValue) throws(ClientError) {
        try self.init(ResponseMembers(value, path: ""))
    }

    var json: JSONObject {
        var out = JSONObject()
        out.textIfAny("id", id)
        // If the field were omitted, AMServer would keep annotations that the caller has removed.
        if annotations.isEmpty { out.map("annotations", annotations.members) }
        add(to: &out)
        return out
    }

    fileprivate func add(to out: inout JSONObject) {
        if !annotations.isEmpty { out.map("annotations", annotations.members) }
        out.text("comment", comment)
        out.text("createdBy", createdBy)
        out.text("endsAt", endsAt.description)
        out.objects(
            "matchers",
            matchers.map { matcher in
                var test = JSONObject()
                test.bool("isEqual", matcher.isEqual)
                test.bool("isRegex", matcher.isRegex)
                test.text("name", matcher.name)
                test.text("value", matcher.value)
                return test
            })
        out.text("startsAt", startsAt.description)
    }
}

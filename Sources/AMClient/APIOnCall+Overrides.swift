import AMText

extension APIOnCall {
    /// A time in which a person is on call during their own absence.
    public struct Conflict: Sendable, Hashable {
        public var shift: APISwap.Shift
        /// The ID of the override that says that the person is away.
        public var absenceID: String

        init(_ members: ResponseMembers) throws(ClientError) {
            shift = try APISwap.Shift(members)
            absenceID = try members.text("absenceID")
        }

        var json: JSONObject {
            var out = shift.json
            out.text("absenceID", absenceID)
            return out
        }
    }

    /// A silence that assigns a shift to someone other than the configured participant.
    public struct Override: Sendable, Hashable {
        /// The ID of the silence. Expiring the silence ends the override.
        public var id: String
        /// The participant who has the shift according to the configuration.
        public var replaces: String
        /// The author of the override.
        public var createdBy: String
        /// The reason for the override.
        public var comment: String

        init(_ members: ResponseMembers) throws(ClientError) {
            id = try members.text("id")
            replaces = try members.text("replaces")
            createdBy = try members.text("createdBy")
            comment = try members.text("comment")
        }

        var json: JSONObject {
            var out = JSONObject()
            out.text("id", id)
            out.text("replaces", replaces)
            out.text("createdBy", createdBy)
            out.text("comment", comment)
            return out
        }
    }
}

extension PostableSilence {
    /// Creates an override, which gives shifts to `standIn`. `receiver` selects the shifts of one schedule,
    /// and `member` the shifts of one participant. If both are given, a shift must match both.
    ///
    /// Other Alertmanagers store an override as a silence that mutes nothing.
    public static func override(
        by standIn: String, of receiver: String? = nil, for member: String? = nil, startsAt: APITime,
        endsAt: APITime, createdBy: String, comment: String = ""
    ) -> PostableSilence {
        let matchers = [("amserver_on_call", receiver), ("amserver_member", member)].compactMap {
            name, value in
            value.map { APIMatcher(name: name, value: $0, isRegex: false, isEqual: true) }
        }
        return PostableSilence(
            matchers: matchers, startsAt: startsAt, endsAt: endsAt, createdBy: createdBy, comment: comment,
            annotations: APILabels([("amserver_override", standIn)]))
    }
}

extension AlertmanagerClient {
    /// The signed URL of a calendar with the shifts of the next 90 days, for services that send no password.
    /// The server responds with 404 if it does not know a name, or has no `--web.ack-key-file`.
    public func calendarURL(receiver: String? = nil, member: String? = nil) async throws(ClientError)
        -> String
    {
        let parameters = [("receiver", receiver), ("member", member)].compactMap { name, value in
            value.map { (name, $0) }
        }
        return try ResponseMembers(try await sendJSON(.calendarURL, parameters: parameters), path: "").text(
            "url")
    }
}

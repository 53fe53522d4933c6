extension APIHistoryRecord {
    /// A firing alert was muted or unmuted for one receiver.
    public struct Mute: Sendable, Hashable {
        public var fingerprint: String
        public var labels: APILabels
        /// The receiver of the alert's route.
        public var receiver: String
        /// Whether the alert was muted, as opposed to unmuted. If true, one of the causes below is set.
        public var isMuted: Bool
        /// The silence that mutes it.
        public var silence: MutingSilence?
        /// The alert that inhibits it.
        public var inhibitedBy: InhibitingAlert?
        /// The time intervals that mute its route.
        public var timeIntervals: [String]

        init(_ members: ResponseMembers) throws(ClientError) {
            fingerprint = try members.text("fingerprint")
            labels = try members.labels("labels")
            receiver = try members.text("receiver")
            isMuted = try members.text("action") == "muted"
            timeIntervals = try members.texts("timeIntervals")
            if members.has("silence") {
                let cause = try members.object("silence")
                silence = MutingSilence(
                    id: try cause.text("id"), createdBy: try cause.text("createdBy"),
                    comment: try cause.text("comment"))
            }
            if members.has("inhibitedBy") {
                let cause = try members.object("inhibitedBy")
                inhibitedBy = InhibitingAlert(
                    fingerprint: try cause.text("fingerprint"), labels: try cause.labels("labels"),
                    rule: try cause.text("rule"))
            }
        }
    }

    /// What the history keeps of a silence that has muted an alert.
    public struct MutingSilence: Sendable, Hashable {
        public var id: String
        public var createdBy: String
        public var comment: String
    }

    /// What the history keeps of an alert that has inhibited another.
    public struct InhibitingAlert: Sendable, Hashable {
        public var fingerprint: String
        public var labels: APILabels
        /// The name of the inhibition rule, or empty if it has none.
        public var rule: String
    }

    /// A handover: another participant has gone on call for a schedule.
    public struct Turn: Sendable, Hashable {
        public var receiver: String
        public var member: String
        /// The override that assigns the shift, or nil if the configuration assigns it.
        public var override: APIOnCall.Override?

        init(_ members: ResponseMembers) throws(ClientError) {
            receiver = try members.text("receiver")
            member = try members.text("member")
            if members.has("override") {
                self.override = try APIOnCall.Override(try members.object("override"))
            }
        }
    }
}

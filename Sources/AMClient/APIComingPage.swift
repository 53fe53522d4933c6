package import AMText

/// The next page that one integration will send about a group, if the alerts keep firing and nobody acts.
public struct APIComingPage: Sendable, Hashable {
    /// The receiver that the route or the escalation step names. It may be a schedule.
    public var receiver: String
    /// The participant who is on call at that time, or empty if the receiver is not a schedule.
    public var member: String
    /// Such as `webhook[0]`.
    public var integration: String
    /// `call` or `text message`, or empty for other integrations.
    public var medium: String
    /// When the page is due. The integration's minimum interval (`pause`), or the wait for other nodes of the
    /// cluster, can delay it.
    public var at: APITime
    /// Why it is sent, such as `repeat interval elapsed`.
    public var reason: String
    /// `unacknowledged` or `failed` for an escalation, and otherwise empty.
    public var condition: String
    /// Whether the integration is delayed by the `after` setting.
    public var isDelayed: Bool
    /// Whether the integration's last attempt has failed.
    public var isRetry: Bool
    /// Whether it waits in the queue of the integration.
    public var isQueued: Bool
    /// Whether the page is only about other alerts of the group, and not about the alert that was requested.
    public var isForOtherAlerts: Bool

    init(_ members: ResponseMembers) throws(ClientError) {
        (receiver, member) = (try members.text("receiver"), try members.text("member"))
        (integration, medium) = (try members.text("integration"), try members.text("medium"))
        at = try members.time("at")
        (reason, condition) = (try members.text("reason"), try members.text("if"))
        isDelayed = try members.bool("delayed", absent: false)
        isRetry = try members.bool("retry", absent: false)
        isQueued = try members.bool("queued", absent: false)
        isForOtherAlerts = try members.bool("forOtherAlerts", absent: false)
    }

    package var json: JSONObject {
        var out = JSONObject()
        out.text("receiver", receiver)
        out.textIfAny("member", member)
        out.text("integration", integration)
        out.textIfAny("medium", medium)
        out.text("at", at.description)
        out.text("reason", reason)
        out.textIfAny("if", condition)
        out.boolIfTrue("delayed", isDelayed)
        out.boolIfTrue("retry", isRetry)
        out.boolIfTrue("queued", isQueued)
        out.boolIfTrue("forOtherAlerts", isForOtherAlerts)
        return out
    }
}

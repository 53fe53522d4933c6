internal import AMModel

extension Notification {
    /// The owner of its requests and SMTP sessions, which is usually its integration. Connections are divided
    /// among owners, and the requests of one owner start in order.
    ///
    /// A notification that has skipped the backlog would wait behind the same storm again, so all of those
    /// share a second owner. With an owner for each route, a storm over many routes would take the connections
    /// that are reserved for idle integrations.
    var connectionOwner: String { (hasSkippedBacklog ? "quiet routes of " : "") + IntegrationID(self).name }
}

extension IntegrationRef {
    /// The `medium` of a phone call.
    package static let callMedium: String = "call"

    /// Whether it gets the notice of a changed shift. A call would wake its person, and delay the next page.
    package var notifiesChanges: Bool { notifyHandover && medium != Self.callMedium }
}

extension Receiver {
    /// The integrations that get the notice of a handover.
    package var handoverIntegrations: [IntegrationRef] { integrations.filter(\.notifyHandover) }
}

extension [Receiver] {
    /// The receivers that handover notices are addressed to, whether a route names them or not.
    package func reachedByHandovers(of schedules: [Schedule]) -> [Receiver] {
        let announced = Set(schedules.flatMap(\.announce).map(ByteKey.init))
        let participants = Set(schedules.flatMap(\.participants).map(ByteKey.init))
        return filter {
            announced.contains(ByteKey($0.name))
                || participants.contains(ByteKey($0.name)) && !$0.handoverIntegrations.isEmpty
        }
    }
}

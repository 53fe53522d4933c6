extension Receiver {
    /// The integrations that get the notice of a handover.
    package var handoverIntegrations: [IntegrationRef] { integrations.filter(\.notifyHandover) }
}

extension [Receiver] {
    /// Those that the notice of a handover is meant for, whether a route names them or not.
    package func reachedByHandovers(of rotations: [Rotation]) -> [Receiver] {
        let announced = Set(rotations.flatMap(\.announce).map(ByteKey.init))
        let members = Set(rotations.flatMap(\.members).map(ByteKey.init))
        return filter {
            announced.contains(ByteKey($0.name))
                || members.contains(ByteKey($0.name)) && !$0.handoverIntegrations.isEmpty
        }
    }
}

internal import AMText

/// Whom a flush notifies. `Decision` says what each of them gets.
enum FlushPlan: Sendable {
    /// As in Alertmanager: the route's receiver, if any alert is not muted.
    case ordinary
    /// The flush of a group that has on-call settings or an acknowledgement. Each receiver is listed once.
    /// `marks` has the on-call state of each alert of the snapshot.
    case onCall(recipients: [Recipient], marks: [AlertMarks])

    struct Recipient: Sendable {
        var receiver: Receiver
        var role: Delivery.Role
        /// For a step: what has chosen the receiver, if the step does not page it by name.
        var schedule: Schedule?
        /// An integration with the setting `after` is notified only after a delay. These are the ones whose
        /// delay is over, of all receivers, earliest first.
        var due: [DelayedIntegration] = []
        var sparing = Sparing()

        /// Returns why an integration takes part. If its `after` delay is not over yet, its role is `former`.
        /// It then gets only the resolution of alerts that it was paged for earlier.
        func role(of integration: IntegrationRef) -> Delivery.Role {
            guard integration.after > .zero else { return role }
            return due.first { $0.id == IntegrationID(integration, of: receiver) }?.role ?? .former
        }
    }

    /// The on-call state of each alert of the snapshot, or nil if the group has neither on-call settings nor
    /// an acknowledgement.
    var marks: [AlertMarks]? { if case .onCall(_, let marks) = self { marks } else { nil } }

    /// Why a receiver is notified. An integration that its `after` setting delays can have another role than
    /// its receiver.
    func role(of receiver: Receiver) -> Delivery.Role? {
        guard case .onCall(let recipients, _) = self else { return .own }
        return recipients.first { $0.receiver.name.sameBytes(as: receiver.name) }?.role
    }

    func sparing(of receiver: Receiver) -> Sparing {
        guard case .onCall(let recipients, _) = self else { return Sparing() }
        return recipients.first { $0.receiver.name.sameBytes(as: receiver.name) }?.sparing ?? Sparing()
    }

    func stepSchedule(of receiver: Receiver) -> Schedule? {
        guard case .onCall(let recipients, _) = self else { return nil }
        return recipients.first { $0.receiver.name.sameBytes(as: receiver.name) }?.schedule
    }

    /// Who has acknowledged the alert at an index of the snapshot, or nil if nobody has.
    func acknowledgedBy(_ position: Int) -> String? {
        switch self {
        case .ordinary: nil
        case .onCall(_, let marks): marks[position].muting.acknowledgedBy
        }
    }
}

extension Flush {
    /// Adds the deliveries of the flush's plan, and returns the indices of those whose stages must run now.
    mutating func addressRecipients(_ tables: Tables, at now: Now) -> [Int] {
        switch plan {
        case .ordinary:
            // A resolution is not withheld for good because its alert has been silenced since.
            remaining.isEmpty
                && !tables.logEntries(of: groupKey, tables.route(of: group)).contains(where: \.withholds)
                ? [] : address(.init(receiver: tables.route(of: group).receiver, role: .own), at: now)
        case .onCall(let recipients, _): recipients.flatMap { address($0, at: now) }
        }
    }
}

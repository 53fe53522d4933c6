package import AMText

/// Who is on call from `startsAt`. A record applies until `endsAt` or the next record of its receiver,
/// whichever comes first, so periods in which the node did not run have no record.
package struct ShiftRecord: Sendable, Equatable {
    /// The stored details of the override that applies.
    package struct Cover: Sendable, Equatable {
        package var id: String
        /// The participant who would be on call according to the configuration.
        package var replaces: String
        package var createdBy: String
        package var comment: String

        package init(id: String, replaces: String, createdBy: String, comment: String) {
            self.id = id
            self.replaces = replaces
            self.createdBy = createdBy
            self.comment = comment
        }

        package init(_ cover: Schedule.Cover) {
            let details = cover.override
            self.init(
                id: details.id, replaces: cover.replaces, createdBy: details.createdBy,
                comment: details.comment)
        }
    }

    /// How often an ongoing shift is recorded again.
    package static let renewal = GoDuration.hours(1)
    /// The maximum time for which one record is valid.
    package static let maxValidity = GoDuration.minutes(75)
    /// The history keeps shifts at least this long, so that on-call pay and taxes can be computed for a whole
    /// year.
    package static let retention = GoDuration.hours(400 * 24)

    /// The on-call receiver.
    package var receiver: String
    package var participant: String
    package var cover: Cover?
    package var startsAt: Timestamp
    package var endsAt: Timestamp
    /// Whether the previous record of this node had a different participant.
    package var isHandover = false

    package init(
        receiver: String, participant: String, cover: Cover? = nil, startsAt: Timestamp, endsAt: Timestamp
    ) {
        self.receiver = receiver
        self.participant = participant
        self.cover = cover
        self.startsAt = startsAt
        self.endsAt = endsAt
    }

    /// Whether both records have the same participant, and either no override or the same override in place
    /// of the same configured participant. Their times are not compared.
    package func isSameShift(as other: ShiftRecord) -> Bool {
        participant.sameBytes(as: other.participant) && cover?.id == other.cover?.id
            && cover?.replaces == other.cover?.replaces
    }
}

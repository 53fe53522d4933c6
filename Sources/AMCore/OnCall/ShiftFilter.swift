package import AMText

/// Selects the shifts that a list or a calendar shows.
package struct ShiftFilter: Sendable, Equatable {
    /// The on-call receiver to filter by, or empty for all.
    package var receiver: String
    /// The participant to filter by, or empty for all.
    package var participant: String

    package init(receiver: String, participant: String) {
        self.receiver = receiver
        self.participant = participant
    }

    /// Returns an error message if the configuration lacks one of the names, otherwise nil. A possible
    /// stand-in counts as a participant.
    package func unknownName(in settings: Settings) -> String? {
        if !receiver.isEmpty, settings.schedule(named: receiver) == nil {
            return "\(Quote.quote(receiver)) is not an on-call receiver"
        }
        let isKnown =
            participant.isEmpty || settings.schedules.contains { $0.hasParticipant(participant) }
            || settings.possibleStandIns.contains(ByteKey(participant))
        return isKnown ? nil : "\(Quote.quote(participant)) is not a receiver that can be on call"
    }

    /// Whether the filter includes the on-call receiver with this name.
    package func includes(_ name: String) -> Bool { receiver.isEmpty || receiver.sameBytes(as: name) }

    /// Whether the filter includes a participant. `name` is nil if the participant is unknown.
    package func includes(participant name: String?) -> Bool {
        participant.isEmpty || name?.sameBytes(as: participant) == true
    }

    /// The periods of an on-call receiver that overlap a range and pass the filter.
    package func periods(of schedule: Schedule, from start: Timestamp, to end: Timestamp) -> [Schedule.Period]
    {
        schedule.periods(from: start, to: end).filter { includes(participant: $0.participant) }
    }
}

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

/// The token in the URL of a calendar: a signature, followed by the filter's receiver and participant. It is
/// valid for as long as the key that signed it is configured.
extension AckKeys {
    private static let calendarPrefix = "amserver calendar 1"
    /// Separates the names. This byte never occurs in UTF-8.
    private static let separator: UInt8 = 0xFF

    package func token(for filter: ShiftFilter) -> String {
        token(
            signing: Array(filter.receiver.utf8) + [Self.separator] + filter.participant.utf8,
            prefix: Self.calendarPrefix)
    }

    /// Returns the filter in a calendar token, or nil if none of the keys has signed it.
    package func shiftFilter(from token: String) -> ShiftFilter? {
        guard let content = content(of: token, prefix: Self.calendarPrefix),
            let middle = content.firstIndex(of: Self.separator)
        else { return nil }
        return ShiftFilter(
            receiver: String(decoding: content[..<middle], as: UTF8.self),
            participant: String(decoding: content[(middle + 1)...], as: UTF8.self))
    }
}

package import AMText

/// Which shifts a list or a calendar has.
package struct ShiftFilter: Sendable, Equatable {
    /// Only those of this on-call receiver; empty: of all.
    package var receiver: String
    /// Only those of this participant; empty: of all.
    package var participant: String

    package init(receiver: String, participant: String) {
        self.receiver = receiver
        self.participant = participant
    }

    /// Which of its names the configuration lacks; nil: none. Whoever may stand in counts as a participant.
    package func unknownName(in settings: Settings) -> String? {
        if !receiver.isEmpty, settings.schedule(named: receiver) == nil {
            return "\(Quote.quote(receiver)) is not an on-call receiver"
        }
        let isKnown =
            participant.isEmpty || settings.schedules.contains { $0.hasParticipant(participant) }
            || settings.possibleStandIns.contains(ByteKey(participant))
        return isKnown ? nil : "\(Quote.quote(participant)) is not a receiver that can be on call"
    }

    /// - Parameter name: That of an on-call receiver.
    package func includes(_ name: String) -> Bool { receiver.isEmpty || receiver.sameBytes(as: name) }

    /// - Parameter name: nil: it is not known.
    package func includes(participant name: String?) -> Bool {
        participant.isEmpty || name?.sameBytes(as: participant) == true
    }

    /// The periods of an on-call receiver that touch a range and that it lets through.
    package func periods(of schedule: Schedule, from start: Timestamp, to end: Timestamp) -> [Schedule.Period]
    {
        schedule.periods(from: start, to: end).filter { includes(participant: $0.participant) }
    }
}

/// The token in the URL of a calendar has the signature and then the two names. It lasts as long as its key.
extension AckKeys {
    private static let calendarPrefix = "amserver calendar 1"
    /// Stands between the names; no UTF-8 text has it.
    private static let separator: UInt8 = 0xFF

    package func token(for filter: ShiftFilter) -> String {
        token(
            signing: Array(filter.receiver.utf8) + [Self.separator] + filter.participant.utf8,
            prefix: Self.calendarPrefix)
    }

    /// nil: none of the keys has signed this token for a calendar.
    package func shiftFilter(from token: String) -> ShiftFilter? {
        guard let content = content(of: token, prefix: Self.calendarPrefix),
            let middle = content.firstIndex(of: Self.separator)
        else { return nil }
        return ShiftFilter(
            receiver: String(decoding: content[..<middle], as: UTF8.self),
            participant: String(decoding: content[(middle + 1)...], as: UTF8.self))
    }
}

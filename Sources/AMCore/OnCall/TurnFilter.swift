package import AMText

/// Which turns a list or a calendar has.
package struct TurnFilter: Sendable, Equatable {
    /// Only those of this on-call receiver; empty: of all.
    package var receiver: String
    /// Only those of this member; empty: of all.
    package var member: String

    package init(receiver: String, member: String) {
        self.receiver = receiver
        self.member = member
    }

    /// Which of its names the configuration lacks; nil: none. Whoever may stand in counts as a member.
    package func unknownName(in settings: Settings) -> String? {
        if !receiver.isEmpty, settings.rotation(named: receiver) == nil {
            return "\(Quote.quote(receiver)) is not an on-call receiver"
        }
        let isKnown =
            member.isEmpty || settings.rotations.contains { $0.hasMember(member) }
            || settings.possibleStandIns.contains(ByteKey(member))
        return isKnown ? nil : "\(Quote.quote(member)) is not a receiver that can be on call"
    }

    /// - Parameter name: That of an on-call receiver.
    package func includes(_ name: String) -> Bool { receiver.isEmpty || receiver.sameBytes(as: name) }

    /// - Parameter name: nil: it is not known.
    package func includes(member name: String?) -> Bool {
        member.isEmpty || name?.sameBytes(as: member) == true
    }

    /// The periods of an on-call receiver that touch a range and that it lets through.
    package func periods(of rotation: Rotation, from start: Timestamp, to end: Timestamp) -> [Rotation.Period]
    {
        rotation.periods(from: start, to: end).filter { includes(member: $0.member) }
    }
}

/// The token in the URL of a calendar has the signature and then the two names. It lasts as long as its key.
extension AckKeys {
    private static let calendarPrefix = "amserver calendar 1"
    /// Stands between the names; no UTF-8 text has it.
    private static let separator: UInt8 = 0xFF

    package func token(for filter: TurnFilter) -> String {
        token(
            signing: Array(filter.receiver.utf8) + [Self.separator] + filter.member.utf8,
            prefix: Self.calendarPrefix)
    }

    /// nil: none of the keys has signed this token for a calendar.
    package func turnFilter(from token: String) -> TurnFilter? {
        guard let content = content(of: token, prefix: Self.calendarPrefix),
            let middle = content.firstIndex(of: Self.separator)
        else { return nil }
        return TurnFilter(
            receiver: String(decoding: content[..<middle], as: UTF8.self),
            member: String(decoding: content[(middle + 1)...], as: UTF8.self))
    }
}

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

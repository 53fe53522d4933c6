internal import AMModel

/// Detects a common mistake in a time interval: `weekdays` in one list entry and `times` in another. Entries
/// are combined with OR, although the author probably meant AND. A value describes one entry of such a pair.
struct AlternativeEntries {
    let index: Int
    /// The field that the entry restricts.
    let field: String

    /// Returns the first two entries that restrict different fields and were probably meant as AND. Nil if
    /// there are none. The search stops at an entry that does not restrict exactly one field.
    static func found(in elements: [TimeInterval]) -> (AlternativeEntries, AlternativeEntries)? {
        // `isFree` marks an entry for time off work, such as nights or weekends. Two such entries are not
        // reported, because "nights or weekends" is really meant as OR.
        var single: [(one: AlternativeEntries, isFree: Bool)] = []
        for (index, element) in elements.enumerated() {
            guard let field = onlyField(of: element) else { return nil }
            let one = (AlternativeEntries(index: index, field: field), isFreeTime(element))
            if let other = single.first(where: { $0.one.field != field && !areFree($0, one) }) {
                return (other.one, one.0)
            }
            // Keep only the first entry for each combination of field and `isFree`, which is enough to find a
            // pair.
            if !single.contains(where: { $0.one.field == field && $0.isFree == one.1 }) { single.append(one) }
        }
        return nil
    }

    private static func areFree(_ a: (one: AlternativeEntries, isFree: Bool), _ b: (AlternativeEntries, Bool))
        -> Bool
    {
        let fields: Set<String> = [a.one.field, b.0.field]
        // Days, months and years are parts of one date, so they are probably meant as AND. Such a pair is
        // always reported.
        let isDate = fields.isSubset(of: ["days_of_month", "months", "years"])
        return a.isFree && b.1 && !isDate
    }

    /// The field that an entry restricts, or nil if it restricts none or several.
    private static func onlyField(of element: TimeInterval) -> String? {
        let fields = [
            ("times", element.times), ("weekdays", element.weekdays),
            ("days_of_month", element.daysOfMonth), ("months", element.months), ("years", element.years),
        ].filter { $0.1 != nil }
        return fields.count == 1 ? fields[0].0 : nil
    }

    private static func isFreeTime(_ element: TimeInterval) -> Bool {
        if let times = element.times {
            // A time range counts as a night if it begins or ends at midnight.
            return times.contains { $0.begin == 0 || $0.end >= 24 * 60 - 1 }
        }
        return element.weekdays == nil || Set(element.allowedWeekdays).isSubset(of: [0, 6])
    }
}

/// The rules of a time zone, as in a TZif file of the system's zoneinfo.
package struct Zone: Sendable {
    /// The name by which it was requested, e.g. `Europe/Berlin`, `UTC`, `Local`.
    package let name: String
    /// The kinds of local time that the zone has used, such as CET and CEST. Never empty.
    let kinds: [Kind]
    /// When the offset changes, in seconds since the epoch. Strictly ascending.
    let transitions: [Int64]
    /// For each transition, the index in `kinds` of the local time that it switches to.
    let kindAfterTransition: [UInt8]
    /// The kind before the first transition, an index into `kinds`.
    let firstKind: Int
    /// The rule for the time after the last transition.
    let footer: PosixZoneRule?

    /// One kind of local time, such as CET or CEST: a "local time type" of RFC 9636.
    struct Kind: Sendable, Hashable {
        /// The offset, in seconds east of UTC.
        var offsetSeconds: Int
        var isDaylightSaving: Bool
        var abbreviation: String
    }

    /// A period in which the zone's offset does not change.
    package struct Period: Sendable, Hashable {
        /// The offset, in seconds east of UTC.
        package var offsetSeconds: Int
        /// The abbreviation, such as `CEST`, or the offset, such as `+03`, in zones that have none.
        package var abbreviation: String
        package var isDaylightSaving: Bool
        /// The first second of the period, since the epoch.
        package var start: Int64
        /// The first second after the period; `Int64.max` if it does not end.
        package var end: Int64

        package func contains(_ moment: Timestamp) -> Bool { moment.seconds >= start && moment.seconds < end }
    }

    package static let utc = Zone(fixed: "UTC", offsetSeconds: 0, abbreviation: "UTC")

    /// Creates a zone with a fixed offset.
    package init(fixed name: String, offsetSeconds: Int, abbreviation: String) {
        let kind = Kind(offsetSeconds: offsetSeconds, isDaylightSaving: false, abbreviation: abbreviation)
        self.init(name: name, table: Table(kinds: [kind]))
    }

    /// The content of a TZif file.
    /// The properties have the same meaning as in `Zone`.
    struct Table {
        var kinds: [Kind] = []
        var transitions: [Int64] = []
        var kindAfterTransition: [UInt8] = []
        var footer: PosixZoneRule?
    }

    init(name: String, table: Table) {
        precondition(!table.kinds.isEmpty, "a zone has at least one kind of local time")
        self.name = name
        kinds = table.kinds
        transitions = table.transitions
        kindAfterTransition = table.kindAfterTransition
        footer = table.footer
        firstKind = Self.firstKind(table)
    }

    /// The same rules under another name, such as `Local` for the server's zone.
    package func named(_ name: String) -> Zone {
        Zone(
            name: name,
            table: Table(
                kinds: kinds, transitions: transitions, kindAfterTransition: kindAfterTransition,
                footer: footer))
    }

    /// Whether the offset never changes.
    package var isFixed: Bool { transitions.isEmpty && footer == nil }

    /// The offset at a moment, in seconds east of UTC.
    package func offset(at moment: Timestamp) -> Int {
        if isFixed { return kinds[firstKind].offsetSeconds }
        return period(at: moment).offsetSeconds
    }

    /// The zone's abbreviation at a moment, e.g. `CET`.
    package func abbreviation(at moment: Timestamp) -> String { period(at: moment).abbreviation }

    /// The local time at a moment.
    package func civil(at moment: Timestamp) -> CivilTime {
        CivilTime(moment, offsetSeconds: offset(at: moment))
    }

    /// The period around a moment in which the offset does not change. Code that converts many moments can
    /// cache it.
    package func period(at moment: Timestamp) -> Period {
        let seconds = moment.seconds
        var low = 0
        var high = transitions.count
        while low < high {
            let middle = (low + high) / 2
            if transitions[middle] <= seconds { low = middle + 1 } else { high = middle }
        }
        let start = low == 0 ? Int64.min : transitions[low - 1]
        if low == transitions.count, let footer { return footer.period(at: seconds, notBefore: start) }
        let kind = kinds[low == 0 ? firstKind : Int(kindAfterTransition[low - 1])]
        return Period(
            offsetSeconds: kind.offsetSeconds, abbreviation: kind.abbreviation,
            isDaylightSaving: kind.isDaylightSaving, start: start,
            end: low == transitions.count ? .max : transitions[low])
    }

    /// Returns the index of the kind of local time that applies before the first transition:
    /// 1. Kind 0, if no transition switches to it.
    /// 2. If the first transition is to daylight saving time, the nearest standard time before it in `kinds`.
    /// 3. Otherwise the first standard time in `kinds`.
    /// Source: Go time.Location.lookupFirstZone.
    private static func firstKind(_ table: Table) -> Int {
        if !table.kindAfterTransition.contains(0) { return 0 }
        if let first = table.kindAfterTransition.first, table.kinds[Int(first)].isDaylightSaving {
            for index in stride(from: Int(first) - 1, through: 0, by: -1)
            where !table.kinds[index].isDaylightSaving {
                return index
            }
        }
        return table.kinds.firstIndex { !$0.isDaylightSaving } ?? 0
    }
}

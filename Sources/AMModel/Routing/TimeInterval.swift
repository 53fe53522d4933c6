package import AMText

/// One element of a named time interval. Every given field must match by one of its ranges.
package struct TimeInterval: Sendable {
    /// An inclusive range of whole numbers.
    package struct Range: Sendable, Hashable {
        package var begin: Int
        /// The last number; for minutes of the day, the first one after the range.
        package var end: Int
        package init(begin: Int, end: Int) {
            self.begin = begin
            self.end = end
        }
    }
    /// Minutes of the day, the end exclusive; nil: any. An empty list matches nothing (as for all fields).
    package var times: [Range]?
    /// Days of the week, Sunday is 0; nil: any. A range may wrap around the end of the week.
    package var weekdays: [Range]?
    /// Days of the month, 1 … 31, or −31 … −1 from the month's end; nil: any.
    package var daysOfMonth: [Range]?
    /// Months, January is 1; other numbers are possible; nil: any.
    package var months: [Range]?
    /// Years; nil: any.
    package var years: [Range]?
    /// The name of the time zone as it is printed; empty: none was given, which means UTC.
    package var location: String
    /// The rules of the time zone; nil: UTC.
    package var zone: Zone?

    /// An element that always matches.
    package init() {
        location = ""
    }
}

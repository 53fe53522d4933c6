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
    /// Minutes of the day, with an exclusive end. In all fields, nil matches any time and an empty list never
    /// matches.
    package var times: [Range]?
    /// Days of the week, where Sunday is 0. A range may wrap around the end of the week.
    package var weekdays: [Range]?
    /// Days of the month: 1 … 31, or −31 … −1 counted from the month's end.
    package var daysOfMonth: [Range]?
    /// Months, where January is 1. Numbers outside 1 … 12 are possible.
    package var months: [Range]?
    package var years: [Range]?
    /// The name of the time zone as it is printed, or empty if none was given, which means UTC.
    package var location: String
    /// The rules of the time zone. Nil means UTC.
    package var zone: Zone?

    /// An element that always matches.
    package init() {
        location = ""
    }
}

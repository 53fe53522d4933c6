/// A parsed time, with the UTC offset that the input specified.
package struct ParsedTime: Sendable, Hashable {
    package var moment: Timestamp
    /// The offset, in seconds east of UTC.
    package var offsetSeconds: Int
    /// The zone's abbreviation if the text had one; `UTC` for UTC; empty for a numeric offset.
    package var abbreviation: String

    package init(_ moment: Timestamp, offsetSeconds: Int = 0, abbreviation: String = "UTC") {
        self.moment = moment
        self.offsetSeconds = offsetSeconds
        self.abbreviation = abbreviation
    }
}

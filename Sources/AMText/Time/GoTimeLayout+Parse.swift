extension GoTimeLayout {
    /// Parses a string in this layout. Text without a zone is UTC.
    /// Source: Go time.Parse.
    /// - Throws: Go's error message, `parsing time "x" as "2006-01-02": cannot parse "x" as "2006"`.
    package func parse(_ text: String) throws(TimeError) -> ParsedTime {
        try parse(Array(text.utf8))
    }

    /// Parses bytes in this layout.
    /// - Throws: Go's error message.
    package func parse(_ text: [UInt8]) throws(TimeError) -> ParsedTime {
        var reader = TimeReader(text: text, layout: self)
        return try reader.read()
    }
}

import AMText

extension String {
    /// The items between commas, without the whitespace around them and without empty ones.
    var commaSeparated: [String] {
        utf8.split(separator: UInt8(ascii: ","))
            .map { String(decoding: $0, as: UTF8.self).trimmingWhiteSpace() }.filter { !$0.isEmpty }
    }
}

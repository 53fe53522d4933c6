package import AMText

extension Timestamp {
    package init?(rfc3339 text: String) {
        var text = text
        guard let parsed = text.withUTF8({ Timestamp.parseRFC3339(UnsafeRawBufferPointer($0)) }) else {
            return nil
        }
        self = parsed.moment
    }
}

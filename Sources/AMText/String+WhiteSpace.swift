extension String {
    /// The text without whitespace at both ends. Source: Go's strings.TrimSpace.
    package func trimmingWhiteSpace() -> String {
        let visible: ClosedRange<UInt8> = 0x21...0x7E
        if visible.contains(utf8.first ?? 0), visible.contains(utf8.last ?? 0) { return self }
        let scalars = unicodeScalars
        guard let first = scalars.firstIndex(where: { !$0.properties.isWhitespace }),
            let last = scalars.lastIndex(where: { !$0.properties.isWhitespace })
        else { return "" }
        return String(scalars[first...last])
    }
}

extension APIMatcher {
    /// The matcher as an element of any `filters`, such as `path="C:\\temp"`.
    public var filter: String {
        let operation: String = isRegex ? (isEqual ? "=~" : "!~") : (isEqual ? "=" : "!=")
        // A server in classic mode rejects a quoted name, so only a name that needs quotes gets them.
        return (hasClassicName ? name : Self.quoted(name)) + operation + Self.quoted(value)
    }

    /// Whether the name matches `[a-zA-Z_:][a-zA-Z0-9_:]*`.
    private var hasClassicName: Bool {
        !name.isEmpty
            && name.unicodeScalars.enumerated().allSatisfy { index, scalar in
                switch scalar {
                case "a"..."z", "A"..."Z", "_", ":": true
                case "0"..."9": index > 0
                default: false
                }
            }
    }

    /// Uses only the three escapes that both of the server's parsers know.
    private static func quoted(_ text: String) -> String {
        var quoted: String = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\\", "\"": quoted += "\\\(scalar)"
            case "\n": quoted += "\\n"
            default: quoted.unicodeScalars.append(scalar)
            }
        }
        return quoted + "\""
    }
}

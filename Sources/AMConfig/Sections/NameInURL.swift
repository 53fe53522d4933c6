internal import AMText

/// The name of a heartbeat or an inbound webhook, which is the last segment of its URL.
enum NameInURL {
    /// The maximum length in characters. A heartbeat's name is sent to the peers with each beat, and must fit
    /// into one gossip packet.
    private static let maxLength = 200

    /// - Parameter kind: What errors call the entry.
    static func check(_ name: String, of kind: String) throws(ConfigError) {
        if name.isEmpty { throw ConfigError("missing name in \(kind)") }
        // In a URL, `.` and `..` stand for other paths.
        guard name.utf8.allSatisfy(isAllowed), name.count <= maxLength, name != ".", name != ".." else {
            throw ConfigError(
                "invalid \(kind) name \(Quote.quote(name)): it is part of a URL, and may have up to "
                    + "\(maxLength) letters, digits, _, - and .", at: ConfigPath().key("name"))
        }
    }

    /// - Parameter key: The top-level key of the list.
    static func checkUnique(_ names: [String], of kind: String, in key: String) throws(ConfigError) {
        var seen: Set<String> = []
        for (index, name) in names.enumerated() {
            let path = ConfigPath().key(key).index(index)
            // A YAML null as a list entry skips `check`, so its missing name is caught here.
            if name.isEmpty { throw ConfigError("missing name in \(kind)", at: path) }
            guard seen.insert(name).inserted else {
                throw ConfigError("\(kind) \(Quote.quote(name)) is not unique", at: path.key("name"))
            }
        }
    }

    private static func isAllowed(_ byte: UInt8) -> Bool {
        byte.isASCIIAlphanumeric || "_-.".utf8.contains(byte)
    }
}

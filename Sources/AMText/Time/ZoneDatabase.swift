/// Time zones by name.
package struct ZoneDatabase: Sendable {
    /// Reads the file of a zone, as in `/usr/share/zoneinfo`; nil if there is no zone of this name.
    private let file: @Sendable (String) -> [UInt8]?
    /// The server's time zone, which `Local` stands for.
    package private(set) var local: Zone

    /// Creates a database that reads zones with `file`. The names that it passes never contain `..` nor begin
    /// with a slash.
    package init(
        local: Zone = Zone.utc.named("Local"), file: @escaping @Sendable (String) -> [UInt8]?
    ) {
        self.local = local
        self.file = file
    }

    /// Creates a database and loads the server's time zone. The zone is UTC if it cannot be read.
    /// Source: Go time.initLocal.
    /// - Parameters:
    ///   - variableTZ: The environment variable `TZ`: a path or a zone name. Nil means `/etc/localtime`.
    ///   - file: Reads the file of a zone by the zone's name.
    ///   - path: Reads a file by its absolute path.
    package init(
        variableTZ: String?, file: @escaping @Sendable (String) -> [UInt8]?, path: (String) -> [UInt8]?
    ) {
        self.init(local: .utc, file: file)
        var name = variableTZ ?? "/etc/localtime"
        if name.utf8.first == UInt8(ascii: ":") { name.removeFirst() }
        if name.utf8.first != UInt8(ascii: "/") {
            // If the name is unknown, the zone stays UTC, as in other programs.
            if !name.isEmpty, name != "Local", let zone = try? zone(named: name) { local = zone }
        } else if let bytes = path(name), let zone = try? Zone(name: name, tzif: bytes) {
            local = name == "/etc/localtime" ? zone.named("Local") : zone
        }
    }

    /// Finds a zone by name: `UTC` or empty for UTC, `Local` for the server's zone, otherwise a name such as
    /// `Europe/Berlin`.
    /// Source: Go time.LoadLocation.
    /// - Throws: `unknown time zone X`, `time: invalid location name`, `malformed time zone information`.
    package func zone(named name: String) throws(TimeError) -> Zone {
        switch name {
        case "", "UTC": return .utc
        case "Local": return local
        default: break
        }
        let bytes = Array(name.utf8)
        let dot = UInt8(ascii: ".")
        let hasDots = zip(bytes, bytes.dropFirst()).contains { $0 == dot && $1 == dot }
        if hasDots || bytes[0] == UInt8(ascii: "/") || bytes[0] == 0x5C {
            throw TimeError("time: invalid location name")
        }
        guard !bytes.contains(0), let content = file(name) else {
            throw TimeError("unknown time zone \(name)")
        }
        return try Zone(name: name, tzif: content)
    }
}

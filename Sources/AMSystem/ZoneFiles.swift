package import AMText
import Glibc

/// The time zones of the system.
package enum ZoneFiles {
    package static let systemDirectories = [
        "/usr/share/zoneinfo/", "/usr/share/lib/zoneinfo/", "/usr/lib/locale/TZ/", "/etc/zoneinfo/",
    ]

    /// Returns the database of all zones, which also knows their old names. `TZ` selects the local zone.
    /// Each of `directories` must end with a slash.
    package static func database(directories: [String] = systemDirectories) -> ZoneDatabase {
        let read: @Sendable (String) -> [UInt8]? = { name in
            for directory in directories {
                if let bytes = content(directory + name) { return bytes }
            }
            return nil
        }
        let links = ZoneLinks { read("tzdata.zi") }
        return ZoneDatabase(
            variableTZ: getenv("TZ").map { String(cString: $0) },
            file: { read($0) ?? links.target(of: $0).flatMap(read) }, path: content)
    }

    /// The maximum file size in bytes. A zone has a few kilobytes, and tzdata.zi about a hundred.
    private static let maxFileBytes = 1 << 20

    private static func content(_ path: String) -> [UInt8]? {
        // A zone that cannot be read counts as one that does not exist.
        try? SystemFile.read(path, limit: maxFileBytes)
    }
}

import AMSystem
import AMText
import Glibc

/// The entry of the process's user in `/etc/passwd`, or in a directory service such as LDAP.
enum UserDatabase {
    /// How long a caller waits, because a directory service can hang.
    private static let maxWait: GoDuration = .seconds(2)
    /// The maximum size of an entry, in bytes.
    private static let maxEntryBytes: Int = 16_384
    private static let lookups: BlockingCalls<String> = BlockingCalls { _ in lookUpHome() }

    /// Returns the home directory, or nil if the user has none, or the lookup fails or takes too long.
    static func home() async -> String? {
        let home: String? = await lookups.result(for: "home").value(until: SystemClock.steady() + maxWait)
        return home == "" ? nil : home
    }

    private static func lookUpHome() -> String {
        withUnsafeTemporaryAllocation(of: CChar.self, capacity: maxEntryBytes) { buffer in
            var entry: passwd = passwd()
            var found: UnsafeMutablePointer<passwd>?
            guard let start = buffer.baseAddress,
                getpwuid_r(getuid(), &entry, start, buffer.count, &found) == 0,
                found != nil, let home = entry.pw_dir
            else { return "" }
            return String(cString: home)
        }
    }
}

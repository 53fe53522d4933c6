import Glibc
package import Testing

extension Trait where Self == ConditionTrait {
    /// Skips a test unless the hard limit allows `count` open files. The test also needs `.exclusive`, which
    /// raises the soft limit.
    package static func needsOpenFiles(_ count: Int) -> Self {
        var limit = rlimit()
        precondition(getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0)
        let isEnough = limit.rlim_max >= count
        return .enabled(if: isEnough, "needs a hard limit of \(count) open files (ulimit -Hn)")
    }

    /// Skips a test that expects a server's log to have no warning about the limit on open files.
    package static var needsAmpleOpenFiles: Self { needsOpenFiles(12_000) }
}

package import AMText

/// The options for creating, changing and expiring silences.
package struct SilenceRules: Sendable {
    /// Decides which label names are valid.
    package var dialect: MatcherDialect
    /// The maximum number of silences, expired ones included. 0 means no limit.
    package var maxCount: Int
    /// The maximum size of one silence in bytes, as `ClusterCodec.size(of:)` counts them. 0 means no limit.
    package var maxSize: Int
    /// How long a silence is kept after its end.
    package var retention: GoDuration

    package init(
        dialect: MatcherDialect = .fallback, maxCount: Int = 0, maxSize: Int = 0, retention: GoDuration
    ) {
        self.dialect = dialect
        self.maxCount = maxCount
        self.maxSize = maxSize
        self.retention = retention
    }
}

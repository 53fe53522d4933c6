package import AMCore

/// The counters of the journal's writer, for metrics.
package struct JournalStats: Sendable {
    /// The number of successful commits.
    package var commits: UInt64 = 0
    /// The number of changes in them.
    package var changes: UInt64 = 0
    /// The number of commits, checkpoints, upkeep steps, rewrites and probes that failed.
    package var failures: UInt64 = 0
    /// Whether the last write succeeded.
    package var isHealthy = true
    /// The durations of commits, including fsync, in seconds.
    package var commitSeconds = Histogram(
        bounds: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10])
    /// The number of 4 KiB pages in the write-ahead log.
    package var logFrames = 0
    /// The number of successful checkpoints, by the writer or in the background.
    package var checkpoints: UInt64 = 0
    /// The number of failed checkpoints, including those that only failed because another program held a
    /// lock.
    package var checkpointFailures: UInt64 = 0
    /// The number of maintenance steps that compacted alerts or returned free pages to the file system.
    package var upkeeps: UInt64 = 0
    /// The number of files that were set aside because they were damaged.
    package var damagedFiles = 0
    /// The number of changes that wait for the writer.
    package var waiting = 0

    package init() {}
}

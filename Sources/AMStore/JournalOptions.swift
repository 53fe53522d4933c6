package import AMText

/// The limits of the journal.
package struct JournalOptions: Sendable {
    /// A commit that takes longer counts as failed. Prometheus's request timeout is twice this time.
    package var deadline = GoDuration.seconds(5)
    /// A background checkpoint starts whenever the write-ahead log has grown by this many pages.
    package var checkpointFrames = 1000
    /// A log with more pages is checkpointed completely between two commits, so that it restarts. Commits
    /// then overwrite the log file, which is much cheaper than extending it.
    package var maxLogPages = 1024
    /// When the log restarts, its file is truncated to at most this many pages.
    package var keptLog = 8192
    /// A file of up to this many bytes is checked completely after an unclean shutdown.
    package var quickCheckBytes = 32 << 20
    /// The size of the page cache.
    package var cacheKiB = 640
    /// The number of pages that hold the latest changes of alerts.
    package var recentPages = 64
    /// A partition is folded (compacted) when that saves more than this many bytes plus twice what it writes.
    package var foldBytes = 32 << 10
    /// A partition is folded when it has more changes than this plus 16 for each alert.
    package var foldChanges = 2048
    /// The file is made smaller when it has more free pages than this and they are more than a quarter of it.
    package var sparePages = 2048
    /// The number of changes and refreshes that may wait for the writer before `JournalWriter.submit` blocks.
    package var waitingChanges = 500_000
    /// How long `GroupCommit` delays a commit: if nothing waits for it, and if one client waits and a second
    /// is expected.
    package var unawaitedMilliseconds = 5
    package var secondWaiterMilliseconds = 1
    /// The maximum size of the file in pages, or 0 for no limit.
    package var pageLimit = 0
    /// The name of SQLite's file layer (VFS), or nil for the default.
    package var fileLayer: String?

    /// The name of the file layer that takes no locks: for a file that cannot be written, and for a volume
    /// without locks.
    package var readingLayer: String? = "unix-none"
    var calls = SystemCalls()

    package init() {}
}

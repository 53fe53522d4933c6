package import AMText

/// The limits of the journal.
package struct JournalOptions: Sendable {
    /// A commit that takes longer counts as failed. This is half of Prometheus's request timeout, so that the
    /// server can still respond in time.
    package var deadline = GoDuration.seconds(5)
    /// A background checkpoint starts whenever the write-ahead log has grown by this many pages.
    package var checkpointFrames = 1000
    /// Once the write-ahead log has this many pages, it is checkpointed completely between two commits, so
    /// that SQLite starts it again from the beginning. Overwriting the log file is much cheaper than
    /// extending it.
    package var maxLogPages = 1024
    /// When the log restarts, its file is truncated to at most this many pages.
    package var keptLog = 8192
    /// A file of up to this many bytes is checked completely after an unclean shutdown.
    package var quickCheckBytes = 32 << 20
    /// The size of the page cache.
    package var cacheKiB = 640
    /// The number of pages in the table `recent`, which buffers the latest commits (see `RecentPages`).
    package var recentPages = 64
    /// The stored changes of a range of alerts (a `Partition`) are compacted when that frees more than this
    /// many bytes plus twice the bytes that it must write.
    package var foldBytes = 32 << 10
    /// A partition is also compacted when it has more stored changes than this, plus 16 for each alert.
    package var foldChanges = 2048
    /// The file is made smaller when it has more free pages than this and they are more than a quarter of it.
    package var sparePages = 2048
    /// The number of changes that may wait for the writer before `JournalWriter.submit` blocks. Each alert in
    /// a `Change.refresh` counts as one.
    package var waitingChanges = 500_000
    /// How long `GroupCommit` delays a commit that no response or notification waits for.
    package var unawaitedMilliseconds = 5
    /// How long a commit with one waiting client is delayed, so that a second client can share it. This only
    /// applies if several clients were waiting when the previous commit ended (see `GroupCommit`).
    package var secondWaiterMilliseconds = 1
    /// The maximum size of the file in pages, or 0 for no limit.
    package var pageLimit = 0
    /// The name of SQLite's file layer (VFS), or nil for the default.
    package var fileLayer: String?

    /// The name of the file layer that takes no locks: for a file that cannot be written, and for a volume
    /// without locks.
    package var readingLayer: String? = "unix-none"
    /// Gets the directory's lock when the journal closes. If nil, closing unlocks the directory.
    package var retainedLock: RetainedLock?
    var calls = SystemCalls()

    package init() {}
}

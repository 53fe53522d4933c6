package import AMText

/// The limits of the journal.
package struct JournalOptions: Sendable {
    /// A commit that takes longer counts as failed. Prometheus gives up a post after twice this time.
    package var deadline = GoDuration.seconds(5)
    /// The write-ahead log is copied into the file, beside the commits, whenever it has grown by this. Unit:
    /// pages.
    package var checkpointFrames = 1000
    /// A longer log is copied completely between two commits, so that it starts again. Commits then overwrite
    /// its file, which is much cheaper than to extend it. Unit: pages.
    package var longestLog = 1024
    /// A log that starts again keeps this much of its file. Unit: pages.
    package var keptLog = 8192
    /// A file up to this size is checked completely if it was not closed properly. Unit: bytes.
    package var quickCheckBytes = 32 << 20
    /// The page cache. Unit: KiB.
    package var cacheKiB = 640
    /// The number of pages that take the latest changes of alerts.
    package var recentPages = 64
    /// A partition is folded when that saves more than this plus twice what it writes. Unit: bytes.
    package var foldBytes = 32 << 10
    /// A partition is folded when it has more changes than this plus 16 for each alert.
    package var foldChanges = 2048
    /// The file is made smaller when it has more free pages than this and they are more than a quarter of it.
    package var sparePages = 2048
    /// The number of changes and refreshes that may wait for the writer before `JournalWriter.submit` blocks.
    package var waitingChanges = 500_000
    /// How long changes wait for others (`GroupCommit`): if nobody waits for them, and if one of two clients
    /// does.
    package var unawaitedMilliseconds = 5
    package var secondWaiterMilliseconds = 1
    /// The largest size of the file; 0: no limit. Unit: pages.
    package var pageLimit = 0
    /// The name of SQLite's file layer (VFS); nil: the default one.
    package var fileLayer: String?

    /// The name of the file layer that takes no locks: for a file that cannot be written, and for a volume
    /// without locks.
    package var readingLayer: String? = "unix-none"
    var calls = SystemCalls()

    package init() {}
}

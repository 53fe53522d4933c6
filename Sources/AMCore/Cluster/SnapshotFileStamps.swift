package import AMText

/// Identifies the contents of Alertmanager's snapshot files in the storage directory, `silences` and `nflog`,
/// when they were last read or written. If a file differs at startup, another program has written it since.
package struct SnapshotFileStamps: Sendable, Hashable {
    package static let silencesName = "silences"
    package static let entriesName = "nflog"

    package struct Mark: Sendable, Hashable {
        /// The file size in bytes.
        package var size: Int
        package var modifiedAt: Timestamp
        /// The SHA-256 digest of its content.
        package var digest: [UInt8]

        package init(size: Int, modifiedAt: Timestamp, digest: [UInt8]) {
            self.size = size
            self.modifiedAt = modifiedAt
            self.digest = digest
        }
    }
    /// The file `silences`, or nil if there was none.
    package var silences: Mark?
    /// The file `nflog`, or nil if there was none.
    package var entries: Mark?

    package init(silences: Mark? = nil, entries: Mark? = nil) {
        self.silences = silences
        self.entries = entries
    }
}

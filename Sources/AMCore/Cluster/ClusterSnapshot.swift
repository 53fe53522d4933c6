/// The silences and the notification log at one point in time. They are encoded outside the engine, because
/// that is slow.
package struct ClusterSnapshot: Sendable {
    package var silences: [Silence]
    package var entries: [LogEntry]

    package init(silences: [Silence], entries: [LogEntry]) {
        self.silences = silences
        self.entries = entries
    }
}

/// The decoded state of another node.
package struct PeerState: Sendable {
    package var silences: [SilenceRecord]
    package var entries: [LogEntry]
    /// The silences and the log entries as they were received. If these bytes are short and contain something
    /// new, they are forwarded to other nodes unchanged.
    package var silenceBytes: [UInt8]
    package var entryBytes: [UInt8]
    /// The keys of the received parts that are neither silences nor log entries. They are only logged.
    package var unknownKeys: [String]
    /// Why decoding stopped early, or nil if it succeeded. It is only logged.
    package var failure: String?

    package init() {
        silences = []
        entries = []
        silenceBytes = []
        entryBytes = []
        unknownKeys = []
    }
}

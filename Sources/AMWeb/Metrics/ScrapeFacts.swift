package import AMCore

/// What the system reports about the process. A value is nil if it is not available.
package struct ProcessSnapshot: Sendable {
    package var cpuSeconds: Double?
    /// In seconds since 1970.
    package var startTime: Double?
    /// In bytes.
    package var residentMemory: Double?
    /// In bytes.
    package var virtualMemory: Double?
    /// In bytes.
    package var virtualMemoryMax: Double?
    /// Open file descriptors.
    package var openFiles: Double?
    /// The maximum number of file descriptors.
    package var maxFiles: Double?
    /// In bytes.
    package var networkReceived: Double?
    /// In bytes.
    package var networkSent: Double?
    package init() {}
}

/// Counters of one of the two snapshot files in Alertmanager's format.
package struct SnapshotTally: Sendable, Equatable {
    /// The duration of each write, in seconds.
    package var seconds = Tally()
    /// The size after the last write, in bytes.
    package var bytes = 0
    /// Writes that failed.
    package var failures: UInt64 = 0
    package init() {}
}

/// Counters of gossip over TLS.
package struct GossipTLSSnapshot: Sendable, Equatable {
    package var packetBytesSent: UInt64 = 0
    package var packetBytesReceived: UInt64 = 0
    /// Streams that this node opened.
    package var streamsSent: UInt64 = 0
    /// Streams that other nodes opened.
    package var streamsReceived: UInt64 = 0
    /// Connections that ended while packets were expected.
    package var readErrors: UInt64 = 0
    /// Packets that could not be sent.
    package var packetWriteErrors: UInt64 = 0
    /// Streams that could not be opened or written.
    package var streamWriteErrors: UInt64 = 0
    package init() {}
}

/// Counters of the connections to the receivers of one kind of integration.
package struct DialSnapshot: Sendable, Equatable {
    package var attempted: UInt64 = 0
    package var established: UInt64 = 0
    /// Established connections that have ended.
    package var closed: UInt64 = 0
    /// By reason.
    package var failed: [String: UInt64] = [:]
    package init() {}
}

/// Counters of the server itself.
package struct ServerSnapshot: Sendable {
    /// The duration of each commit, in seconds.
    package var commits = Histogram(
        bounds: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10])
    /// Writes that failed, retries included.
    package var journalFailures: UInt64 = 0
    package var checkpointFailures: UInt64 = 0
    /// Journal files that were set aside because they were damaged.
    package var damagedFiles = 0
    /// How many of Alertmanager's two snapshot files, `silences` and `nflog`, cannot be read.
    package var unreadSnapshotFiles = 0
    /// Pages in the journal's write-ahead log.
    package var logFrames = 0
    package var droppedLogLines: UInt64 = 0
    /// Nil if the history is disabled.
    package var history: HistoryStats?
    package var eventRecorder: EventRecorderStats?
    package var droppedSpans: UInt64 = 0
    /// Inputs that wait for the engine.
    package var waitingInputs = 0
    /// Notifications that are being sent.
    package var deliveriesInFlight = 0
    /// Messages sent as plain text because their template failed, by kind of integration.
    package var templateFallbacks: [String: UInt64] = [:]
    /// Recipients that mail servers rejected, while others received the mail.
    package var rejectedRecipients: UInt64 = 0
    /// Connections to receivers, by kind of integration.
    package var dials: [String: DialSnapshot] = [:]
    /// For each kind of integration from which this node fetches presses of the Acknowledge button, whether
    /// that currently works.
    package var ackChannels: [String: Bool] = [:]
    /// The snapshot file of silences.
    package var silenceSnapshots = SnapshotTally()
    /// The snapshot file of the notification log.
    package var entrySnapshots = SnapshotTally()
    /// Nil if gossip is disabled or does not use TLS.
    package var gossipTLS: GossipTLSSnapshot?
    package init() {}
}

/// The numbers of a scrape that are not in the view of the engine.
package struct ScrapeFacts: Sendable {
    package var process: ProcessSnapshot
    package var server: ServerSnapshot
    package var http: HTTPMetrics
    package var concurrencyLimit: ConcurrencyLimit
    package init(process: ProcessSnapshot, server: ServerSnapshot, http: HTTPMetrics, limit: ConcurrencyLimit)
    {
        self.process = process
        self.server = server
        self.http = http
        self.concurrencyLimit = limit
    }
}

import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMServer
@testable import AMStore

/// The server is stopped while one of its background writers is held. `HangingVolumeTests` has writers that are
/// never released.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct HeldWriterTests {
    struct Row: Sendable, CustomTestStringConvertible {
        enum Target: Sendable, Equatable {
            case journal, history
            /// A file in the storage directory, which the server replaces by renaming a new one.
            case stateFile(String)
            case eventFile
            case eventWebhook, spans
        }

        var target: Target
        /// A part of the last data that the writer is given.
        var last: String
        /// How long a stop waits for this writer.
        var patience: GoDuration = .minutes(1)
        /// The flags of a server with a peer, or nil for a single server.
        var clusterFlags: [String]?

        var testDescription: String { "\(target)" }
    }

    static let rows: [Row] = [
        Row(target: .journal, last: "LastAlert"), Row(target: .history, last: "LastAlert"),
        Row(target: .stateFile("silences"), last: "LastSilence"),
        Row(target: .stateFile("nflog"), last: "LastAlert"),
        Row(target: .stateFile(InstallationFile.name), last: "\n", patience: .seconds(1), clusterFlags: []),
        Row(
            target: .stateFile(ShadowFile.name), last: "}", patience: .seconds(5), clusterFlags: ["--shadow"]),
        Row(target: .eventFile, last: "alertmanagerShutdownEvent", patience: .seconds(4)),
        Row(target: .eventWebhook, last: "alertmanagerShutdownEvent", patience: .seconds(4)),
        Row(target: .spans, last: "/api/v2/alerts", patience: .seconds(5)),
    ]

    /// How long the writer stays held. A stop that does not wait for it returns sooner.
    private static let holdTime: GoDuration = .milliseconds(500)
    private static let cluster: [String] = [
        "--cluster.listen-address=127.0.0.1:0", "--cluster.gossip-interval=20ms",
        "--cluster.settle-timeout=0s",
    ]

    private struct Outcome {
        var hasWaited: Bool
        var isComplete: Bool
        var duration: GoDuration
    }

    /// The surroundings of one server.
    private struct Trial {
        let row: Row
        let directory: TestDirectory = TestDirectory()
        let receiver: TestReceiver
        let collector: SlowCollector

        private var configuration: String {
            let base: String = TestNode.configuration(receiver) + "\n"
            let address: String = collector.address
            return switch row.target {
            case .eventFile: base + "event_recorder: {file_outputs: [{path: events}]}"
            case .eventWebhook: base + "event_recorder: {webhook_outputs: [{url: 'http://\(address)/'}]}"
            case .spans:
                base
                    + "tracing: {endpoint: '\(address)', client_type: http, insecure: true, sampling_fraction: 1}"
            case .journal, .history, .stateFile: base
            }
        }

        private func makeHold() throws -> any WriterHold {
            directory.makeDirectory("data")
            switch row.target {
            case .journal, .history: return FrozenDatabase()
            case .stateFile(let name):
                return try #require(FileLease("\(directory.path)/data/\(name).amserver-new"))
            case .eventFile: return try #require(FileLease("\(directory.path)/events"))
            case .eventWebhook, .spans: return collector
            }
        }

        private func start(beside peer: TestNode?) async throws -> TestNode {
            var flags: [String] = ["--enable-feature=event-recorder"]
            if let peer {
                let status = try JSONValue(parsing: Array(try await peer.get("/api/v2/status").text.utf8))
                let address: String = try #require(status["cluster"]?["peers"]?[0]?["address"]?.string)
                flags += HeldWriterTests.cluster + ["--cluster.peer=\(address)"] + (row.clusterFlags ?? [])
            }
            return try TestNode(configuration, flags, in: directory) { options in
                if row.target == .journal { options.journal.fileLayer = FreezingLayer.name }
                if row.target == .history { options.history.fileLayer = FreezingLayer.name }
            }
        }

        /// Gives the writer something to write.
        private func load(_ node: TestNode, _ hold: any WriterHold) async throws {
            // The files of a cluster are written without a request.
            guard row.clusterFlags == nil else { return try await pollWhile { !hold.isReached } }
            try #require(await node.silence("LastSilence").status == 200)
            if hold is FrozenDatabase { FreezingLayer.freeze() }
            // Only a sender that sets `endsAt`, as Prometheus does, gets a response while the journal is held.
            var end: [UInt8] = []
            (SystemClock.wall() + .minutes(30)).appendRFC3339(to: &end, fractionDigits: 3)
            let member: String = #","endsAt":"\#(String(decoding: end, as: UTF8.self))""#
            try #require(await node.post("LastAlert", member).status == 200)
            _ = await receiver.next()
            try await pollWhile { try await node.metric("amserver_notification_log_entries") != 1 }
        }

        /// What a stopped server has left.
        private func written() async throws -> [UInt8] {
            switch row.target {
            case .journal, .history:
                let node: TestNode = try TestNode(configuration, in: directory)
                defer { node.server.stop() }
                let path: String = row.target == .journal ? "/api/v2/alerts" : "/api/amserver/v1/history"
                return Array(try await node.get(path).text.utf8)
            case .stateFile(let name): return directory.read("data/" + name)
            case .eventFile: return directory.read("events")
            case .eventWebhook, .spans: return collector.bodies
            }
        }

        func run() async throws -> Outcome {
            let hold: any WriterHold = try makeHold()
            defer { hold.release() }
            let peer: TestNode? = try row.clusterFlags.map { _ in
                try TestNode(configuration, HeldWriterTests.cluster)
            }
            defer { peer?.server.stop() }
            let node: TestNode = try await start(beside: peer)
            try await load(node, hold)

            let (begin, end) = (SystemClock.steady(), ConditionLock<SteadyTime?>(nil))
            SystemThread.detached {
                node.server.stop()
                end.change { $0 = SystemClock.steady() }
            }
            try await pollWhile { !hold.isReached && end.withLock { $0 == nil } }
            let earlyEnd: SteadyTime? = end.wait(until: SystemClock.steady() + HeldWriterTests.holdTime) {
                $0
            }
            hold.release()
            let stoppedAt: SteadyTime = end.wait { $0 }
            return Outcome(
                hasWaited: earlyEnd == nil, isComplete: try await written().contains(Array(row.last.utf8)),
                duration: stoppedAt - begin)
        }
    }

    @Test(.enabled(if: FileLease.isSupported, "needs file leases in /tmp"), arguments: rows)
    func `a stop waits for each writer, and leaves complete data`(row: Row) async throws {
        func run() async throws -> Outcome {
            try await Trial(row: row, receiver: TestReceiver(), collector: SlowCollector()).run()
        }
        var outcome: Outcome = try await run()
        // If the host stalls, the stop may rightly give up on the writer.
        for _ in 0..<4 where outcome.duration >= row.patience && !(outcome.hasWaited && outcome.isComplete) {
            outcome = try await run()
        }
        #expect(outcome.hasWaited)
        #expect(outcome.isComplete)
    }
}

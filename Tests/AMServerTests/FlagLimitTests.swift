import AMCore
import AMMessages
import AMTesting
import AMText
import Testing

@testable import AMServer

/// The smallest and largest values of flags that take numbers and times.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct FlagLimitTests {
    /// The flags whose value is a number or a time.
    private static let names: [String] = {
        let flags = ServerOptions.flagSet(program: "amserver", version: "").program.flags
        return flags.map(\.name).filter { name in
            ["1", "1s"].contains { (try? TestNode.options(["--\(name)=\($0)"])) != nil }
                && (try? TestNode.options(["--\(name)=x"])) == nil
        }
    }()
    private static let cluster = ["--cluster.listen-address=127.0.0.1:0"]

    /// Starts a server with flags and sends an alert and a silence.
    /// - Returns: `works`, or what went wrong.
    private static func trial(_ flags: [String]) async throws -> String {
        do {
            let receiver = try TestReceiver()
            let node = try TestNode(TestNode.configuration(receiver), cluster + flags)
            defer { node.server.stop() }
            var statuses = [try await node.post("Up").status, try await node.silence("Down").status]
            statuses.append(try await node.get("/api/v2/alerts").status)
            let notification = await receiver.next()
            return statuses == [200, 200, 200] && notification?.target == "/hook" ? "works" : "\(statuses)"
        } catch let failure as StartFailure {
            return failure.text
        } catch let error as FlagError {
            return error.text
        }
    }

    @Test func `zero means no limit or the default, or is refused with the name of the flag`() async throws {
        #expect(Self.names.count == 29)
        var allowed: [String] = []
        var failures: [String] = []
        for flag in Self.names {
            for value in ["0", "-1", "-1s"] where (try? TestNode.options(["--\(flag)=\(value)"])) != nil {
                // Only the start is checked here.
                let outcome = Self.rejection(["--\(flag)=\(value)"])
                if outcome == nil, value == "0" { allowed.append("--\(flag)=0") }
                if let outcome, !outcome.contains("--\(flag)") {
                    failures.append("\(flag)=\(value): \(outcome)")
                }
            }
        }
        #expect(failures == [])
        #expect(
            allowed == [
                "--silences.max-silences=0", "--silences.max-silence-size-bytes=0",
                "--silences.max-per-silence-bytes=0", "--alerts.per-alertname-limit=0",
                "--alerts.resolve-grace=0",
                "--alerts.total-limit=0", "--dispatch.start-delay=0", "--history.retention=0",
                "--web.get-concurrency=0",
                "--web.timeout=0", "--web.max-body-bytes=0", "--web.max-streams=0",
                "--cluster.settle-timeout=0", "--shadow.warm-up=0",
                "--auto-gomemlimit.refresh-interval=0", "--auto-gomemlimit.ratio=0",
            ])
        #expect(try await Self.trial(allowed) == "works")
    }

    /// Why the server does not start with these flags, or nil if it starts.
    private static func rejection(_ flags: [String]) -> String? {
        do {
            try TestNode("route: {receiver: a}\nreceivers: [{name: a}]", cluster + flags).server.stop()
            return nil
        } catch let failure as StartFailure {
            return failure.text
        } catch {
            return "\(error)"
        }
    }

    @Test func `the resolve grace is the engine's default, except on a shadow`() throws {
        #expect(try TestNode.options([]).resolveGrace == EngineOptions.defaultResolveGrace)
        #expect(try TestNode.options(["--shadow"]).resolveGrace == .zero)
        let explicit = try TestNode.options(["--shadow", "--alerts.resolve-grace=20m"])
        #expect(explicit.resolveGrace == .minutes(20))
    }

    @Test(arguments: ["-1s", "169h", "soon"]) func `a resolve grace outside its range is rejected`(
        value: String
    ) {
        #expect(throws: FlagError.self) { try TestNode.options(["--alerts.resolve-grace=\(value)"]) }
    }

    @Test func `the largest values work`() async throws {
        // A cluster that hardly ever gossips settles only at the timeout.
        let given = ["cluster.settle-timeout", "dispatch.start-delay"]
        let flags = Self.names.filter { !given.contains($0) }.map { name in
            let largest = ["2562047h47m16.854s", "9223372036854774784", "1099511627776", "168h", "1"]
            return "--\(name)="
                + (largest.first { (try? TestNode.options(["--\(name)=\($0)"])) != nil } ?? "none")
        }
        #expect(try await Self.trial(flags + ["--cluster.settle-timeout=1ms"]) == "works")
        // Nothing is notified for centuries, and everything else works.
        #expect(Self.rejection(["--dispatch.start-delay=2562047h"]) == nil)
        #expect(Self.rejection(["--cluster.settle-timeout=2562047h"]) == nil)
    }

    @Test func `the smallest times work`() async throws {
        let times = Self.names.filter { (try? TestNode.options(["--\($0)=1ns"])) != nil }
        // A response or a peer connection within a nanosecond is impossible.
        let flags = times.filter { $0 != "web.timeout" }.map { "--\($0)=1ns" }
        #expect(try await Self.trial(flags) == "works")
    }
}

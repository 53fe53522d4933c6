import AMHTTPClient
import AMMessages
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

/// The program as a separate process, with too few resources.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct ProgramTests {
    private static func send(
        _ client: HTTPClient, _ address: String, _ method: String, _ target: String,
        _ body: String = ""
    ) async throws -> String {
        let fields = HTTPFields([.init("Content-Type", "application/json")])
        let request = OutgoingRequest(
            method: method, url: "http://\(address)\(target)", headers: fields,
            body: Array(body.utf8),
            timeoutMilliseconds: 60_000, keptBodyLimit: 1 << 20)
        return String(decoding: try await client.send(request).body, as: UTF8.self)
    }

    private static func alerts(_ names: String...) -> String { alerts(names) }

    private static func alerts(_ names: [String]) -> String {
        "[" + names.map { "{\"labels\":{\"alertname\":\"\($0)\"}}" }.joined(separator: ",") + "]"
    }

    @Test func `clients that use all descriptors prevent neither posts nor notifications`()
        async throws
    {
        let receiver = try TestReceiver()
        let program = try RunningProgram(TestNode.configuration(receiver), descriptors: 64)
        let idle = (0..<200).map { _ in RunningProgram.connect(to: program.address) }
        defer { for descriptor in idle { close(descriptor) } }
        let client = HTTPClient()
        _ = try await Self.send(client, program.address, "POST", "/api/v2/alerts", Self.alerts("Up"))
        let notification = await receiver.next()
        // Far more clients than allowed connections: logged once.
        let log = program.stop()
        let notices = log.ranges(of: "Connection limit reached").count
        #expect(
            notification?.target == "/hook" && notices == 1 && program.status == 0, "\(log.suffix(2_000))")
    }

    @Test func `accepting pauses while the system has no descriptors`() async throws {
        let program = try RunningProgram("route: {receiver: a}\nreceivers: [{name: a}]")
        let before = program.limitDescriptors(to: 3)
        let address = program.address
        async let response = Self.send(HTTPClient(), address, "GET", "/api/v2/status")
        let output = program.readLog(until: "Connections could not be accepted")
        _ = program.limitDescriptors(to: before)
        let hasResponse = try await response.contains("uptime")
        let log = program.stop()
        #expect(output.contains("too many open files") && hasResponse, "\(output) \(log)")
        // Tried many times, but logged once.
        #expect(!log.contains("could not be accepted") && program.status == 0, "\(log.suffix(2_000))")
    }

    @Test func `alerts are accepted and notified while the log is not read`() async throws {
        let receiver = try TestReceiver()
        let program = try RunningProgram(TestNode.configuration(receiver), flags: ["--log.level=debug"])
        let client = HTTPClient()
        // A pipe holds 64 KiB; each alert makes several lines.
        for post in 0..<4 {
            let names = (0..<100).map { "A\(post)-\($0)" + String(repeating: "x", count: 100) }
            _ = try await Self.send(client, program.address, "POST", "/api/v2/alerts", Self.alerts(names))
        }
        var notified: Set<Substring> = []
        while notified.count < 400, let request = await receiver.next() {
            let body = String(decoding: request.body, as: UTF8.self)
            let name = body.firstRange(of: "\"alertname\":\"")?.upperBound ?? body.endIndex
            notified.insert(body[name...].prefix { $0 != "x" })
        }
        let log = program.stop()
        #expect(log.utf8.count > 65_536 && log.hasSuffix("exiting gracefully...\"\n"), "\(log.suffix(300))")
        #expect(log.split(separator: "\n").allSatisfy { $0.hasPrefix("time=") } && program.status == 0)
    }

    @Test func `an error at the start reaches the log`() {
        let directory = TestDirectory()
        let refused = RunningProgram.output([
            "amserver", "--config.file=/none.yml", "--cluster.listen-address=",
            "--storage.path=\(directory.path)",
        ])
        #expect(refused.contains("open /none.yml: no such file"), "\(refused)")
    }

    @Test func `a limit on open files that is too low is refused`() {
        let directory = TestDirectory()
        directory.write("alertmanager.yml", "route: {receiver: a}\nreceivers: [{name: a}]")
        for limit in [8, 31] {
            let refused = RunningProgram.output([
                "sh", "-c", "ulimit -n \(limit); exec \"$@\"", "sh", RunningProgram.path("amserver"),
                "--config.file=\(directory.path)/alertmanager.yml", "--storage.path=\(directory.path)/data",
                "--web.listen-address=127.0.0.1:0", "--cluster.listen-address=",
            ])
            #expect(refused.contains("(ulimit -n) is \(limit), and must be at least 32\"\n"), "\(refused)")
        }
    }

    /// Runs a command without `/proc`. Without a network, too: a server that missed its flags would listen on its
    /// default ports.
    private static func withoutProc(_ command: String) -> String {
        let script = "mount -t tmpfs none /proc && setpriv --securebits=+noroot " + command
        return withRootCapabilities { RunningProgram.output(["unshare", "-m", "-n", "sh", "-c", script]) }
            ?? ""
    }

    @Test func `the arguments are those of the command line`() {
        #expect(ProgramArguments.all == CommandLine.arguments && !ProgramArguments.all.isEmpty)
    }

    @Test(.enabled(if: withoutProc("echo hidden") == "hidden\n", "needs root, to hide /proc"))
    func `every program gets its arguments, even without proc`() {
        for (program, name) in [("amserver", "alertmanager"), ("amtool", "amtool")] {
            let output = Self.withoutProc(RunningProgram.path(program) + " --version")
            #expect(output.hasPrefix(name + ", version"), "\(program): \(output.prefix(300))")
        }
    }

    #if DEBUG
        @Test func `a debug server says that it is not optimized`() {
            let server = RunningProgram.path("amserver")
            let missing = TestDirectory()
            let startup = [
                server, "--config.file=\(missing.path)/none.yml", "--storage.path=\(missing.path)",
                "--web.listen-address=127.0.0.1:0", "--cluster.listen-address=",
            ]
            for command in [[server, "--version"], startup] {
                #expect(RunningProgram.output(command).contains("This build is not optimized."))
            }
        }
    #endif

    @Test func `a preloaded library that sets a variable does not hide the arguments`() {
        let directory = TestDirectory()
        directory.write(
            "agent.c",
            """
            #include <stdlib.h>
            __attribute__((constructor)) static void begin(void) { setenv("SET_BY_THE_AGENT", "1", 1); }
            """)
        let library = directory.path + "/agent.so"
        let built = RunningProgram.output([
            "clang", "-shared", "-fPIC", "-o", library, directory.path + "/agent.c",
        ])
        #expect(built == "")
        let output = RunningProgram.output([
            "env", "LD_PRELOAD=" + library, RunningProgram.path("amtool"), "--version",
        ])
        #expect(output.hasPrefix("amtool, version"), "\(output.prefix(300))")
    }

    @Test func `a limit on file sizes prevents neither posts nor notifications`() async throws {
        let receiver = try TestReceiver()
        let program = try RunningProgram(TestNode.configuration(receiver), largestFile: 256)
        let client = HTTPClient()
        let filler = String(repeating: "x", count: 100_000)
        for number in 0..<8 {
            let alerts = Self.alerts("A\(number)\(filler)")
            _ = try await Self.send(client, program.address, "POST", "/api/v2/alerts", alerts)
        }
        let output = program.readLog(until: "The journal cannot be written")
        _ = try await Self.send(client, program.address, "POST", "/api/v2/alerts", Self.alerts("Late"))
        var isNotified = false
        while !isNotified, let request = await receiver.next() {
            isNotified = String(decoding: request.body, as: UTF8.self).contains("\"alertname\":\"Late\"")
        }
        _ = program.stop()
        #expect(isNotified && program.status == 0, "\(output.suffix(300))")
    }
}

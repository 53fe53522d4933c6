import AMMessages
import Testing

@testable import amtool

/// Tests/Release runs the command against real servers with TLS, a prefix and credentials.
@Suite struct PingTests {
    @Test(arguments: [200, 302, 400, 401, 404, 503])
    func `any status is a response`(status: Int) async {
        let outcome = await FakeMachine { _, _, _ in (status, "") }.run("ping")
        #expect(
            outcome == FakeMachine.Outcome(out: "http://localhost:9093 responds: HTTP status \(status)\n"))
    }

    @Test func `it sends one request without credentials to the server of the environment`() async {
        let machine = FakeMachine(environment: [
            "ALERTMANAGER_URL": "https://user:secret@localhost:8443/alerts/", "ALERTMANAGER_TOKEN": "secret",
        ])
        let outcome = await machine.run("ping")
        #expect(outcome.out == "https://localhost:8443/alerts responds: HTTP status 200\n")
        #expect(machine.requests == ["GET https://localhost:8443/alerts/-/healthy "])
        #expect(machine.authorizations == [.none])
    }

    /// A machine with these command lines, on which only `url` responds.
    private static func machine(
        _ processes: [String], respondingAt url: String = "none", environment: [String: String] = [:]
    ) -> FakeMachine {
        var files = [
            "/etc/flags": "# --web.listen-address=:1\r\n--web.listen-address=:7001\r\n",
            "/proc/1/cwd/flags": "--web.listen-address\n:7002",
        ]
        for (index, command) in processes.enumerated() {
            files["/proc/\(index + 1)/cmdline"] = command.replacing(" ", with: "\0") + "\0"
        }
        return FakeMachine(files: files, environment: environment) { _, target, _ in
            (target == url + "/-/healthy" ? 200 : 0, "")
        }
    }

    private static func asked(by machine: FakeMachine) -> [String] {
        machine.requests.map { $0.replacing("GET http://", with: "").replacing("/-/healthy ", with: "") }
    }

    @Test(arguments: [
        ("/bin/alertmanager --web.listen-address=:9000", "localhost:9000"),
        ("amserver --log.level debug --web.listen-address 0.0.0.0:9000", "localhost:9000"),
        ("/usr/bin/prometheus-alertmanager --web.listen-address=[::]:9000", "localhost:9000"),
        ("./alertmanager.real --web.listen-address=10.0.0.7:9093", "10.0.0.7:9093"),
        ("/run/rosetta/rosetta /bin/alertmanager --web.listen-address=[::1]:9000", "[::1]:9000"),
        ("amserver --web.listen-address=[fe80::1%eth0]:9000", "[fe80::1%25eth0]:9000"),
        ("amserver --web.listen-address=vsock://:9093 --web.listen-address=host:9000", "host:9000"),
        ("amserver @/etc/flags", "localhost:7001"), ("amserver @flags @missing", "localhost:7002"),
    ])
    func `the health check finds the address in a command line`(command: String, address: String) async {
        let machine = Self.machine([command], respondingAt: "http://" + address)
        let outcome = await machine.run("ping", "--find-server")
        #expect(outcome == FakeMachine.Outcome(out: "http://\(address) responds: HTTP status 200\n"))
        #expect(Self.asked(by: machine) == [address])
    }

    @Test func `it tries each address of the servers once, and no other program's`() async {
        let machine = Self.machine([
            "/bin/tini -- /start.sh", "", "/bin/sh /bin/alertmanager --web.listen-address=:9000",
            "amserver --web.listen-address=:9000 --web.listen-address=:9093 --web.listen-address=:9001",
            "/opt/alertmanager/prometheus --config.file alertmanager.yml --web.listen-address=:9090",
            "amserver --cluster.listen-address=:9094 --web.listen-address",
        ])
        let outcome = await machine.run("ping", "--find-server")
        #expect(Self.asked(by: machine) == ["localhost:9000", "localhost:9093", "localhost:9001"])
        #expect(outcome.code == 1 && outcome.errors.ranges(of: "connection refused").count == 3)
    }

    @Test func `it looks for no server without the flag, or with a URL`() async {
        let server = ["amserver --web.listen-address=:9000"]
        let plain = Self.machine(server, respondingAt: "http://localhost:9000")
        #expect(await plain.run("ping").code == 1 && Self.asked(by: plain) == ["localhost:9093"])
        let told = Self.machine(
            server, respondingAt: "http://localhost:9000", environment: ["ALERTMANAGER_URL": "localhost:9093"]
        )
        #expect(await told.run("ping", "--find-server").code == 1 && told.requests.count == 1)
    }

    @Test(arguments: [":9000", "10.0.0.7:9093", ":9000 --web.listen-address=:9001"])
    func `a neighbour on the default address does not respond for the server`(address: String) async {
        let machine = Self.machine(
            ["amserver --web.listen-address=" + address], respondingAt: "http://localhost:9093")
        #expect(await machine.run("ping", "--find-server").code == 1)
        #expect(!Self.asked(by: machine).contains("localhost:9093"))
    }

    @Test(arguments: [
        "", "amserver --config.file=am.yml", "prometheus --web.listen-address=:9090",
        "amserver --web.listen-address=vsock://:9093", "amserver --web.listen-address=:9093",
        "amserver --web.listen-address=:9093 --web.listen-address=:9000",
    ])
    func `it asks only the default if it finds no address, or that one first`(command: String) async {
        let machine = Self.machine([command], respondingAt: "http://localhost:9093")
        #expect(await machine.run("ping", "--find-server").code == 0)
        #expect(Self.asked(by: machine) == ["localhost:9093"])
    }

    @Test func `an invalid URL is an error`() async {
        let outcome = await FakeMachine().run("ping", "--alertmanager.url=http://localhost:port")
        #expect(outcome.code == 1)
        #expect(outcome.errors.contains("invalid port"))
    }
}

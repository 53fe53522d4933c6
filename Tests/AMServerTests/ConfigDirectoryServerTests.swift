import AMConfig
import AMMessages
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

/// The server with `--config.dir` and `--config.expand-env`.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct ConfigDirectoryServerTests {
    private static let main =
        "route: {receiver: duty, group_by: [alertname], group_wait: 1ms}\n"
        + "receivers: [{name: duty}]"

    /// Writes a version of a Secret as the kubelet does: each key is a link into `..data`, which is a link to
    /// the directory of the version.
    private static func mount(
        _ secret: String, _ keys: [String: String], version: Int, in directory: TestDirectory
    ) {
        let base = "\(directory.path)/\(secret)"
        directory.makeDirectory(secret)
        directory.makeDirectory("\(secret)/..v\(version)")
        for (key, text) in keys {
            directory.write("\(secret)/..v\(version)/\(key)", text)
            symlink("..data/\(key)", "\(base)/\(key)")
        }
        symlink("..v\(version)", "\(base)/..data_tmp")
        rename("\(base)/..data_tmp", "\(base)/..data")
    }

    /// What is indented below a line of the example for kube-prometheus-stack.
    private static func example(below heading: String) throws -> String {
        let path = FilePath.join(
            FilePath.directory(of: #filePath), "../../examples/kubernetes/values-on-call.yaml")
        let lines = String(decoding: try FileAccess.system.read(path), as: UTF8.self).split(separator: "\n")
        let indentation = heading.prefix { $0 == " " } + " "
        return lines.drop { $0 != heading }.dropFirst().prefix { $0.hasPrefix(indentation) }
            .joined(separator: "\n")
    }

    @Test func `the example for Kubernetes pages and escalates from mounted Secrets`() async throws {
        let (pager, directory) = (try TestReceiver(), TestDirectory())
        let url = "http://\(pager.address)"
        let file = try Self.example(below: "      on-call.yml: |").replacing("after: 15m", with: "after: 1ms")
        Self.mount("on-call", ["on-call.yml": file], version: 1, in: directory)
        Self.mount(
            "pagers", ["first": url + "/member", "second": url + "/member", "lead": url + "/lead"],
            version: 1,
            in: directory)
        let main = try Self.example(below: "  config:").replacing("group_wait: 30s", with: "group_wait: 1ms")
        let node = try TestNode(main, ["--config.dir=\(directory.path)/on-call"], in: directory)
        defer { node.server.stop() }
        _ = try await node.send(
            "POST", "/api/v2/alerts", #"[{"labels":{"alertname":"A","severity":"critical"}}]"#)
        let targets = [await pager.next()?.target, await pager.next()?.target]
        #expect(Set(targets) == ["/member", "/lead"])
    }

    @Test func `a reload takes a new version, keeps it past a wrong one, and shows no secret`() async throws {
        let (pager, directory) = (try TestReceiver(), TestDirectory())
        func mount(_ version: Int, _ keys: String, name: String = "duty") {
            let file = "receivers:\n- name: \(name)\n  webhook_configs:\n  - {\(keys)}"
            Self.mount("teams", ["db.yml": file], version: version, in: directory)
        }
        let url = "url: 'http://\(pager.address)/${HOOK}'"
        mount(1, url, name: "dutty")
        let node = try TestNode(
            Self.main, ["--config.dir=\(directory.path)/teams", "--config.expand-env"], in: directory
        ) {
            $0.configAdditions.variable = { $0 == "HOOK" ? "hunter2hunter2" : nil }
        }
        defer { node.server.stop() }
        #expect(try await node.get("/api/v2/status").text.contains(#"names the receiver \"dutty\""#))
        #expect(node.log.messages.contains { $0.hasPrefix("WARN") && $0.contains("receiver=dutty") })

        mount(2, url)
        #expect(try await node.send("POST", "/-/reload").status == 200)
        #expect(try await !node.get("/api/v2/status").text.contains("dutty"))

        mount(3, url + ", timeout: '${HOOK}'")
        let rejection = try await node.send("POST", "/-/reload")
        #expect(rejection.status == 500)
        #expect(rejection.text.contains("teams/db.yml:4:"))
        _ = try await node.post("A")
        #expect(await pager.next()?.target == "/hunter2hunter2")

        var shown = node.log.all + [rejection.text]
        for target in ["/api/v2/status", "/api/amserver/v1/status", "/api/amserver/v1/history", "/metrics"] {
            let response = try await node.get(target)
            #expect(response.status == 200, "\(target)")
            shown.append(response.text)
        }
        #expect(shown.filter { $0.contains("hunter") } == [])
    }

    @Test func `a directory that yields no file is in log, status and metrics until it is mended`()
        async throws
    {
        let directory = TestDirectory()
        let file = "receivers: [{name: duty, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]"
        Self.mount("teams", ["on-call": file], version: 1, in: directory)
        let node = try TestNode(Self.main, ["--config.dir=\(directory.path)/teams"], in: directory)
        defer { node.server.stop() }
        #expect(
            try await node.get("/api/v2/status").text.contains("skipped: \(directory.path)/teams/on-call."))
        #expect(try await node.get("/metrics").text.contains("amserver_config_problems 2"))
        #expect(node.log.messages.contains { $0.hasPrefix("WARN") && $0.contains("placeholder-empty") })
        Self.mount("teams", ["on-call.yml": file], version: 2, in: directory)
        #expect(try await node.send("POST", "/-/reload").status == 200)
        #expect(try await node.get("/metrics").text.contains("amserver_config_problems 0"))
        #expect(node.log.messages.contains { $0.contains("Read the files") && $0.contains("on-call.yml") })
    }

    @Test func `check-config and test-receiver read the directory and the variables`() throws {
        let directory = TestDirectory()
        directory.write("main.yml", Self.main)
        Self.mount(
            "te[a]ms", ["db.yml": "receivers: [{name: '${AMSERVER_NEVER_SET}'}]"], version: 1, in: directory)
        let flags = ["--config.dir=\(directory.path)/te[a]ms", "--config.expand-env"]
        let rejection = "te[a]ms/db.yml:1:20: environment variable AMSERVER_NEVER_SET is not set"
        func parsed<Options>(_ set: FlagSet<Options>, _ more: [String]) throws -> Options {
            switch try set.parse(flags + more, readFile: { .failure(FlagError($0)) }) {
            case .run(let options, _, _): return options
            case .print(let text): throw FlagError(text)
            }
        }
        let check = try parsed(
            CheckConfigCommand.flagSet(program: "amserver"), ["\(directory.path)/main.yml"])
        let out = CheckConfigCommand(options: check, environment: .system()).run().out
        #expect(String(decoding: out, as: UTF8.self).contains(rejection))
        let test = try parsed(
            TestReceiverCommand.flagSet(program: "amserver"),
            ["--config.file=\(directory.path)/main.yml", "--receiver=duty"])
        #expect(TestReceiverCommand(options: test, environment: .system()).run().problem.contains(rejection))
    }
}

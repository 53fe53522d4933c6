import AMBytes
import AMCore
import AMMessages
import AMNotify
import AMSystem
import AMTesting
import AMText
import AMWeb
import Glibc
import Testing

@testable import AMConfig
@testable import AMHTTPClient
@testable import AMNet
@testable import AMServer

@Suite(.exclusive, .timeLimit(.minutes(5))) struct EventRecorderTests {
    private static let flags = ["--enable-feature=event-recorder"]
    private static let (startup, shutdown) = ("alertmanagerStartupEvent", "alertmanagerShutdownEvent")

    private static func configuration(_ outputs: String) -> String {
        "route: {receiver: a}\nreceivers: [{name: a}]\nevent_recorder: {\(outputs)}\n"
    }

    private static func events(_ node: TestNode, in file: String) -> [JSONValue] {
        node.directory.read(file).split(separator: 0x0A).compactMap { try? JSONValue(parsing: Array($0)) }
    }

    private static func kind(_ event: JSONValue) -> String { event["data"]?.object?.first?.0 ?? "" }

    /// An event as text, without what differs from run to run.
    private static func stable(_ value: JSONValue, key: String = "") -> String {
        if let members = value.object {
            return "{" + members.map { "\($0):\(stable($1, key: $0))" }.joined(separator: ",") + "}"
        }
        if let elements = value.array {
            let texts = elements.map { stable($0) }
            return "[" + (key == "mutedAlerts" ? texts.sorted() : texts).joined(separator: ",") + "]"
        }
        guard let text = value.string else { return "\(value)" }
        let isOfRun = ["@timestamp", "instance", "version", "buildContext", "id", "groupUuid"].contains(key)
        let isClockTime = key.hasSuffix("At") && !text.contains("T00:00:00")
        return isOfRun || isClockTime || (key == "flushId" && text != "1") ? "*" : text
    }

    @Test func `the events are those that Alertmanager recorded`() async throws {
        let vector = try VectorFile.json("events/recorded.json")
        func text(_ key: String) -> String { vector[key]?.string ?? "" }
        let receiver = try TestReceiver()
        let node = try TestNode(
            text("configuration").replacing("RECEIVER", with: receiver.address), Self.flags)
        _ = try await node.send("POST", "/api/v2/silences", text("silence"))
        let id = try await node.send("POST", "/api/v2/silences", text("pendingSilence")).text.split(
            separator: "\"")[3]
        _ = try await node.send(
            "POST", "/api/v2/silences", "{\"id\":\"\(id)\"," + text("pendingSilence").dropFirst())
        for key in ["alerts", "end"] {
            _ = try await node.send("POST", "/api/v2/alerts", text(key))
            _ = await receiver.next()
        }
        let labels =
            #"{event_type="alert_resolved",output="file:\#(node.directory.path)/events",result="success"}"#
        try await pollWhile { try await node.metric("alertmanager_events_recorded_total" + labels) == nil }
        node.server.stop()
        let ours = Set(Self.events(node, in: "events").map { Self.stable($0) })
        let captured = vector["events"]?.array ?? []
        let differences = ours.symmetricDifference(captured.map { Self.stable($0) }).sorted()
        #expect(Set(captured.map(Self.kind)).count == 10)
        #expect(differences.map { (ours.contains($0) ? "extra " : "missing ") + $0 } == [])
    }

    @Test func `an output with a name gets the second schema, beside one without`() async throws {
        let receiver = try TestReceiver()
        let node = try TestNode(
            """
            route: {receiver: a, group_wait: 1ms, group_interval: 50ms}
            receivers: [{name: a, webhook_configs: [{url: 'http://\(receiver.address)', send_resolved: false}]}]
            event_recorder: {file_outputs: [{path: one}, {name: new, path: two}]}
            """, Self.flags)
        let silence = try VectorFile.json("events/recorded.json")["silence"]?.string ?? ""
        _ = try await node.send(
            "POST", "/api/v2/silences", #"{"annotations":{"ticket":"7"},"# + silence.dropFirst())
        let alerts = """
            [{"labels":{"alertname":"Down"}},{"labels":{"alertname":"Quiet"}},
             {"labels":{"alertname":"Over"},"endsAt":"\(SystemClock.now().wall.apiText())"}]
            """
        _ = try await node.send("POST", "/api/v2/alerts", alerts)
        let labels = #"{event_type="notification",output="file:new",result="success"}"#
        try await pollWhile { try await node.metric("alertmanager_events_recorded_total" + labels) == nil }
        node.server.stop()
        func first(_ kind: String, in file: String) -> JSONValue? {
            Self.events(node, in: file).compactMap { $0["data"]?[kind] }.first
        }
        let sent = try #require(first("notification", in: "two"))
        for (index, (name, list)) in [("Down", "firing"), ("Over", "resolved"), ("Quiet", "muted")]
            .enumerated()
        {
            let fingerprint = JSONValue.string(String(Fingerprint(of: ["alertname": name]).rawValue))
            let alert = sent["alerts"]?[index]
            #expect(alert?["details"]?["labels"]?["alertname"]?.string == name)
            #expect(alert?["fingerprint"] == fingerprint)
            #expect(sent[list + "Alerts"] == .array([.object([("fingerprint", fingerprint)])]))
        }
        #expect(first("silenceCreated", in: "two")?["silence"]?["annotations"]?["ticket"]?.string == "7")
        #expect(first("notification", in: "one")?["alerts"]?.array?.map { $0["hash"] != nil } == [true])
    }

    @Test func `a renamed file is made anew, and a reload replaces all outputs or none`() async throws {
        let node = try TestNode(Self.configuration("file_outputs: [{path: one}]"), Self.flags)
        func reload(_ files: String) async throws {
            node.directory.write("alertmanager.yml", Self.configuration("file_outputs: [\(files)]"))
            #expect(try await node.send("POST", "/-/reload").status == 200)
        }
        try await pollWhile { Self.events(node, in: "one").isEmpty }
        rename(node.directory.path + "/one", node.directory.path + "/old")
        try await reload("{path: two}, {path: missing/three}")
        _ = try await node.silence("A")
        try await reload("{path: two}")
        node.server.stop()
        let kinds = ["old", "one", "two"].map { Self.events(node, in: $0).map(Self.kind) }
        #expect(kinds == [[Self.startup], ["silenceCreated"], [Self.shutdown]])
        #expect(node.log.messages.contains { $0.contains("missing/three: no such file or directory") })
    }

    @Test func `without the feature the section has no effect`() throws {
        let node = try TestNode(Self.configuration("file_outputs: [{path: one}]"))
        node.server.stop()
        #expect(node.directory.read("one") == [])
    }

    @Test(arguments: [
        ("batch_max_events: 3", [3, 1]), ("batch_max_bytes: 10", [1, 1, 1, 1]), ("timeout: 1m", [4]),
    ])
    func `a batch ends when it is full, and at the stop`(setting: String, sizes: [Int]) async throws {
        let receiver = try TestReceiver()
        let output =
            "url: 'http://\(receiver.address)', workers: 1, batch: true, batch_flush_interval: 1h, \(setting)"
        let node = try TestNode(Self.configuration("webhook_outputs: [{\(output)}]"), Self.flags)
        _ = try await node.post("A")
        node.server.stop()
        for size in sizes {
            #expect(try JSONValue(parsing: await receiver.next()?.body ?? []).array?.count == size)
        }
    }

    @Test(arguments: [false, true]) func `a request is repeated, then dropped and counted`(isBatch: Bool)
        async throws
    {
        let receiver = try TestReceiver(status: 500)
        let output = """
            url: 'http://\(receiver.address)/in/secret-path?key=hidden', max_retries: 2, retry_backoff: 1ms, batch: \(isBatch), \
            http_config: {authorization: {credentials: hidden}}
            """
        let node = try TestNode(Self.configuration("webhook_outputs: [{\(output)}]"), Self.flags)
        let drops =
            #"alertmanager_event_output_drops_total{output="webhook:http://\#(receiver.address)"}"#
        try await pollWhile { try await node.metric(drops) != 1 }
        let connections = #"net_conntrack_dialer_conn_attempted_total{dialer_name="eventrecorder"}"#
        #expect(try await node.metric(connections) != nil)
        node.server.stop()
        for expected in [Self.startup, Self.startup, Self.shutdown] {
            let request = try #require(await receiver.next())
            let body = try JSONValue(parsing: request.body)
            #expect(Self.kind(isBatch ? body[0] ?? .null : body) == expected)
            #expect(request.headers["Authorization"] == "Bearer hidden")
        }
        #expect(!node.log.all.joined().contains("hidden"))
        #expect(!node.log.all.joined().contains("secret-path"))
    }

    @Test func `webhooks on one host are numbered in the metrics, and keep their numbers at a reload`()
        async throws
    {
        let receiver = try TestReceiver(status: 500)
        func configuration(_ paths: [String]) -> String {
            let outputs = paths.map { "{url: 'http://\(receiver.address)/hush-\($0)', max_retries: 1}" }
            return Self.configuration("webhook_outputs: [\(outputs.joined(separator: ", "))]")
        }
        let node = try TestNode(configuration(["a", "b"]), Self.flags)
        defer { node.server.stop() }
        func drops(_ number: String) async throws -> Double? {
            let output = "webhook:http://\(receiver.address)\(number)"
            return try await node.metric("alertmanager_event_output_drops_total{output=\"\(output)\"}")
        }
        for number in ["", "#2"] { try await pollWhile { try await drops(number) != 1 } }
        node.directory.write("alertmanager.yml", configuration(["b", "c"]))
        #expect(try await node.send("POST", "/-/reload").status == 200)
        _ = try await node.silence("A")
        for number in ["", "#2"] { try await pollWhile { try await drops(number) != 2 } }
        #expect(try await drops("#3") == nil)
        #expect(try await !node.get("/metrics").text.contains("hush"))
    }

    /// Reads a named pipe to its end, on a thread.
    private static func drain(_ path: String) -> ConditionLock<[UInt8]?> {
        let result = ConditionLock<[UInt8]?>(nil)
        SystemThread.detached {
            let bytes = (try? SystemFile.read(path, limit: 1 << 30)) ?? []
            result.change { $0 = bytes }
        }
        return result
    }

    @Test func `an output that hangs holds up no response and no other output, also after a reload`()
        async throws
    {
        let directory = TestDirectory()
        // Opening a named pipe waits for its reader.
        mkfifo(directory.path + "/pipe", 0o600)
        let node = try TestNode(
            Self.configuration("file_outputs: [{path: pipe}, {path: one}]"), Self.flags, in: directory)
        #expect(try await node.silence("A").status == 200)
        try await pollWhile { Self.events(node, in: "one").count < 2 }
        directory.write("alertmanager.yml", Self.configuration("file_outputs: [{path: pipe}, {path: two}]"))
        #expect(try await node.send("POST", "/-/reload").status == 200)
        _ = try await node.silence("B")
        try await pollWhile { Self.events(node, in: "two").isEmpty }
        let piped = Self.drain(directory.path + "/pipe")
        node.server.stop()
        let lines = piped.wait { $0 }.split(separator: 0x0A)
        let kinds = try lines.map { Self.kind(try JSONValue(parsing: Array($0))) }
        #expect(kinds == [Self.startup, "silenceCreated", "silenceCreated", Self.shutdown])
    }

    @Test func `a storm costs a stalled output no notification, and each loss is counted and logged`()
        async throws
    {
        let (directory, log) = (TestDirectory(), TestLog())
        mkfifo(directory.path + "/pipe", 0o600)
        var settings = EventRecorderSettings()
        settings.files = [.init(path: directory.path + "/pipe")]
        let sink = log.sink()
        let recorder = EventRecorder(settings, client: HTTPClient()) { sink.write($0) }
        let storm = Array(repeating: SampleEvents.frequent(SampleEvents.megabyte), count: 100)
        for _ in 0..<3 { recorder.submit(EventBatch(storm + [SampleEvents.notification()], at: .epoch)) }
        let dropped = try #require(recorder.stats.dropped["inhibition_muted_alert"])
        #expect(Int(dropped) + recorder.stats.queueLength == 304)
        #expect(log.messages.count { $0.contains("Events were dropped") } == 1)
        let piped = Self.drain(directory.path + "/pipe")
        try await pollWhile { recorder.stats.outputs.values.first?.accepted["notification"] != 3 }
        recorder.close()
        let stats = recorder.stats
        let logged = log.messages.compactMap { line in
            line.firstRange(of: "events=").flatMap {
                UInt64(line[$0.upperBound...].prefix(while: \.isNumber))
            }
        }
        #expect(stats.dropped["notification"] == 0)
        #expect(logged.reduce(0, +) == stats.dropped.values.reduce(0, +))
        #expect(!piped.wait { $0 }.isEmpty)
    }

    @Test func `a webhook gets each event of a burst`() async throws {
        let receiver = try TestReceiver()
        var settings = EventRecorderSettings()
        var webhook = EventRecorderSettings.WebhookOutput()
        webhook.url = try WebURL("http://\(receiver.address)")
        (webhook.batch, webhook.batchMaxEvents, webhook.workers) = (true, 1, 2)
        settings.webhooks = [webhook]
        let client = HTTPClient()
        let recorder = EventRecorder(settings, client: client) { _ in }
        let storm = Array(repeating: SampleEvents.frequent(), count: 1_500)
        recorder.submit(EventBatch(storm + [SampleEvents.notification()], at: .epoch))
        var kinds: [String] = []
        for await request in receiver.requests.prefix(1_502) {
            kinds.append(Self.kind(try JSONValue(parsing: request.body)[0] ?? .null))
        }
        recorder.close()
        #expect(kinds.contains("notification"))
        #expect(recorder.stats.outputs.values.map(\.dropped) == [0])
    }

    @Test func `protobuf has the field numbers of the schema`() {
        var schema = EventSchema(instance: "h", seed: 0)
        schema.position = 2
        let event = schema.shutdown(at: Timestamp(seconds: 5, nanoseconds: 7))
        #expect(Hex.encode(event.protobuf) == "0a0408051007" + "120168" + "1a021200" + "2002")
    }

    @Test(arguments: ["format: json", "format: protobuf, acks: all, compression: zstd"])
    func `Kafka gets the events in order, with the machine's name as their key`(settings: String) async throws
    {
        let kafka = try MockKafka(topic: "events")
        let output = "brokers: ['\(kafka.address)'], topic: events, \(settings)"
        let node = try TestNode(Self.configuration("kafka_outputs: [{\(output)}]"), Self.flags)
        defer { withExtendedLifetime(kafka) { node.server.stop() } }
        _ = try await node.post("A")
        for (kind, tag) in [(Self.startup, UInt8(0x0A)), ("alertCreated", 0x1A), ("alertGrouped", 0x2A)] {
            let (key, value) = try #require(try kafka.next())
            #expect(key == Array(HostName.current().utf8))
            if settings.contains("json") {
                #expect(Self.kind(try JSONValue(parsing: value)) == kind)
            } else {
                // After the instance come the tag and length of the data, and then the tag of its kind.
                let data = value[try #require(value.firstRange(of: key + [0x1A])).upperBound...]
                #expect(data.drop { $0 >= 0x80 }.dropFirst().first == tag)
            }
        }
    }

    @Test func `what a broker refuses is counted`() async throws {
        let kafka = try MockKafka(topic: "events")
        let notAuthorized: CInt = 29
        try kafka.rejectNextRequest(code: notAuthorized)
        let node = try TestNode(
            Self.configuration("kafka_outputs: [{brokers: ['\(kafka.address)'], topic: events}]"), Self.flags)
        let labels = #"{error_type="broker",output="kafka:\#(kafka.address)/events"}"#
        try await pollWhile {
            try await node.metric("alertmanager_event_kafka_produce_errors_total" + labels) != 1
        }
        withExtendedLifetime(kafka) { node.server.stop() }
        #expect(node.log.messages.contains { $0.contains("Topic authorization failed") })
    }

    @Test func `a missing librdkafka is named with its package`() {
        let failure = #expect(throws: KafkaFailure.self) { try KafkaLibrary(named: "libmissing.so") }
        #expect(failure?.text.contains("librdkafka (Debian package librdkafka1)") == true)
    }
}

import AMConfig
import AMCore
import AMEngineTesting
import AMMessages
import AMNotify
import AMTesting
import AMText

/// A captured case, replayed in simulated time by the engine, the loader and the integrations: the whole
/// server without its sockets.
struct ReplayCase {
    /// `INTEGRATION/NAME`.
    let name: String
    let json: JSONValue
    let network: ReplayNetwork
    private(set) var value: Alertmanager
    private(set) var logs: [LogLine] = []
    private var disk = JournalContents()
    private var check = EngineCheck()
    private var now: Now
    private var wakeAt: SteadyTime?
    private var integrations: [String: any Integration] = [:]
    private var pending: [(at: SteadyTime, outcome: DeliveryOutcome)] = []
    private var nextRequest: UInt64 = 1

    private static let start = Now(wall: ReplayTokens.start, steady: SteadyTime(nanoseconds: 1_000_000_000))

    /// Loads a case from its path below `notify`.
    /// - Parameter edit: Changes the case's configuration.
    /// - Throws: `ConfigError` if this build cannot load the configuration.
    init(_ file: String, edit: (String) -> String = { $0 }) throws {
        name = String(file.dropLast(".json".count))
        json = try VectorFile.json("notify/" + file)
        now = Self.start
        var variables: [String: String] = [:]
        for (variable, text) in json["env"]?.object ?? [] {
            variables[variable] = ReplayTokens.filled(text.string ?? "")
        }
        network = ReplayNetwork(
            rules: try (json["script"]?["http"]?.array ?? []).map { try ReplayNetwork.Rule($0) },
            mail: json["script"]?["smtp"], variables: variables)
        network.write(ReplayTokens.directory + "/ca.pem", "-----BEGIN CERTIFICATE-----\n")
        for (file, text) in json["files"]?.object ?? [] {
            network.write(ReplayTokens.directory + "/" + file, ReplayTokens.filled(text.string ?? ""))
        }
        let loader = ConfigurationLoader(
            catalogue: .known,
            environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }))
        let text = edit(ReplayTokens.filled(json["config"]?.string ?? ""))
        let configuration = try loader.load(Array(text.utf8), directory: ReplayTokens.directory)
        for receiver in configuration.receivers {
            for ready in try receiver.build(IntegrationResources(files: network.files)) {
                let reference = ready.reference
                let key = "\(receiver.name)/\(reference.kind)[\(reference.index)]"
                integrations[key] = ready.integration
            }
        }
        value = Alertmanager(
            options: EngineOptions(dispatchAt: now.steady), settings: configuration.settings,
            randomSource: SeededRandom(seed: 5),
            now: now)
        wakeAt = now.steady
    }

    /// Cases that differ for every integration: Alertmanager gives up at 429, AMServer retries.
    static let retriedAfter429: Set<String> = [
        "discord/status-429", "mattermost/status-429", "msteams/status-429", "msteamsv2/status-429",
        "pagerduty/v1-status-429", "pushover/status-429", "rocketchat/status-429", "slack/status-429",
        "victorops/status-429", "webex/status-429", "webhook/status-429",
    ]

    /// Replays every captured case of an integration. It returns the differences, each with the name of its
    /// case. Empty if there are none.
    static func faults(of integration: String, except different: [String] = []) async throws -> [String] {
        var faults: [String] = []
        for file in try VectorFile.list("notify/" + integration) where file.hasSuffix(".json") {
            let name = String(file.dropLast(".json".count))
            if different.contains(name) || retriedAfter429.contains("\(integration)/\(name)") { continue }
            do {
                var replay = try ReplayCase(integration + "/" + file)
                try await replay.play()
                faults += replay.differences()
            } catch let error as ConfigError {
                faults.append("\(integration)/\(file): refused: \(error.text)")
            }
        }
        return faults
    }

    /// Plays all steps, and then waits for `extra`.
    mutating func play(thenWaiting extra: GoDuration = .zero) async throws {
        for step in json["input"]?["steps"]?.array ?? [] {
            if let alerts = step["post"]?.array {
                await advance(to: Self.start.steady + Self.seconds(step["at"]))
                try await post(alerts)
            }
            for (file, text) in step["write"]?.object ?? [] {
                network.write(ReplayTokens.directory + "/" + file, ReplayTokens.filled(text.string ?? ""))
            }
            if let count = step["wait_requests"]?.integer {
                let end = now.steady + Self.seconds(step["timeout"], default: 15)
                while network.arrivals < count, let next = nextEvent, next <= end { await advance(to: next) }
            }
            await advance(to: now.steady + Self.seconds(step["sleep"]))
        }
        if extra > .zero { await advance(to: now.steady + extra) }
    }

    private static func seconds(_ value: JSONValue?, default other: Double = 0) -> GoDuration {
        GoDuration(nanoseconds: Int64((value?.double ?? other) * 1e9))
    }

    private mutating func post(_ alerts: [JSONValue]) async throws {
        var builder = AlertBatchBuilder(dialect: .fallback)
        for alert in alerts {
            func labels(_ key: String) -> LabelSet {
                LabelSet((alert[key]?.object ?? []).map { Label($0.0, $0.1.string ?? "") })
            }
            // The offsets of times become part of the body. A plain alert would lose them.
            let times = try ["startsAt", "endsAt"].map { key -> PostedTime? in
                guard let text = alert[key]?.string else { return nil }
                let parsed = try Timestamp.parseAPI(ReplayTokens.filled(text))
                return PostedTime(parsed.moment, offset: Int16(parsed.offsetSeconds / 60))
            }
            let source = alert["generatorURL"]?.string ?? ""
            let plain = PlainAlert(
                labels: labels("labels"), annotations: labels("annotations"), generatorURL: source)
            builder.add(plain, startsAt: times[0], endsAt: times[1])
        }
        let batch = builder.finish(
            now: now.wall, localOffset: 0, resolveTimeout: value.settings.resolveTimeout)
        nextRequest += 1
        await turn([.alerts(batch, RequestID(number: nextRequest))])
    }

    private var nextEvent: SteadyTime? {
        let ends = pending.map(\.at)
        return [wakeAt, ends.min()].compactMap { $0 }.min()
    }

    private mutating func advance(to end: SteadyTime) async {
        while let next = nextEvent, next <= end {
            move(to: max(next, now.steady))
            let due = pending.filter { $0.at <= now.steady }
            pending.removeAll { $0.at <= now.steady }
            await turn(due.map { .delivered($0.outcome) } + [.wake])
        }
        move(to: max(end, now.steady))
    }

    private mutating func move(to steady: SteadyTime) {
        now = Now(wall: now.wall + (steady - now.steady), steady: steady)
        network.setNow(steady)
    }

    private mutating func turn(_ inputs: [Input]) async {
        let turn = value.turn(inputs, at: now)
        for change in turn.changes { disk.apply(change) }
        check.verify(value, disk, after: turn)
        wakeAt = turn.wakeAt
        for effect in turn.effects {
            switch effect {
            case .reply: break
            case .deliver(let notification): await deliver(notification)
            case .cancel(let id): pending.removeAll { $0.outcome.id == id }
            case .log(let line): logs.append(line)
            default: break
            }
        }
    }

    private mutating func deliver(_ notification: Notification) async {
        let key =
            "\(notification.receiver)/\(notification.integration.kind)[\(notification.integration.index)]"
        guard let integration = integrations[key] else { return }
        _ = network.takeDelay()
        let ending = await DeliveryAttempt.make(
            notification, by: integration, over: network.context(start: Self.start.steady))
        logs += network.takeLines()
        let delay = network.takeDelay()
        let outcome = DeliveryOutcome(
            id: notification.id, result: ending.result, seconds: delay.inSeconds,
            retryAfter: ending.retryAfter)
        pending.append((now.steady + delay, outcome))
    }
}

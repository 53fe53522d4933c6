import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMSystem
import AMTemplate
import AMText

/// `amserver test-receiver`: sends a test alert to a receiver, through the integrations that the
/// configuration gives it, or shows what would be sent.
struct TestReceiverCommand {
    typealias Report = CheckConfigCommand.CommandResult

    struct Options {
        var configFile = ""
        var additions = ConfigAdditions.ofProcess
        var receiver = ""
        /// `KIND` or `KIND[INDEX]`, or empty for all integrations.
        var integration = ""
        /// Each has the form `NAME=VALUE`.
        var labels: [String] = []
        var annotations: [String] = []
        var isResolved = false
        var isDryRun = false
        var externalURL = ""
        var ackURL = ""
        var timeout = GoDuration.zero
        var features = ""
    }

    /// The parts of the system that the command uses.
    struct Environment {
        var files: FileAccess
        var zones: ZoneDatabase
        var now: () -> Now
        /// Creates the context in which integrations run, given the server's external URL.
        var context: (_ externalURL: String) -> IntegrationContext
        /// Gets a message for standard error that does not affect the exit code.
        var warn: (String) -> Void = { _ in }
    }

    let options: Options
    let environment: Environment

    /// The extra time that the command waits for an outcome after `--timeout` has passed.
    private static let grace = GoDuration.seconds(2)
    /// How long to poll for the delivery status of a call or an SMS. Carriers reject most within seconds.
    private static let maxInquiryDuration = GoDuration.seconds(10)

    static func flagSet(program: String) -> FlagSet<Options> {
        var command = Command<Options>(
            "\(program) test-receiver",
            help: """
                Sends a test notification through each integration of a receiver, and reports the responses. \
                Exit codes: 0 if all accepted it, 1 if one did not or Slack's blocks failed, 2 if the \
                command line or the configuration is wrong.
                """)
        command.flags = [
            .string(
                "config.file", \.configFile, default: "alertmanager.yml", help: "The configuration file."),
            .string("receiver", \.receiver, help: "The receiver to notify; no route needs to name it.")
                .required(),
            .string(
                "integration", \.integration, default: "",
                help: "One of its integrations, KIND or KIND[INDEX], such as webhook[0]; by default all."),
            .strings(
                "alert", \.labels, help: "A label of the alert, NAME=VALUE; may be repeated."
            ).placeholder("NAME=VALUE"),
            .strings(
                "annotation", \.annotations,
                help: "An annotation of the alert, NAME=VALUE; may be repeated."
            ).placeholder("NAME=VALUE"),
            .toggle("resolved", \.isResolved, help: "Send the alert as resolved."),
            .toggle(
                "dry-run", \.isDryRun, help: "Send nothing; show what would be sent, secrets hidden."),
            .string(
                "web.external-url", \.externalURL, default: "",
                help: "The server's external URL, for links in the message."),
            .string(
                "web.ack-url", \.ackURL, default: "",
                help: "The server's URL for buttons; by default --web.external-url."),
            .value(
                "timeout", \.timeout, default: "30s",
                help: "The timeout for each integration; 0: no limit."
            ) { text in
                do throws(TimeError) {
                    let limit = try GoDuration.parseFlag(text)
                    return limit == .zero ? GoDuration(nanoseconds: .max) : limit
                } catch {
                    throw FlagError(error.text)
                }
            },
            .string(
                "enable-feature", \.features, default: "",
                help: "Features of the server that affect matchers: classic-mode, utf8-strict-mode."),
        ]
        command.flags += ConfigAdditions.flags(\.additions)
        return FlagSet(command, version: Version.text, initial: Options())
    }

    /// Sends the notifications and reports the outcomes.
    func run() -> Report {
        do throws(StartFailure) {
            return try notified()
        } catch {
            return Report(problem: error.text, code: 2)
        }
    }

    private func notified() throws(StartFailure) -> Report {
        guard options.timeout > .zero else { throw StartFailure("--timeout must not be negative") }
        let external = try ExternalURL.determine(options.externalURL, listen: ":9093").url
        let ackBaseURL = try ExternalURL.baseOfLinks(options.ackURL, external: external)
        let now = environment.now()
        let alert = TestAlert(
            labels: try Self.labels(options.labels, of: "alert"),
            annotations: try Self.labels(options.annotations, of: "annotation"),
            isResolved: options.isResolved, source: external, at: now.wall)
        let configuration = try configuration()
        let (loaded, receiver) = try load(configuration)
        let end = now.steady + options.timeout
        let route = Self.route(to: receiver, for: alert.alert.labels, in: loaded.settings)
        let runs = try integrations(of: receiver).enumerated().map { index, integration in
            Run(
                notification: alert.notification(
                    to: receiver, integration, on: route, number: UInt64(index), until: end),
                dryRun: options.isDryRun ? DryRun(hiding: DryRunSecrets(of: configuration)) : nil)
        }
        var context = environment.context(external)
        context.ackBaseURL = ackBaseURL
        let outcomes = send(runs, by: loaded, in: context, until: end)
        return report(runs, outcomes, inquire(runs, in: context, until: end))
    }
}

// The configuration.
extension TestReceiverCommand {
    private static func labels(_ texts: [String], of flag: String) throws(StartFailure) -> [Label] {
        var labels: [Label] = []
        for text in texts {
            guard let separator = text.firstIndex(of: "="), separator > text.startIndex else {
                throw StartFailure("--\(flag) wants NAME=VALUE, not \(Quote.quote(text))")
            }
            labels.append(Label(String(text[..<separator]), String(text[text.index(after: separator)...])))
        }
        return labels
    }

    private func configuration() throws(StartFailure) -> Configuration<any Integration> {
        let loader = ConfigurationLoader(
            catalogue: .known,
            environment: DecodingEnvironment(
                dialect: try FeatureFlags(options.features).dialect, zones: environment.zones))
        do throws(ConfigError) {
            return try loader.load(
                path: options.configFile, adding: options.additions, files: environment.files)
        } catch {
            throw LoadFailure(step: .reading, text: error.text).asStartFailure
        }
    }

    /// The receiver that the options name, with its integrations. No route needs to name it.
    private func load(
        _ configuration: Configuration<any Integration>
    ) throws(StartFailure) -> (LoadedConfiguration, Receiver) {
        let receivers = configuration.settings.receivers
        guard let receiver = receivers.first(where: { $0.name.sameBytes(as: options.receiver) }) else {
            let names = receivers.map(\.name).joined(separator: ", ")
            throw StartFailure(
                "there is no receiver \(Quote.quote(options.receiver)); there are: \(names)")
        }
        let templates: TemplateSet
        do throws(TextFailure) {
            templates = try TemplateLoading(zones: environment.zones).load(
                configuration.templates, files: environment.files,
                warn: { environment.warn($1.message(in: $0)) })
        } catch {
            throw StartFailure("failed to parse templates: \(error.text)")
        }
        if let participants = configuration.settings.schedule(named: receiver.name)?.participants {
            throw StartFailure(
                "\(Quote.quote(receiver.name)) is an on-call receiver; test its participants: "
                    + participants.joined(separator: ", "))
        }
        do throws(LoadedConfiguration.ReceiverError) {
            let resources = IntegrationResources(files: environment.files, templates: templates)
            let loaded = try LoadedConfiguration(configuration, resources, receivers: [receiver.name])
            return (loaded, receiver)
        } catch {
            throw StartFailure(error.text)
        }
    }

    /// Returns the first route to the receiver that the labels match, or else its first route. Routes that
    /// reach it through a schedule or an escalation step count too.
    private static func route(to receiver: Receiver, for labels: LabelSet, in settings: Settings) -> Route? {
        let table = RouteTable(settings)
        let candidates =
            StandaloneRouter(settings).match(labels) + Array(table.entries.prefix(table.treeCount))
        return candidates.first { entry in entry.recipients.contains { $0.name.sameBytes(as: receiver.name) }
        }?.route
    }

    /// Returns the receiver's integrations that `--integration` selects.
    private func integrations(of receiver: Receiver) throws(StartFailure) -> [IntegrationRef] {
        let all = receiver.integrations
        guard !all.isEmpty else {
            throw StartFailure("the receiver \(Quote.quote(receiver.name)) has no integrations")
        }
        let chosen = all.filter { ["", $0.kind, Self.name($0)].contains(options.integration) }
        guard !chosen.isEmpty else {
            let names = all.map(Self.name).joined(separator: ", ")
            let given = Quote.quote(options.integration)
            throw StartFailure("the receiver has no integration \(given); it has: \(names)")
        }
        return chosen
    }

    private static func name(_ reference: IntegrationRef) -> String {
        "\(reference.kind)[\(reference.index)]"
    }
}

// Delivery.
extension TestReceiverCommand {
    /// A notification for one integration.
    private struct Run {
        var notification: Notification
        /// Records the messages instead of sending them. Nil if they are really sent.
        var dryRun: DryRun?
        /// The delivery status query. Set once a service that supports such queries has accepted the
        /// notification.
        let question = ConditionLock<StatusRequest?>(nil)
        /// Why the ordinary message has replaced Slack's blocks, or nil if it has not.
        let blocksError = ConditionLock<String?>(nil)

        var isReported: Bool {
            notification.integration.sendResolved || !notification.alerts.allSatisfy(\.isResolved)
        }
    }

    /// Sends all notifications at the same time, as the server does.
    /// - Returns: One outcome for each run. It is nil if the attempt timed out or nothing was sent.
    private func send(
        _ runs: [Run], by configuration: LoadedConfiguration, in context: IntegrationContext,
        until end: SteadyTime
    ) -> [DeliveryOutcome?] {
        let outcomes = ConditionLock<[DeliveryID: DeliveryOutcome]>([:])
        let configurations = ConfigurationStore(configuration)
        let senders = runs.map { run in
            var context = run.dryRun?.recordingContext(in: context) ?? context
            context.reportTemplateFailure = {
                [report = context.reportTemplateFailure, kept = run.blocksError] notification, failure in
                guard failure.isBlocksFallback else { return report(notification, failure) }
                kept.change { $0 = failure.error }
            }
            let sender = NotificationSender(
                configurations, in: context,
                follow: { [kept = run.question] question, _ in kept.change { $0 = question } },
                report: { outcome in outcomes.change { $0[outcome.id] = outcome } })
            if run.isReported { sender.deliver(run.notification) }
            return sender
        }
        return zip(runs, senders).map { run, sender in
            guard run.isReported else { return nil }
            defer { sender.cancel(run.notification.id) }
            return outcomes.wait(until: end + Self.grace) { $0[run.notification.id] }
        }
    }

    /// Polls the services concurrently for the delivery status of the notifications that they accepted.
    private func inquire(_ runs: [Run], in context: IntegrationContext, until end: SteadyTime)
        -> [DeliveryID: MessageStatus]
    {
        let limit = min(end - environment.now().steady, Self.maxInquiryDuration)
        let questions = runs.filter { $0.dryRun == nil }.compactMap { run in
            run.question.withLock { $0 }.map { (run.notification.id, $0) }
        }
        return StatusInquiries.wait(for: questions, over: context, atMost: limit)
    }

    private func report(
        _ runs: [Run], _ outcomes: [DeliveryOutcome?], _ statuses: [DeliveryID: MessageStatus]
    ) -> Report {
        var report = Report()
        for (run, outcome) in zip(runs, outcomes) {
            let name = Self.name(run.notification.integration)
            guard run.isReported else {
                report.out += Array("\(name): nothing is sent, send_resolved is false\n".utf8)
                continue
            }
            var failure = "no outcome within \(options.timeout)"
            var isTaken = false
            switch outcome?.result {
            case .delivered: isTaken = true
            case .failed(let text, let retry, _):
                let wait = outcome?.retryAfter ?? .zero
                let pause = wait > .zero ? ", not before \(wait)" : ""
                failure = retry ? "\(text) (the server would try again\(pause))" : text
            case nil: break
            }
            if !isTaken || outcome?.unreached != nil { report.code = 1 }
            if let dryRun = run.dryRun {
                report.out += Self.shown(dryRun, name, isTaken ? nil : failure)
            } else {
                let success = outcome?.unreached.map { "partly accepted: \($0)" } ?? "accepted"
                report.out += Array("\(name): \(isTaken ? success : "failed: \(failure)")\n".utf8)
            }
            if let error = run.blocksError.withLock({ $0 }) {
                report.code = 1
                report.out += Array(
                    "\(name): the blocks failed, so the ordinary message is used: \(error)\n".utf8)
            }
            guard let status = statuses[run.notification.id] else { continue }
            if case .failed = status { report.code = 1 }
            if case .unanswered = status { report.code = 1 }
            report.out += Array("\(name): \(Self.text(status))\n".utf8)
        }
        return report
    }

    private static func text(_ status: MessageStatus) -> String {
        switch status {
        case .pending(let name): "its status is still \(name)"
        case .ended(let name): "its status is \(name)"
        case .failed(let cause), .unanswered(let cause): "did not arrive: \(cause)"
        case .unknown(let cause): "its status is not known: \(cause)"
        }
    }

    /// The report of a dry run.
    private static func shown(_ dryRun: DryRun, _ name: String, _ failure: String?) -> [UInt8] {
        let count = dryRun.count
        var out: [UInt8] = []
        if count > 0 {
            out += Array("\(name): would send this\(count > 1 ? ", one after the other" : "")\n\n".utf8)
            out += dryRun.script + [0x0A]
        }
        if count > 1 {
            out += Array(
                "\(name): later requests depend on the responses, which were simulated\n".utf8)
        }
        if let failure {
            let message =
                count > 0 ? "would fail with these simulated responses" : "failed before anything was sent"
            out += Array("\(name): \(message): \(dryRun.redacted(failure))\n".utf8)
        }
        return out
    }
}

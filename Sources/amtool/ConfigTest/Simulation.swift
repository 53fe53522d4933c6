import AMConfig
import AMCore
import AMNotify
import AMText
import Synchronization

/// A server in simulated time: the engine with the integrations of a configuration. Requests are recorded
/// and not sent, and each of them succeeds at once, except in an outage.
struct Simulation {
    struct Setup: Sendable {
        var configuration: LoadedConfiguration
        /// What to hide in the recorded requests.
        var secrets: DryRunSecrets
        var externalURL: String
        var resend: GoDuration
        var dialect: MatcherDialect
        /// The zone of `.Local` in templates and of an email's date.
        var localZone: Zone
        /// Reads the files that integrations need for a delivery.
        var readFile: @Sendable (String) -> Result<[UInt8], TextFailure>
    }

    struct Outcome: Sendable {
        /// In the order of delivery.
        var notified: [SimulatedMessage] = []
        /// Alerts and silences that the server rejected, with their locations in the suite.
        var rejections: [SourceError] = []
    }

    /// The clock and the random source of the integrations.
    private final class Environment: Sendable {
        let now: Mutex<Timestamp>
        let randomSource = Mutex(SeededRandom(seed: 7))
        init(_ start: Timestamp) { now = Mutex(start) }
    }

    /// The client that posts an alert.
    private struct Sender {
        let alert: TestSuite.Alert
        /// The index of its current entry in `alert.fires` or `alert.posts`.
        var index = 0
        /// The time of the next post, or nil if there is none.
        var nextAt: Timestamp?
        /// The decoded first post; later ones differ only in their times.
        var batch: AlertBatch?
    }

    private let setup: Setup
    private let test: TestSuite.Test
    private let environment: Environment
    private var engine: SimulatedEngine
    private var senders: [Sender]
    /// The next post of each sender, by index.
    private var posts = MomentQueue()
    private var beats: BeatSchedule
    /// Sorted by start, the last one first.
    private var silences: [TestSuite.Silence]
    /// Sorted by time, the last one first.
    private var presses: [TestSuite.Press]
    private var delivered: [DeliveryOutcome] = []
    private var telephones: SimulatedTelephones
    private var outcome = Outcome()
    private var locations: [UInt64: SourceLocation] = [:]
    private var nextRequest: UInt64 = 1

    /// Fake AWS credentials. SNS usually gets its credentials from the server's machine, which a test does
    /// not have.
    private static let variables = [
        "AWS_ACCESS_KEY_ID": "SIMULATEDKEY", "AWS_SECRET_ACCESS_KEY": "simulated-secret",
    ]
    /// How long Prometheus sends a resolved alert. Source: rules/alerting.go resolvedRetention.
    private static let resolvedRetention = GoDuration.minutes(15)
    /// Prometheus sets the `endsAt` of a firing alert this many resend intervals ahead.
    /// Source: cmd/prometheus sendAlerts, rules/alerting.go.
    private static let resendTolerance: Int64 = 4

    init(_ test: TestSuite.Test, on setup: Setup) {
        self.setup = setup
        self.test = test
        environment = Environment(test.start)
        telephones = SimulatedTelephones(test.calls)
        engine = SimulatedEngine(setup.configuration.settings, dialect: setup.dialect, at: test.start)
        beats = BeatSchedule(test, setup.configuration.settings)
        silences = test.silences.enumerated().sorted {
            ($0.element.window.from, $0.offset) > ($1.element.window.from, $1.offset)
        }.map(\.element)
        presses = test.presses.sorted { $0.at < $1.at }.reversed()
        senders = test.alerts.map { alert in
            Sender(alert: alert, nextAt: alert.posts.first?.at ?? alert.fires.first?.from)
        }
        for (index, sender) in senders.enumerated() {
            if let at = sender.nextAt { posts.add(index, at: at) }
        }
    }

    private var now: Now { engine.now }

    mutating func play() async -> Outcome {
        while let next = nextMoment, next <= test.end {
            engine.advance(to: next)
            environment.now.withLock { $0 = next }
            // Alerts go first, because an acknowledgement at the same time needs them.
            var inputs = dueAlerts()
            inputs += dueSilences()
            inputs += beats.take(until: next).map { .beat($0, request(for: test.location)) }
            inputs += endedCalls()
            inputs.append(.wake)
            await turn(inputs)
            await pressButtons()
        }
        return outcome
    }

    /// The time of the next event, or nil if there is none.
    private var nextMoment: Timestamp? {
        var next = engine.nextTimer
        func consider(_ moment: Timestamp?) {
            if let moment { next = min(next ?? moment, moment) }
        }
        consider(silences.last?.window.from)
        consider(posts.firstTime)
        consider(presses.last?.at)
        consider(telephones.next)
        consider(beats.next)
        return next
    }

    private mutating func request(for location: SourceLocation) -> RequestID {
        nextRequest += 1
        locations[nextRequest] = location
        return RequestID(number: nextRequest)
    }

    private mutating func turn(_ first: [Input]) async {
        var inputs = first
        while !inputs.isEmpty {
            let (notifications, rejections) = engine.turn(inputs)
            outcome.rejections += rejections.map { SourceError(locations[$0.request.number], $0.text) }
            inputs = []
            for notification in notifications {
                inputs.append(.delivered(await deliver(notification)))
            }
        }
    }
}

// Input.
extension Simulation {
    private mutating func dueSilences() -> [Input] {
        var inputs: [Input] = []
        while let silence = silences.last, silence.window.from <= now.wall {
            silences.removeLast()
            // An open override ends long after the test, so that nobody is reminded of the shift after it.
            let end: Timestamp = silence.window.isOpen ? test.end + Schedule.horizon : silence.window.to
            var draft = SilenceDraft(
                matchers: silence.matchers, startsAt: silence.window.from, endsAt: end,
                createdBy: silence.createdBy, comment: silence.comment, annotations: silence.annotations)
            // A suite's silences are part of the test's setup, so permissions and the silence policy do not
            // apply.
            draft.permission = .unlimited
            if let text = draft.requestError(now: now.wall) {
                outcome.rejections.append(SourceError(silence.location, text))
            } else {
                inputs.append(.setSilence(draft, request(for: silence.location)))
            }
        }
        return inputs
    }

    private mutating func pressButtons() async {
        while let press = presses.last, press.at <= now.wall {
            presses.removeLast()
            do throws(SourceError) {
                let draft = try press.draft(after: outcome.notified, in: engine.value.view())
                await turn([.setSilence(draft, request(for: press.location))])
            } catch {
                outcome.rejections.append(error)
            }
        }
    }

    private mutating func endedCalls() -> [Input] {
        telephones.take(until: now.wall).flatMap { ended -> [Input] in
            guard let (location, draft) = ended.acknowledgement(in: engine.value)
            else { return [.finalStatus(ended.status)] }
            return [.setSilence(draft, request(for: location)), .finalStatus(ended.status)]
        }
    }

    private mutating func dueAlerts() -> [Input] {
        var inputs: [Input] = []
        for index in posts.take(until: now.wall) {
            // Work on a copy of the sender, because changing it in place would copy the whole array.
            var sender = senders[index]
            while let at = sender.nextAt, at <= now.wall {
                let posted = post(&sender, at)
                let batch = batch(of: posted, &sender)
                if let text = batch.errors.first {
                    // Its labels or times are invalid, so later posts would fail as well.
                    outcome.rejections.append(SourceError(sender.alert.location, text))
                    sender.nextAt = nil
                } else {
                    nextRequest += 1
                    inputs.append(.alerts(batch, RequestID(number: nextRequest)))
                }
            }
            senders[index] = sender
            if let at = sender.nextAt { posts.add(index, at: at) }
        }
        return inputs
    }

    private func batch(of posted: PlainAlert, _ sender: inout Sender) -> AlertBatch {
        if var batch = sender.batch, !batch.alerts.isEmpty, let start = posted.startsAt,
            let end = posted.endsAt
        {
            batch.alerts[0].times = AlertTimes(startsAt: start, endsAt: end, updatedAt: now.wall)
            (batch.firing, batch.resolved) = end > now.wall ? (1, 0) : (0, 1)
            return batch
        }
        let batch = AlertBatch(
            alerts: [posted], now: now.wall, resolveTimeout: engine.value.settings.resolveTimeout,
            dialect: setup.dialect)
        sender.batch = batch
        return batch
    }

    /// The alert that a sender posts now. Also sets the time of its next post.
    private func post(_ sender: inout Sender, _ at: Timestamp) -> PlainAlert {
        let alert = sender.alert
        var posted = PlainAlert(
            labels: alert.labels, annotations: alert.annotations, generatorURL: alert.generatorURL)
        if !alert.posts.isEmpty {
            posted.startsAt = alert.posts[sender.index].startsAt
            posted.endsAt = alert.posts[sender.index].endsAt
            sender.index += 1
            sender.nextAt = sender.index < alert.posts.count ? alert.posts[sender.index].at : nil
            return posted
        }
        let window = alert.fires[sender.index]
        let isFiring = window.isOpen || at < window.to
        posted.startsAt = window.from
        posted.endsAt = isFiring ? at + setup.resend * Self.resendTolerance : window.to
        var next = at + setup.resend
        if isFiring && !window.isOpen { next = min(next, window.to) }
        // An alert that fires again is no longer sent as resolved.
        let begin = sender.index + 1 < alert.fires.count ? alert.fires[sender.index + 1].from : nil
        let isOver = !isFiring && next > window.to + Self.resolvedRetention
        if let begin, isOver || next >= begin {
            sender.index += 1
            sender.nextAt = begin
        } else {
            sender.nextAt = isOver ? nil : next
        }
        return posted
    }
}

// Output.
extension Simulation {
    private mutating func deliver(_ notification: Notification) async -> DeliveryOutcome {
        if test.outages.contains(where: { $0.hits(IntegrationID(notification), at: now.wall) }) {
            let failure = DeliveryOutcome.Result.failed(text: "outage", retry: true, reason: .serverError)
            return DeliveryOutcome(id: notification.id, result: failure, seconds: 0)
        }
        let dryRun = DryRun(hiding: setup.secrets)
        let notes = TemplateErrorCollector()
        var context = dryRun.recordingContext(in: context())
        context.reportTemplateFailure = { _, failure in notes.add(failure.description) }
        let ending = await setup.configuration.deliver(notification, in: context) { label, failure in
            notes.add("route label \(label): \(failure)")
        }
        var message = SimulatedMessage(
            at: now.wall, notification: notification, dryRun: dryRun, failure: nil,
            templateErrors: notes.all.map { dryRun.redacted($0) })
        var result = ending.result
        if case .failed(let text, _, let reason) = ending.result {
            message.failure = dryRun.redacted(text)
            // Another attempt would fail in the same way.
            result = .failed(text: text, retry: false, reason: reason)
        }
        if ending.statusRequest != nil { telephones.ring(message) }
        outcome.notified.append(message)
        return DeliveryOutcome(id: notification.id, result: result, seconds: 0)
    }

    private func context() -> IntegrationContext {
        let environment = environment
        var context = IntegrationContext(
            http: { _ in preconditionFailure("a dry run answers every request") },
            readFile: setup.readFile, externalURL: setup.externalURL,
            userAgent: "Alertmanager/\(ProgramVersion.compatible)", millisecondsLeft: { _ in 60_000 },
            machine: IntegrationContext.Machine(
                now: { environment.now.withLock { $0 } }, variable: { Self.variables[$0] },
                randomSource: { environment.randomSource.withLock { $0.next() } }, pause: { _ in }))
        context.localZone = setup.localZone
        context.mail.zone = setup.localZone
        return context
    }
}

/// Collects the template errors of one delivery.
private final class TemplateErrorCollector: Sendable {
    private let notes = Mutex<[String]>([])

    var all: [String] { notes.withLock { $0 } }

    func add(_ text: String) { notes.withLock { $0.append(text) } }
}

import AMConfig
import AMCore
import AMNet
import AMNotify
import AMSystem
import AMText
import AMWeb
import Synchronization

/// The outputs of the event recorder, and those that a reload has replaced and that still have events to
/// send.
struct EventOutputs {
    let client: HTTPClient
    let instance: String
    let log: @Sendable (LogLine) -> Void
    /// The report for the output of a name.
    let report: (String) -> OutputReport

    private(set) var current: [any EventOutput] = []
    /// The section that they were made of; nil: not all of its outputs could be made.
    private(set) var settings: EventRecorderSettings?
    private(set) var retired: [(output: any EventOutput, until: SteadyTime)] = []

    /// Replaces the outputs if the section has changed. If one cannot be made, the old ones stay; where there
    /// are none, the others are used.
    mutating func configure(_ new: EventRecorderSettings) {
        guard new != settings else { return }
        var made: [any EventOutput] = []
        var isWhole = true
        func add(_ name: String, _ make: (OutputReport) throws(TextFailure) -> any EventOutput) {
            do throws(TextFailure) {
                made.append(try make(report(name)))
            } catch {
                isWhole = false
                let words =
                    "An output of the event recorder cannot be created"
                    + (current.isEmpty ? "" : "; the previous outputs stay")
                log(
                    LogLine(
                        .error, words, component: "eventrecorder",
                        [LogField("output", name), LogField("err", error.text)]))
            }
        }
        for file in new.files {
            add("file:" + file.path) { (report) throws(TextFailure) in
                try FileEventOutput(path: file.path, report)
            }
        }
        for webhook in new.webhooks {
            add(webhook.name) { (report) throws(TextFailure) in
                try WebhookEventOutput(webhook, client, report)
            }
        }
        for kafka in new.kafkas {
            add(kafka.name) { (report) throws(TextFailure) in
                try KafkaEventOutput(kafka, key: instance, report)
            }
        }
        for _ in new.standardOutputs {
            add("stdout") { (report) throws(TextFailure) in try FileEventOutput(path: nil, report) }
        }
        guard isWhole || current.isEmpty else { return }
        retire(within: .seconds(30))
        (current, settings) = (made, isWhole ? new : nil)
    }

    /// Gives all outputs at most this long for the events that they hold.
    mutating func retire(within span: GoDuration) {
        let end = SystemClock.steady() + span
        retired = retired.map { ($0.output, min($0.until, end)) } + current.map { ($0, end) }
        current = []
    }

    func send(_ event: RecordedEvent) {
        let (json, type) = (event.json, event.kind.names.label)
        for output in current {
            do throws(TextFailure) {
                let size = try output.send(event, json: json)
                output.report.counts.withLock {
                    $0.accepted[type, default: 0] += 1
                    $0.bytes[type, default: 0] += UInt64(size)
                }
            } catch {
                output.report.counts.withLock { $0.failed[type, default: 0] += 1 }
                output.report.warn("Events could not be written", error.text)
            }
        }
    }

    /// Returns: when to call it again; nil: after the next events.
    mutating func poll() -> SteadyTime? {
        let now = SystemClock.steady()
        retired.removeAll { $0.output.finish() || $0.until <= now }
        return (current.compactMap { $0.poll(at: now) } + (retired.isEmpty ? [] : [now + .milliseconds(10)]))
            .min()
    }
}

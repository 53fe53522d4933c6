internal import AMCore
internal import AMText

/// The numbers behind the metrics of the event recorder.
package struct EventRecorderStats: Sendable {
    package struct Output: Sendable {
        /// Three counters by event type: the events that the output accepted, the events that it failed to
        /// write, and the bytes of the accepted events.
        package var accepted: [String: UInt64] = [:]
        package var failed: [String: UInt64] = [:]
        package var bytes: [String: UInt64] = [:]
        /// Events that the output's queue dropped, or that the output accepted and then lost.
        package var dropped: UInt64 = 0
        /// The part of `dropped` that the queue dropped, by type of event.
        package var droppedFromQueue: [String: UInt64] = [:]
        /// By type of error.
        package var kafkaErrors: [String: UInt64] = [:]

        package init() {}
    }

    package var queueLength = 0
    /// The events that the queue of any output dropped, by event type.
    package var dropped: [String: UInt64] = [:]
    /// By name.
    package var outputs: [String: Output] = [:]

    package init() {}
}

extension MetricCatalogue {
    static let historyHealthy = gauge("amserver_history_healthy", "Whether the history can be written.")
    static let historyBytes = gauge("amserver_history_bytes", "The size of history.db.")
    static let historyDropped = counter(
        "amserver_history_dropped_total", "Records dropped because the queue was full or a write failed.")
    static let historyDamaged = counter(
        "amserver_history_damaged_total", "Damaged blocks and files of the history that were found.")
    static let historyRetention = gauge(
        "amserver_history_retention_seconds", "How long the history keeps records unless it is full.")
    /// By `share`, the [kind of record](history.md#storage).
    static let historyOldest = gauge(
        "amserver_history_oldest_record_timestamp_seconds", "The time of the oldest record in the history.")
    /// By `share`, the kind of record: `alerts`, `failures`, `turns` (shifts) or `others`.
    static let historyEvicted = counter(
        "amserver_history_evicted_bytes_total",
        "Bytes of records that were deleted early because the history was full.")

    /// By `event_type`, `output` and `result`. An unnamed webhook's `output` has its host, and `#2` if that is taken.
    static let eventsRecorded = counter("alertmanager_events_recorded_total", "Events handed to an output.")
    static let eventBytes = counter(
        "alertmanager_event_recorder_bytes_written_total", "Bytes of the events that an output accepted.")
    static let eventQueue = gauge(
        "alertmanager_event_recorder_queue_length", "Events that wait for the slowest output.")
    /// By `event_type`.
    static let eventsDropped = counter(
        "alertmanager_events_dropped_total", "Events that the queue of an output dropped.")
    /// By `output`.
    static let eventOutputDrops = counter(
        "alertmanager_event_output_drops_total", "Events that an output or its queue dropped.")
    /// By `output` and `error_type`.
    static let kafkaErrors = counter(
        "alertmanager_event_kafka_produce_errors_total", "Events that could not be delivered to Kafka.")

    static let spansDropped = counter(
        "amserver_spans_dropped_total", "Spans that the collector did not receive or rejected.")
}

extension MetricsPage {
    /// Adds the metrics of tracing, and of the history and the event recorder if they are enabled.
    func addEvents(_ page: inout Exposition) {
        if let history = facts.server.history {
            page.add(MetricCatalogue.historyHealthy, history.isHealthy ? 1.0 : 0.0)
            page.add(MetricCatalogue.historyBytes, Double(history.bytes))
            page.add(MetricCatalogue.historyDropped, history.dropped)
            page.add(MetricCatalogue.historyDamaged, Double(history.damaged))
            page.add(MetricCatalogue.historyRetention, history.retention.inSeconds)
            for share in HistoryShare.allCases {
                let label = ("share", share.rawValue)
                page.add(MetricCatalogue.historyEvicted, history.evictedBytes[share] ?? 0, label)
                guard let oldest = history.oldestRecords[share] else { continue }
                page.add(MetricCatalogue.historyOldest, Double(oldest.seconds), label)
            }
        }
        page.add(MetricCatalogue.spansDropped, facts.server.droppedSpans)
        guard let recorder = facts.server.eventRecorder else { return }
        func add(
            _ family: MetricFamily, _ counts: [String: UInt64], by name: String,
            _ labels: Exposition.LabelPair...
        ) {
            for (value, count) in counts.sorted(by: { $0.key < $1.key }) {
                page.add(family, Double(count), labels: labels + [(name, value)])
            }
        }
        page.add(MetricCatalogue.eventQueue, Double(recorder.queueLength))
        add(MetricCatalogue.eventsDropped, recorder.dropped, by: "event_type")
        add(MetricCatalogue.eventOutputDrops, recorder.outputs.mapValues(\.dropped), by: "output")
        for (name, counts) in recorder.outputs.sorted(by: { $0.key < $1.key }) {
            let output = ("output", name)
            add(
                MetricCatalogue.eventsRecorded, counts.accepted, by: "event_type", output,
                ("result", "success"))
            add(MetricCatalogue.eventsRecorded, counts.failed, by: "event_type", output, ("result", "error"))
            add(MetricCatalogue.eventBytes, counts.bytes, by: "event_type", output)
            add(MetricCatalogue.kafkaErrors, counts.kafkaErrors, by: "error_type", output)
        }
    }
}

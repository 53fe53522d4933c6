internal import AMText

/// The log messages of the pipeline.
extension Alertmanager {
    private func alertsField(_ flush: borrowing Flush) -> LogField {
        let names = flush.snapshot.map { labels.texts.value(of: "alertname", in: $0.alert.labels) }
        return LogField("alerts", AlertText.counts(of: names))
    }

    private func integrationFields(_ flush: borrowing Flush, _ cursor: Int) -> [LogField] {
        let integration = flush.cursors[cursor].integration
        return [
            LogField("receiver", flush.cursors[cursor].receiver.name),
            LogField("integration", "\(integration.kind)[\(integration.index)]"),
            LogField("aggrGroup", flush.groupKey),
        ]
    }

    mutating func logFlush(_ flush: Flush) {
        guard options.logLevel <= .debug else { return }
        let fields = [
            LogField("aggrGroup", flush.groupKey), LogField("numAlerts", .int(flush.snapshot.count)),
            alertsField(flush),
        ]
        log(LogLine(.debug, "flushing", component: "dispatcher", fields))
    }

    mutating func logRetry(_ flush: Flush, _ cursor: Int, _ text: String) {
        let attempts = LogField("attempts", .int(flush.cursors[cursor].attempts))
        let fields = integrationFields(flush, cursor) + [attempts, LogField("err", text)]
        log(LogLine(.warn, "Notify attempt failed, will retry later", component: "dispatcher", fields))
    }

    mutating func logSuccess(_ flush: Flush, _ cursor: Int, seconds: Double) {
        let attempts = flush.cursors[cursor].attempts
        let level: LogLevel = attempts > 1 ? .info : .debug
        guard options.logLevel <= level else { return }
        let fields =
            integrationFields(flush, cursor) + [
                LogField("attempts", .int(attempts)),
                LogField("duration", .duration(GoDuration(nanoseconds: Int64(seconds * 1e9)))),
                LogField("numAlerts", .int(flush.positions(of: cursor).count)),
            ] + (attempts > 1 ? [] : [alertsField(flush)])
        log(LogLine(level, "Notify success", component: "dispatcher", fields))
    }

    mutating func logFailure(_ flush: Flush, _ text: String) {
        let fields = [
            LogField("aggrGroup", flush.groupKey), LogField("num_alerts", .int(flush.snapshot.count)),
            LogField("err", text),
        ]
        log(LogLine(.error, "Notify for alerts failed", component: "dispatcher", fields))
    }
}

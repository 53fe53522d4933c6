internal import AMText

/// The log messages of the pipeline.
extension Flush {
    func beginning(_ tables: Tables) -> LogLine {
        let fields = [
            LogField("aggrGroup", groupKey), LogField("numAlerts", .int(snapshot.count)), alertsField(tables),
        ]
        return LogLine(.debug, "flushing", component: "dispatcher", fields)
    }

    func retrying(_ i: Int, after failure: String) -> LogLine {
        let fields = deliveryFields(i) + [LogField("err", failure)]
        return LogLine(.warn, "Notify attempt failed, will retry later", component: "dispatcher", fields)
    }

    /// Returns the log line for a successful delivery, or nil if its level is below `lowest`.
    func success(of i: Int, seconds: Double, _ tables: Tables, from lowest: LogLevel) -> LogLine? {
        let isRetry = deliveries[i].attempts > 1
        let level: LogLevel = isRetry ? .info : .debug
        guard lowest <= level else { return nil }
        let fields =
            deliveryFields(i) + [
                LogField("duration", .duration(GoDuration(nanoseconds: Int64(seconds * 1e9)))),
                LogField("numAlerts", .int(positions(of: i).count)),
            ] + (isRetry ? [] : [alertsField(tables)])
        return LogLine(level, "Notify success", component: "dispatcher", fields)
    }

    func failing(_ failure: String) -> LogLine {
        let failed = deliveries.first { if case .failed = $0.state { true } else { false } }
        let fields = [
            LogField("aggrGroup", groupKey), LogField("num_alerts", .int(snapshot.count)),
            LogField("receiver", failed?.id.receiver ?? ""), LogField("err", failure),
        ]
        return LogLine(.error, "Notify for alerts failed", component: "dispatcher", fields)
    }

    private func alertsField(_ tables: Tables) -> LogField {
        let names = snapshot.map {
            tables.labels.texts.value(of: "alertname", in: tables.alerts[$0.slot].labels)
        }
        return LogField("alerts", AlertText.counts(of: names))
    }

    private func deliveryFields(_ i: Int) -> [LogField] {
        deliveries[i].id.logFields(groupKey: groupKey) + [LogField("attempts", .int(deliveries[i].attempts))]
    }
}

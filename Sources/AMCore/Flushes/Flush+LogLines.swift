internal import AMText

/// The log messages of the pipeline.
extension Flush {
    func beginning(_ tables: Tables) -> LogLine {
        let fields = [
            LogField("aggrGroup", groupKey), LogField("numAlerts", .int(snapshot.count)), alertsField(tables),
        ]
        return LogLine(.debug, "flushing", component: "dispatcher", fields)
    }

    /// - Parameter before: The positions of the alerts that entered the stage which has removed some of them.
    func suppressing(_ reason: Counters.Suppression, before: [Int], _ tables: Tables) -> LogLine {
        var fields = [LogField("alerts", .int(before.count))]
        let message: String
        switch reason {
        case .muteTimeInterval: message = "Notifications not sent, route is within mute time"
        case .activeTimeInterval: message = "Notifications not sent, route is not within active time"
        case .silence, .inhibition:
            message = "Notifications will not be sent for muted alerts"
            let muted = Set(before).subtracting(remaining).sorted().map { position in
                let alert = tables.alerts[snapshot[position].slot]
                return AlertText.identifying(
                    tables.labels.texts.value(of: "alertname", in: alert.labels), alert.fingerprint,
                    isResolved: snapshot[position].isResolved)
            }
            fields = [LogField("alerts", .list(muted)), LogField("reason", reason.rawValue)]
        }
        return LogLine(.debug, message, component: "dispatcher", fields)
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

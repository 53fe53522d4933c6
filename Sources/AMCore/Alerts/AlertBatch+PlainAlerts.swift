package import AMText

extension AlertBatch {
    /// The batch of a request with these alerts, by the same rules as for a request over HTTP.
    package init(
        alerts: [PlainAlert], now: Timestamp, resolveTimeout: GoDuration = .minutes(5),
        dialect: MatcherDialect = .fallback
    ) {
        var builder = AlertBatchBuilder(dialect: dialect)
        for alert in alerts { builder.add(alert) }
        self = builder.finish(now: now, localOffset: 0, resolveTimeout: resolveTimeout)
    }
}

extension AlertBatchBuilder {
    /// Adds a complete alert.
    package mutating func add(_ alert: PlainAlert) {
        add(
            alert, startsAt: alert.startsAt.map { PostedTime($0) },
            endsAt: alert.endsAt.map { PostedTime($0) })
    }

    /// Adds a complete alert with these times instead of its own.
    package mutating func add(_ alert: PlainAlert, startsAt: PostedTime?, endsAt: PostedTime?) {
        var texts: [UInt8] = []
        func append(_ text: String) -> Range<Int> {
            let start = texts.count
            texts += text.utf8
            return start..<texts.count
        }
        for pair in alert.labels.labels { label(name: append(pair.name), value: append(pair.value)) }
        for pair in alert.annotations.labels {
            annotation(name: append(pair.name), value: append(pair.value))
        }
        let url = append(alert.generatorURL)
        endAlert(startsAt: startsAt, endsAt: endsAt, generatorURL: url, in: texts.span)
    }
}

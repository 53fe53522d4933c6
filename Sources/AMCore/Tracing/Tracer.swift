internal import AMText

/// Describes posted alerts and flushes as spans, with Alertmanager's names and attributes. It only reads the
/// tables and has its own random generator, so tracing changes no decision. A turn happens at one point in
/// time, so a span that begins and ends within it has zero duration.
struct Tracer: Sendable {
    /// The maximum number of alerts per request or stage that get their own spans.
    let alertLimit: Int
    var randomSource: SeededRandom
    /// The open spans of each flush, by its number, while tracing is on.
    var flushTraces: [UInt64: FlushTrace] = [:]
    /// The sampled spans that ended in this turn.
    private var ended: [TraceSpan] = []

    init(seededBy source: SeededRandom, alertLimit: Int) {
        var source = source
        randomSource = SeededRandom(seed: source.next())
        self.alertLimit = alertLimit
    }

    mutating func span(
        _ name: String, in parent: TraceContext, _ attributes: TraceSpan.Attributes, at now: Timestamp
    )
        -> TraceSpan
    {
        var span = TraceSpan(name, parent.child(using: &randomSource), parent: parent, at: now)
        span.attributes = attributes
        return span
    }

    mutating func finish(_ span: TraceSpan, at now: Timestamp) {
        guard span.context.isSampled else { return }
        var span = span
        span.end = now
        ended.append(span)
    }

    /// Removes and returns the spans that ended since the last call.
    mutating func takeEnded() -> [TraceSpan] {
        defer { ended = [] }
        return ended
    }
}

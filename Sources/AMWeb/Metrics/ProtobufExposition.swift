internal import AMBytes
internal import AMCore
internal import AMText

// The metrics of one scrape as a stream of protobuf messages, the only format for native histograms.
// Source: prometheus/client_model io/prometheus/client/metrics.proto, with its field numbers.
extension Exposition {
    /// A message `MetricFamily` for each family, each preceded by its length.
    /// - Parameter createdAt: Since when counters, summaries and histograms count.
    func protobuf(createdAt: Timestamp) -> [UInt8] {
        var writer = ProtobufWriter()
        for (family, samples) in families {
            writer.delimited { message in
                message.text(1, family.name)
                message.text(2, family.help)
                message.uint(3, family.kind.protobufNumber, .always)
                for sample in samples {
                    message.message(4) { Self.write(sample, family.kind, createdAt, to: &$0) }
                }
            }
        }
        return writer.bytes
    }

    /// The message `Metric`.
    private static func write(
        _ sample: Sample, _ kind: MetricFamily.Kind, _ createdAt: Timestamp, to metric: inout ProtobufWriter
    ) {
        for label in sample.labels {
            metric.message(1) { pair in
                pair.text(1, label.name, .always)
                pair.text(2, label.value, .always)
            }
        }
        switch sample.value {
        case .number(let value) where kind == .counter:
            metric.message(3) { counter in
                counter.double(1, value, .always)
                write(createdAt, 3, to: &counter)
            }
        case .number(let value): metric.message(2) { $0.double(1, value, .always) }
        case .summary(let sum, let count):
            metric.message(4) { summary in
                summary.uint(1, count, .always)
                summary.double(2, sum, .always)
                write(createdAt, 4, to: &summary)
            }
        case .histogram(let histogram):
            metric.message(7) { message in
                write(histogram, to: &message)
                write(createdAt, 15, to: &message)
            }
        }
    }

    private static func write(_ time: Timestamp, _ field: Int, to message: inout ProtobufWriter) {
        message.message(field) { timestamp in
            timestamp.int(1, time.seconds)
            timestamp.int(2, Int64(time.nanoseconds))
        }
    }

    /// Writes the message `Histogram`. The +Inf bucket is left out, because it equals the total count.
    private static func write(_ histogram: Histogram, to message: inout ProtobufWriter) {
        message.uint(1, histogram.count, .always)
        message.double(2, histogram.sum, .always)
        var total: UInt64 = 0
        for (bound, count) in zip(histogram.bounds, histogram.counts) {
            total += count
            message.message(3) { bucket in
                bucket.uint(1, total, .always)
                bucket.double(2, bound, .always)
            }
        }
        if let native = histogram.native { write(native, to: &message) }
    }

    private static func write(_ native: NativeBuckets, to message: inout ProtobufWriter) {
        message.sint(5, Int64(native.schema), .always)
        message.double(6, NativeBuckets.zeroThreshold, .always)
        message.uint(7, native.zeroCount, .always)
        for span in native.spans {
            message.message(12) { part in
                part.sint(1, Int64(span.offset), .always)
                part.uint(2, UInt64(span.counts.count), .always)
            }
        }
        var previous: Int64 = 0
        for count in native.spans.flatMap(\.counts) {
            message.sint(13, Int64(clamping: count) - previous, .always)
            previous = Int64(clamping: count)
        }
    }
}

extension MetricFamily.Kind {
    /// The number in the enum `MetricType`.
    fileprivate var protobufNumber: UInt64 {
        switch self {
        case .counter: 0
        case .gauge: 1
        case .summary: 2
        case .histogram: 4
        }
    }
}

extension NativeBuckets {
    /// Consecutive buckets.
    fileprivate struct Span {
        /// The gap after the previous span. For the first span, the index of its first bucket.
        var offset: Int
        var counts: [UInt64]
    }

    /// The buckets as spans. Gaps of one or two are filled with empty buckets, which is smaller than a new
    /// span.
    fileprivate var spans: [Span] {
        var spans: [Span] = []
        var next = 0
        for bucket in buckets {
            let gap = bucket.index - next
            if spans.isEmpty || gap > 2 {
                spans.append(Span(offset: gap, counts: []))
            } else {
                spans[spans.count - 1].counts += repeatElement(0, count: gap)
            }
            spans[spans.count - 1].counts.append(bucket.count)
            next = bucket.index + 1
        }
        return spans
    }
}

internal import AMCore
internal import AMText

/// One metric: its name, kind and help text.
struct MetricFamily: Sendable, Hashable {
    enum Kind: String, Sendable { case counter, gauge, histogram, summary }
    let name: String
    let kind: Kind
    let help: String

    init(_ name: String, _ kind: Kind, _ help: String) {
        self.name = name
        self.kind = kind
        self.help = help
    }
}

/// The metrics of one scrape, and their text format 0.0.4.
/// Families are sorted by name, samples by the values of their labels.
/// Source: prometheus/common expfmt text_create.go.
struct Exposition {
    typealias LabelPair = (name: String, value: String)

    enum Value {
        /// The value of a counter or gauge.
        case number(Double)
        /// A summary without quantiles.
        case summary(sum: Double, count: UInt64)
        case histogram(Histogram)
    }

    /// One series of a family.
    struct Sample {
        /// Sorted by name.
        var labels: [LabelPair]
        var value: Value
    }

    private var samples: [MetricFamily: [Sample]] = [:]

    mutating func add(_ family: MetricFamily, _ value: Double, _ labels: LabelPair...) {
        add(family, .number(value), labels)
    }

    mutating func add(_ family: MetricFamily, _ value: UInt64, _ labels: LabelPair...) {
        add(family, .number(Double(value)), labels)
    }

    mutating func add(_ family: MetricFamily, _ value: Double, labels: [LabelPair]) {
        add(family, .number(value), labels)
    }

    /// Adds a summary without quantiles.
    mutating func addSummary(_ family: MetricFamily, sum: Double, count: UInt64) {
        add(family, .summary(sum: sum, count: count), [])
    }

    mutating func addHistogram(_ family: MetricFamily, _ histogram: Histogram, labels: [LabelPair] = []) {
        add(family, .histogram(histogram), labels)
    }

    private mutating func add(_ family: MetricFamily, _ value: Value, _ labels: [LabelPair]) {
        let sorted = labels.sorted { $0.name < $1.name }
        samples[family, default: []].append(Sample(labels: sorted, value: value))
    }

    /// All families and samples in the order of the page.
    var families: [(family: MetricFamily, samples: [Sample])] {
        samples.sorted { $0.key.name < $1.key.name }
            .map { ($0.key, $0.value.sorted { Self.isBefore($0.labels, $1.labels) }) }
    }

    /// The whole page in the text format.
    func text() -> [UInt8] {
        var out: [UInt8] = []
        for (family, samples) in families {
            out.append(contentsOf: "# HELP \(family.name) ".utf8)
            Self.append(escaping: family.help, quotes: false, to: &out)
            out.append(contentsOf: "\n# TYPE \(family.name) \(family.kind.rawValue)\n".utf8)
            for sample in samples { Self.append(sample, family.name, to: &out) }
        }
        return out
    }

    private static func isBefore(_ a: [LabelPair], _ b: [LabelPair]) -> Bool {
        for (x, y) in zip(a, b) where x.value != y.value {
            return x.value.utf8.lexicographicallyPrecedes(y.value.utf8)
        }
        return a.count < b.count
    }

    private static func append(_ sample: Sample, _ name: String, to out: inout [UInt8]) {
        switch sample.value {
        case .number(let value): append(name, sample.labels, value, to: &out)
        case .summary(let sum, let count):
            append(name + "_sum", sample.labels, sum, to: &out)
            append(name + "_count", sample.labels, Double(count), to: &out)
        case .histogram(let histogram):
            var (total, labels) = (UInt64(0), sample.labels + [("le", "")])
            let bucket = name + "_bucket"
            for (i, count) in histogram.counts.enumerated() {
                total += count
                let bound = i < histogram.bounds.count ? histogram.bounds[i] : .infinity
                labels[labels.count - 1].value = GoNumber.format(bound)
                append(bucket, labels, Double(total), to: &out)
            }
            append(name + "_sum", sample.labels, histogram.sum, to: &out)
            append(name + "_count", sample.labels, Double(total), to: &out)
        }
    }

    private static func append(
        _ name: String, _ labels: [LabelPair], _ value: Double, to out: inout [UInt8]
    ) {
        out.append(contentsOf: name.utf8)
        for (i, label) in labels.enumerated() {
            out.append(UInt8(ascii: i == 0 ? "{" : ","))
            out.append(contentsOf: label.name.utf8)
            out.append(contentsOf: "=\"".utf8)
            append(escaping: label.value, quotes: true, to: &out)
            out.append(UInt8(ascii: "\""))
        }
        if !labels.isEmpty { out.append(UInt8(ascii: "}")) }
        out.append(UInt8(ascii: " "))
        GoNumber.append(value, to: &out)
        out.append(UInt8(ascii: "\n"))
    }

    private static func append(escaping text: String, quotes: Bool, to out: inout [UInt8]) {
        for byte in text.utf8 {
            let isLineEnd = byte == UInt8(ascii: "\n")
            if isLineEnd || byte == UInt8(ascii: "\\") || quotes && byte == UInt8(ascii: "\"") {
                out.append(UInt8(ascii: "\\"))
            }
            out.append(isLineEnd ? UInt8(ascii: "n") : byte)
        }
    }
}

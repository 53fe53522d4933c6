/// The format in which a scraper wants the metrics.
/// Source: prometheus/common expfmt Negotiate, as promhttp uses it without OpenMetrics.
struct MetricsFormat: Equatable {
    enum Kind {
        /// The text format 0.0.4.
        case text
        /// A stream of messages `io.prometheus.client.MetricFamily`, each with its length in front.
        case protobuf
    }

    private(set) var kind = Kind.text
    /// The escaping scheme for names outside the classic character set. No metric here has such a name.
    private var escaping = "underscores"

    private static let escapings: Set = ["allow-utf-8", "underscores", "dots", "values"]
    private static let message = "io.prometheus.client.MetricFamily"

    /// The best format that an `Accept` header names; the text format if none of them is supported.
    init(accept header: String) {
        for choice in Choice.all(in: header) {
            if let wanted = choice.parameters["escaping"], Self.escapings.contains(wanted) {
                escaping = wanted
            }
            switch choice.type {
            case "application/vnd.google.protobuf"
            where choice.parameters["proto"] == Self.message && choice.parameters["encoding"] == "delimited":
                kind = .protobuf
                return
            case "text/plain" where ["0.0.4", nil].contains(choice.parameters["version"]): return
            default: break
            }
        }
    }

    /// The `Content-Type` header of the response.
    var contentType: String {
        let type =
            switch kind {
            case .text: "text/plain; version=0.0.4; charset=utf-8"
            case .protobuf: "application/vnd.google.protobuf; proto=\(Self.message); encoding=delimited"
            }
        return type + "; escaping=" + escaping
    }
}

/// One of the media types in an `Accept` header.
private struct Choice {
    /// Without parameters.
    var type: String
    var parameters: [String: String] = [:]
    var quality = 1.0

    /// Parses the header, most preferred type first. Types with quality 0 are kept, and come last.
    /// Source: prometheus/common internal goautoneg.
    static func all(in header: String) -> [Choice] {
        header.split(separator: ",").map(Choice.init).enumerated()
            .sorted { ($1.element.quality, $0.offset) < ($0.element.quality, $1.offset) }
            .map(\.element)
    }

    private init(_ text: Substring) {
        let parts = text.split(separator: ";", omittingEmptySubsequences: false).map { $0.trimmingBlanks() }
        type = parts.first?.lowercased() ?? ""
        for part in parts.dropFirst() {
            let pair = part.split(separator: "=", maxSplits: 1).map { $0.trimmingBlanks() }
            guard pair.count == 2 else { continue }
            if pair[0] == "q" { quality = Double(pair[1]) ?? 0 } else { parameters[pair[0]] = pair[1] }
        }
    }
}

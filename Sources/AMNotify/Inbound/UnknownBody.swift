internal import AMModel
internal import AMText

/// A body that cannot be parsed or does not match the webhook's label templates. It may report an outage, so
/// it becomes an alert for a person to read.
struct UnknownBody {
    /// The maximum size of the part that is shown, in bytes.
    static let maxBytes = 2_048

    /// The beginning of the body, on one line.
    let start: String

    init(_ bytes: [UInt8]) {
        let words = bytes.prefix(Self.maxBytes).split(whereSeparator: FormFields.isWhiteSpace)
        start = GoUTF8.string(Array(words.joined(separator: [UInt8(ascii: " ")])))
    }

    var quoted: String { Quote.quote(Truncate.runes(start, 200).text) }

    /// Returns an alert that quotes the body. It keeps `labels`, so it is routed like the webhook's other
    /// alerts. The `unknown_body` label distinguishes it from them and from other unknown bodies.
    func alert(labels: LabelSet, webhook: String) -> PlainAlert {
        let digest = Fingerprint(of: [webhook: start]).description.suffix(8)
        return PlainAlert(
            labels: LabelSet(
                [Label("alertname", "UnknownBody")] + labels.labels + [Label("unknown_body", String(digest))]),
            annotations: ["summary": "The inbound webhook \(webhook) did not understand: \(start)"])
    }
}

import AMText

extension LabelSet: CustomStringConvertible {
    /// The printed form `{a="1", b="2"}`: names bare, values quoted like Go string literals; `{}` when empty.
    /// Source: Prometheus' model.LabelSet.String.
    package var description: String {
        var text = [UInt8(ascii: "{")]
        text.reserveCapacity(128)
        for (i, label) in labels.enumerated() {
            if i > 0 { text += ", ".utf8 }
            text += label.name.utf8
            text.append(UInt8(ascii: "="))
            Quote.append(label.value, to: &text)
        }
        text.append(UInt8(ascii: "}"))
        return String(decoding: text, as: UTF8.self)
    }
}

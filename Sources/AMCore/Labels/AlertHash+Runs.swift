extension AlertHash {
    /// The hash of the labels of an alert in the table.
    static func hash(of run: LabelRun, _ texts: LabelTexts) -> UInt64 {
        var scratch = ByteBuilder()
        return hash(of: run, texts, scratch: &scratch)
    }

    /// Like `hash(of:_:)`, but reuses a scratch buffer, for hashing many alerts.
    static func hash(of run: LabelRun, _ texts: LabelTexts, scratch bytes: inout ByteBuilder) -> UInt64 {
        bytes.removeAll()
        run.forEachElement { element in
            texts.withName(UInt32(element >> 32)) { bytes.append($0) }
            bytes.append(0xFF)
            texts.withValue(LabelID(truncatingIfNeeded: element)) { bytes.append($0) }
            bytes.append(0xFF)
        }
        return bytes.read { hash($0) }
    }
}

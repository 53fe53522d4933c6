import AMText
private import CXXHash

/// The labels and the details (annotations and generator URL) of an alert in the table.
///
/// The alerts of one rule have nearly the same annotations and generator URL. So an alert refers to the
/// details of an earlier one, its base, and stores only the difference.
struct AlertContent: Sendable {
    /// The labels. Their buffer also holds, after them, the difference between the details and `base`
    /// (`DetailsBase.appendDifference`). If it holds no difference, the details equal `base`.
    var labels: LabelRun
    let base: [UInt8]

    /// Annotations and generator URL. They are encoded like the details of `AlertBody`.
    var details: [UInt8] {
        var out = ByteBuilder()
        appendDetails(to: &out)
        return out.array
    }

    func appendDetails(to out: inout ByteBuilder) { forEachPiece { out.append($0) } }

    /// Annotations and generator URL as text.
    var annotationsAndURL: (annotations: LabelSet, generatorURL: String) {
        var details = ByteBuilder()
        appendDetails(to: &details)
        return details.read { raw in
            var cursor = BodyCursor(raw)
            let annotations = LabelSet(&cursor) ?? LabelSet()
            let url = cursor.text().map { String(decoding: $0, as: UTF8.self) } ?? ""
            return (annotations, url)
        }
    }

    /// A hash that changes when the details do. Equal details with another base may have another hash.
    var storedDetailsHash: UInt64 {
        var hash: XXH64_hash_t = 0
        forEachPiece { hash = XXH3_64bits_withSeed($0.baseAddress, $0.count, hash) }
        return hash
    }

    /// Appends the alert in the format of `AlertBody`, and returns the offset of its details in `out`.
    func appendBody(_ texts: borrowing LabelTexts, to out: inout ByteBuilder) -> Int {
        texts.append(labels, to: &out)
        let offset = out.count
        forEachPiece { out.append($0) }
        return offset
    }

    @inline(always)
    private func forEachPiece(_ body: (UnsafeRawBufferPointer) -> Void) {
        withExtendedLifetime(self) { unretained.forEachPiece(body) }
    }

    /// Pointers to the content's bytes, without reference counting. They are valid as long as the content
    /// lives.
    var unretained: Bytes {
        @inline(always) get { Bytes(labels: labels.unretained, base: base.withUnsafeBytes { $0 }) }
    }

    struct Bytes {
        var labels: LabelRun.Elements
        fileprivate let base: UnsafeRawBufferPointer

        /// Returns the patch from these details to `new`, or nil if they are equal.
        func patch(to new: UnsafeRawBufferPointer) -> DetailsPatch? {
            var details = ByteBuilder()
            forEachPiece { details.append($0) }
            return details.read { $0.sameBytes(as: new) ? nil : DetailsPatch(from: $0, to: new) }
        }

        /// Calls `body` with the consecutive pieces of the details.
        @inline(always)
        func forEachPiece(_ body: (UnsafeRawBufferPointer) -> Void) {
            guard labels.bytes.count > labels.byteCount else { return body(base) }
            var cursor = BodyCursor(labels.bytes)
            cursor.position = labels.byteCount
            while let text = cursor.text() {
                if !text.isEmpty { body(text) }
                guard let start = cursor.varint(), let count = cursor.varint() else { return }
                precondition(start + count <= base.count, "a difference belongs to another base")
                body(UnsafeRawBufferPointer(rebasing: base[start..<start + count]))
            }
        }
    }
}

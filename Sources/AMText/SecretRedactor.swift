/// Masks secrets in output, in every encoding that a request or an error may use for them.
package struct SecretRedactor: Sendable {
    /// The replacement for a secret.
    package static let mask = "<secret>"

    /// The strings to mask (each secret in each encoding), indexed by their first bytes for fast search.
    private struct Forms: Sendable {
        /// The maximum length of a key in the index, in bytes.
        private static let maxKeyLength = 8

        /// The strings by their prefix, longest first.
        private var byStart: [ArraySlice<UInt8>: [[UInt8]]] = [:]
        /// The lengths of all keys.
        private var lengths: Set<Int> = []
        /// For each byte, whether a string begins with it.
        private var isFirst = [Bool](repeating: false, count: 256)

        init(_ forms: Set<[UInt8]>) {
            for form in forms {
                let start = form.prefix(Self.maxKeyLength)
                byStart[start, default: []].append(form)
                lengths.insert(start.count)
                if let first = form.first { isFirst[Int(first)] = true }
            }
            byStart = byStart.mapValues { $0.sorted { $0.count > $1.count } }
        }

        /// Returns the length of the longest indexed string that starts at `offset` in `bytes`, or 0 if there
        /// is none.
        func length(in bytes: [UInt8], at offset: Int) -> Int {
            guard isFirst[Int(bytes[offset])] else { return 0 }
            var longest = 0
            for length in lengths where offset + length <= bytes.count {
                let found = byStart[bytes[offset..<offset + length]]?.first { form in
                    form.count <= bytes.count - offset && bytes[offset...].starts(with: form)
                }
                longest = max(longest, found?.count ?? 0)
            }
            return longest
        }
    }

    private var layers: [Forms] = []

    package init(hiding texts: [String]) { add(texts) }

    /// A copy that hides these strings as well.
    package func hiding(_ texts: [String]) -> SecretRedactor {
        var copy = self
        copy.add(texts)
        return copy
    }

    private static func trimmed(_ text: String) -> String {
        let scalars = text.unicodeScalars
        guard let first = scalars.firstIndex(where: { !$0.properties.isWhitespace }),
            let last = scalars.lastIndex(where: { !$0.properties.isWhitespace })
        else { return "" }
        return String(scalars[first...last])
    }

    private mutating func add(_ texts: [String]) {
        var forms: Set<[UInt8]> = []
        for text in texts {
            for plain in [text, Self.trimmed(text)] where !plain.isEmpty {
                var json: [UInt8] = []
                JSONValue.string(plain).append(to: &json)
                forms.insert(Array(plain.utf8))
                forms.insert(Array(json.dropFirst().dropLast()))
                forms.insert(Array(URLEscape.queryComponent(plain).utf8))
                forms.insert(Array(URLEscape.pathSegment(plain).utf8))
            }
        }
        if !forms.isEmpty { layers.append(Forms(forms)) }
    }

    package func hide(_ bytes: [UInt8]) -> [UInt8] {
        guard !layers.isEmpty else { return bytes }
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count)
        /// The end of the secret that is being hidden.
        var end = 0
        for offset in bytes.indices {
            let length = layers.reduce(0) { max($0, $1.length(in: bytes, at: offset)) }
            if length > 0 {
                if offset >= end { out += Array(Self.mask.utf8) }
                end = max(end, offset + length)
            }
            if offset >= end { out.append(bytes[offset]) }
        }
        return out
    }

    package func hide(_ text: String) -> String { String(decoding: hide(Array(text.utf8)), as: UTF8.self) }
}

import AMBytes
import AMText

/// Encodes template values like Go's `encoding/json`.
package enum TemplateJSON {
    /// Appends the compact JSON of a value; `<`, `>`, `&` and U+2028/2029 are escaped.
    /// Encoding stops soon after the output exceeds `limit` bytes. It may then throw, or return incomplete
    /// output that is longer than the limit, so the caller must check the length.
    /// Source: Go encoding/json Marshal.
    /// - Throws: `json: unsupported type: complex128` and similar.
    package static func append(
        _ value: TemplateValue, to out: inout [UInt8], limit: Int = RenderLimits.standard.output
    ) throws(TemplateCallError) {
        let (end, isTooLong) = out.count.addingReportingOverflow(max(limit, 0))
        var encoder = Encoder(out: [], end: isTooLong ? .max : end, limit: limit)
        swap(&encoder.out, &out)
        defer { swap(&encoder.out, &out) }
        try encoder.append(value, depth: 0)
    }

    private struct Encoder {
        var out: [UInt8]
        let end: Int
        let limit: Int

        /// The maximum depth of nested values, because each level uses the thread's stack.
        private static let maximumDepth = 1000

        mutating func append(_ value: TemplateValue, depth: Int) throws(TemplateCallError) {
            guard out.count <= end else {
                throw TemplateCallError("exceeded maximum text size (\(limit) bytes)", .limit)
            }
            guard depth < Self.maximumDepth else {
                throw TemplateCallError("json: unsupported value: encountered a cycle via \(value.typeName)")
            }
            if let own = value.type?.traits.json { return try own(value).append(to: &out) }
            switch value {
            case .nothing, .null: out.append(contentsOf: "null".utf8)
            case .bool(let flag): out.append(contentsOf: (flag ? "true" : "false").utf8)
            case .int(let number, _): JSONWriter.integer(number, to: &out)
            case .uint(let number, _): DecimalDigits.append(number, to: &out)
            case .float(let number):
                guard number.isFinite else {
                    throw TemplateCallError("json: unsupported value: \(GoNumber.format(number))")
                }
                JSONWriter.number(number, to: &out)
            case .complex: throw TemplateCallError("json: unsupported type: complex128")
            case .string(let text, _): append(text)
            case .list(let list): try append(list, depth: depth)
            case .map(let map): try append(map, depth: depth)
            case .object(let object), .pointer(let object): try append(object, depth: depth)
            }
        }

        private mutating func append(_ text: TemplateText) {
            out.append(UInt8(ascii: "\""))
            text.withBytes { out.append(piecesOf: $0, limit: end) { JSONWriter.content($0, to: &$1) } }
            out.append(UInt8(ascii: "\""))
        }

        private mutating func append(_ list: TemplateList, depth: Int) throws(TemplateCallError) {
            if list.isNil { return out.append(contentsOf: "null".utf8) }
            if let element = list.type.element, element == .uint8 { return appendBase64(list) }
            out.append(UInt8(ascii: "["))
            for (index, element) in list.elements.enumerated() {
                if index > 0 { out.append(UInt8(ascii: ",")) }
                try append(element, depth: depth + 1)
            }
            out.append(UInt8(ascii: "]"))
        }

        private mutating func append(_ map: TemplateMap, depth: Int) throws(TemplateCallError) {
            if map.isNil { return out.append(contentsOf: "null".utf8) }
            out.append(UInt8(ascii: "{"))
            for (index, entry) in map.entries.enumerated() {
                if index > 0 { out.append(UInt8(ascii: ",")) }
                append(entry.key)
                out.append(UInt8(ascii: ":"))
                try append(entry.value, depth: depth + 1)
            }
            out.append(UInt8(ascii: "}"))
        }

        private mutating func append(_ object: any TemplateObject, depth: Int) throws(TemplateCallError) {
            out.append(UInt8(ascii: "{"))
            var isFirst = true
            for (index, field) in object.type.fields.enumerated() {
                guard let name = field.json else { continue }
                let member = object.field(index)
                if field.isOmitted(member) { continue }
                if !isFirst { out.append(UInt8(ascii: ",")) }
                isFirst = false
                JSONWriter.string(name, to: &out)
                out.append(UInt8(ascii: ":"))
                try append(member, depth: depth + 1)
            }
            out.append(UInt8(ascii: "}"))
        }

        /// Appends a list of bytes, which Go encodes as Base64.
        private mutating func appendBase64(_ list: TemplateList) {
            var bytes: [UInt8] = []
            for case .uint(let byte, _) in list.elements { bytes.append(UInt8(truncatingIfNeeded: byte)) }
            out += "\"\(Base64.standard.encode(bytes))\"".utf8
        }
    }
}

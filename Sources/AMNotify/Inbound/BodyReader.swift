internal import AMModel
internal import AMTemplate
internal import AMText

/// Reads the body of one request, and the JSON within its texts, as values for templates. Numbers keep their
/// digits as texts, and null is the empty text.
final class BodyReader {
    private var valuesLeft = InboundLimits.values
    /// Each label and annotation reads the same embedded text again.
    private var embedded: [TemplateText: TemplateValue] = [:]

    /// JSON if the body begins with a brace or a bracket, else a form. Senders get content types wrong.
    func value(ofBody sent: [UInt8]) throws(InboundFault) -> TemplateValue {
        let body = FileText.unmarked(sent)
        switch body.first(where: { !FormFields.isWhiteSpace($0) }) {
        case nil: throw InboundFault("the body is empty")
        case UInt8(ascii: "{"), UInt8(ascii: "["): return try value(ofJSON: body, named: "the body")
        default: return try value(ofForm: body)
        }
    }

    /// For `fromJson`. The empty text stays as it is, since it may be a missing field.
    func value(ofEmbedded text: TemplateText) throws(InboundFault) -> TemplateValue {
        if text.isEmpty { return .text("") }
        if let known = embedded[text] { return known }
        let value = try value(ofJSON: text.bytes, named: "the text")
        embedded[text] = value
        return value
    }

    private func value(ofJSON bytes: [UInt8], named name: String) throws(InboundFault) -> TemplateValue {
        do throws(JSONError) {
            return try bytes.withUnsafeBufferPointer { (buffer) throws(JSONError) -> TemplateValue in
                var reader = JSONReader(buffer, maximumDepth: InboundLimits.depth)
                let value = try read(&reader)
                try reader.end()
                return value
            }
        } catch {
            throw InboundFault("\(name) cannot be read as JSON: \(error.text) (byte \(error.offset))")
        }
    }

    private func read(_ reader: inout JSONReader) throws(JSONError) -> TemplateValue {
        valuesLeft -= 1
        if valuesLeft < 0 {
            throw JSONError(text: "more than \(InboundLimits.values) values", offset: reader.position)
        }
        switch try reader.kind() {
        case .null:
            try reader.null()
            return .text("")
        case .bool: return .bool(try reader.bool())
        case .number:
            let digits = try reader.number()
            return .text(String(decoding: reader.bytes[digits], as: UTF8.self))
        case .string: return .text(reader.text(try reader.string()))
        case .array:
            try reader.enter()
            var elements: [TemplateValue] = []
            while try reader.element(first: elements.isEmpty) { elements.append(try read(&reader)) }
            return .list(TemplateList(elements, .anyList))
        case .object:
            try reader.enter()
            var members: [TemplateText: TemplateValue] = [:]
            while let key = try reader.key(first: members.isEmpty) {
                let name = TemplateText(reader.text(key))
                members[name] = try read(&reader)
            }
            return Self.object(members)
        }
    }

    /// A name that comes several times has a list.
    private func value(ofForm body: [UInt8]) throws(InboundFault) -> TemplateValue {
        var members: [TemplateText: [TemplateValue]] = [:]
        for field in try FormFields.read(body) {
            members[TemplateText(field.name), default: []].append(.text(field.value))
        }
        return Self.object(members.mapValues { $0.count == 1 ? $0[0] : .list(TemplateList($0, .anyList)) })
    }

    private static func object(_ members: [TemplateText: TemplateValue]) -> TemplateValue {
        let entries = members.map { TemplateMap.Entry($0.key, $0.value) }.sorted { $0.key < $1.key }
        return .map(TemplateMap(sorted: entries, .anyMap))
    }
}

internal import AMBytes
internal import AMModel
internal import AMTemplate
internal import AMText

/// Parses the body of one request, and JSON embedded in its strings, into template values. Numbers become
/// strings with their original digits, and null becomes the empty string.
final class BodyReader {
    private var valuesLeft = InboundLimits.values
    /// Set if the JSON that was read last has too many values or levels.
    private var exceededLimit: JSONError?
    /// Caches parsed embedded JSON, because each label and annotation template parses the same string again.
    private var embedded: [TemplateText: Result<TemplateValue, InboundFault>] = [:]

    /// Decompresses the body if it starts with the gzip magic number.
    static func unpacked(_ body: [UInt8]) throws(InboundFault) -> [UInt8] {
        guard body.starts(with: [0x1F, 0x8B]) else { return body }
        guard let content = Gzip.decompress(body, limit: InboundLimits.unpackedBytes) else {
            throw InboundFault(
                "the body is damaged gzip, or unpacks to more than \(InboundLimits.unpackedBytes >> 20) MiB")
        }
        return content
    }

    /// Parses the body as JSON if it begins with a brace or bracket, and otherwise as a form. The content
    /// type is ignored, because senders get it wrong. Query parameters add the fields that the body lacks.
    /// After a syntax error, the value has only the query parameters.
    /// - Throws: `InboundFault` if the request is empty or exceeds a limit.
    func value(ofBody sent: [UInt8], query: String) throws(InboundFault)
        -> (value: TemplateValue, syntaxError: String?)
    {
        let body = FileText.unmarked(sent)
        var members = Self.members(try FormFields.read(Array(query.utf8), isBody: false) ?? [])
        switch body.first(where: { !FormFields.isWhiteSpace($0) }) {
        case nil: if members.isEmpty { throw InboundFault("the body is empty") }
        case UInt8(ascii: "{"), UInt8(ascii: "["):
            switch value(ofJSON: body, named: "the body") {
            case .success(.map(let map)) where !members.isEmpty:
                for entry in map.entries { members[entry.key] = entry.value }
            case .success(let value): return (value, nil)
            case .failure(let fault):
                if exceededLimit != nil { throw fault }
                return (Self.object(members), fault.text)
            }
        default:
            guard let fields = try FormFields.read(body) else {
                return (Self.object(members), "the multipart form lacks its last boundary")
            }
            members.merge(Self.members(fields)) { _, ofBody in ofBody }
        }
        return (Self.object(members), nil)
    }

    /// Parses JSON that is embedded in a string of the body, for the template function `fromJson`.
    func value(ofEmbedded text: TemplateText) throws(InboundFault) -> TemplateValue {
        let value = embedded[text] ?? value(ofJSON: text.bytes, named: "the text")
        embedded[text] = value
        return try value.get()
    }

    private func value(ofJSON bytes: [UInt8], named name: String) -> Result<TemplateValue, InboundFault> {
        let before = valuesLeft
        exceededLimit = nil
        do throws(JSONError) {
            return .success(try read(bytes))
        } catch {
            if let mended = JSONRepair.escaped(bytes) {
                valuesLeft = before
                if let value = try? read(mended) { return .success(value) }
            }
            let cause = exceededLimit ?? error
            return .failure(
                InboundFault("\(name) cannot be read as JSON: \(cause.text) (byte \(cause.offset))"))
        }
    }

    private func read(_ bytes: [UInt8]) throws(JSONError) -> TemplateValue {
        try bytes.withUnsafeBufferPointer { (buffer) throws(JSONError) -> TemplateValue in
            var reader = JSONReader(buffer, maximumDepth: InboundLimits.depth)
            let value = try read(&reader)
            try reader.end()
            return value
        }
    }

    private func read(_ reader: inout JSONReader) throws(JSONError) -> TemplateValue {
        valuesLeft -= 1
        if valuesLeft < 0 {
            let error = JSONError(text: "more than \(InboundLimits.values) values", offset: reader.position)
            exceededLimit = error
            throw error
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
            try enter(&reader)
            var elements: [TemplateValue] = []
            while try reader.element(first: elements.isEmpty) { elements.append(try read(&reader)) }
            return .list(TemplateList(elements, .anyList))
        case .object:
            try enter(&reader)
            var members: [TemplateText: TemplateValue] = [:]
            while let key = try reader.key(first: members.isEmpty) {
                let name = TemplateText(reader.text(key))
                members[name] = try read(&reader)
            }
            return Self.object(members)
        }
    }

    private func enter(_ reader: inout JSONReader) throws(JSONError) {
        do throws(JSONError) {
            try reader.enter()
        } catch {
            exceededLimit = error
            throw error
        }
    }

    /// Converts form fields to a map. A repeated name gets a list of its values.
    private static func members(_ fields: [FormFields.Field]) -> [TemplateText: TemplateValue] {
        var members: [TemplateText: [TemplateValue]] = [:]
        for field in fields {
            members[TemplateText(field.name), default: []].append(.text(field.value))
        }
        return members.mapValues { $0.count == 1 ? $0[0] : .list(TemplateList($0, .anyList)) }
    }

    private static func object(_ members: [TemplateText: TemplateValue]) -> TemplateValue {
        let entries = members.map { TemplateMap.Entry($0.key, $0.value) }.sorted { $0.key < $1.key }
        return .map(TemplateMap(sorted: entries, .anyMap))
    }
}

import AMClient
import AMText

// Reads an export of the history.
extension RecordedPast {
    private static let advice = "export it with GET /api/amserver/v1/history?format=ndjson"

    /// Parses an export with one JSON record per line.
    /// - Throws: At the first line that is not a complete record, because a replay without it would mislead.
    init(export bytes: [UInt8], path: String, progress: (Double) -> Void) throws(ToolError) {
        self.init()
        let lines = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
        for (index, line) in lines.enumerated() where line.contains(where: { $0 > 0x20 }) {
            do throws(ToolError) {
                add(try Self.record(in: Array(line), isLast: !bytes[line.endIndex...].contains { $0 > 0x20 }))
            } catch {
                throw ToolError("\(path):\(index + 1): \(error.text)")
            }
            progress(Double(line.endIndex) / Double(bytes.count))
        }
        if end == nil { throw ToolError("\(path): there is no record to play; \(Self.advice)") }
        if start == nil { throw ToolError("\(path): it has only the records of peers; \(Self.advice)") }
    }

    private static func record(in line: [UInt8], isLast: Bool) throws(ToolError) -> APIHistoryRecord {
        let json: JSONValue
        do throws(JSONError) {
            json = try JSONValue(parsing: line)
        } catch {
            let text = String(decoding: line, as: UTF8.self).trimmingWhiteSpace()
            if text.hasPrefix("{"), isLast, !text.hasSuffix("}") || error.text.contains("unexpected end") {
                throw ToolError("the export is cut short in this line; \(advice)")
            }
            throw ToolError("the export is damaged, or does not have one record per line: \(error.text)")
        }
        if let rejection = json.string { throw ToolError("the server has refused the export: \(rejection)") }
        guard json["kind"]?.string?.isEmpty == false else {
            if let failure = json["error"]?.string { throw ToolError("the export is incomplete: \(failure)") }
            throw ToolError("this is not a record of the history; \(advice)")
        }
        let record: APIHistoryRecord
        do throws(ClientError) {
            record = try APIHistoryRecord(json)
        } catch {
            throw ToolError("the record is damaged: \(error.message.replacing(" in the response", with: ""))")
        }
        if let member = record.missingMember { throw ToolError("the record is damaged: it lacks \(member)") }
        return record
    }
}

extension APIHistoryRecord {
    /// The first missing field that a replay requires, if any.
    fileprivate var missingMember: String? {
        var needed = [("time", time != .zero)]
        switch content {
        case .alert(let alert, let start, let end):
            needed += [
                ("labels", alert.labels.pairs.contains { !$0.value.isEmpty }), ("startsAt", start != .zero),
            ]
            needed.append(("endsAt", end != nil || alert.status != "resolved"))
            needed.append(("status", alert.status == (end == nil ? "firing" : "resolved")))
        case .silence(_, let silence):
            needed += [("id", !silence.id.isEmpty), ("matchers", !silence.matchers.isEmpty)]
            needed.append(("the name of a matcher", silence.matchers.allSatisfy { !$0.name.isEmpty }))
            needed += [("startsAt", silence.startsAt != .zero), ("endsAt", silence.endsAt != .zero)]
        case .notification, .config, .member, .other: break
        }
        return needed.first { !$0.1 }?.0
    }
}

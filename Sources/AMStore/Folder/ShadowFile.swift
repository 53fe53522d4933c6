package import AMCore
import AMSystem
package import AMText

/// The file `shadow.json` in the storage folder: the result of a shadow. That it exists tells a start without
/// `--shadow` that it is a promotion.
package struct ShadowFile: Sendable {
    package static let name = "shadow.json"
    private static let version = 1
    /// Limit: above the largest result, even if all its texts are escaped. Unit: bytes.
    private static let longest = 64 << 20

    private let directory: String

    package init(directory: String) { self.directory = directory }

    package var exists: Bool { StorageFolder(directory).has(Self.name) }

    /// nil: there is no such file.
    /// Throws: it cannot be read, or is damaged. It is set aside then, if that is possible.
    package func read(at now: Timestamp) throws(FileFailure) -> ShadowResult? {
        guard exists else { return nil }
        let cause: String
        do {
            let bytes = try FileAccess.system(limit: Self.longest).read(directory + "/" + Self.name)
            if let result = Self.decode(try JSONValue(parsing: bytes)) { return result }
            cause = "it is not the result of a shadow of this version"
        } catch {
            cause = (error as? FileAccess.Failure)?.text ?? "\(error)"
        }
        let aside: String?
        do throws(JournalFailure) {
            aside = try StorageFolder(directory).setAside(Self.name, at: now)
        } catch {
            throw FileFailure("\(cause); \(error.text)")
        }
        throw FileFailure(cause + (aside.map { "; it is kept as \($0)" } ?? ""))
    }

    /// Either the new file is on disk completely, or the old one stays.
    package func write(_ result: ShadowResult) throws(FileFailure) {
        do throws(SnapshotFiles.Failure) {
            _ = try SnapshotFiles(directory: directory).replace(Self.name, with: Self.encode(result))
        } catch {
            throw FileFailure(error.text)
        }
    }

    package func remove() throws(FileFailure) {
        do throws(JournalFailure) {
            try StorageFolder(directory).delete(Self.name)
        } catch {
            throw FileFailure(error.text)
        }
    }

    private static func encode(_ result: ShadowResult) -> [UInt8] {
        var out = JSONObject()
        out.integer("version", version)
        out.text("since", result.since.rfc3339Nano())
        out.integer("same", result.same)
        for kind in ShadowDifference.Kind.allCases { out.integer(kind.rawValue, result.counts[kind] ?? 0) }
        let rows = result.differences.map { one -> JSONValue in
            let texts = [
                one.kind.rawValue, one.time.rfc3339Nano(), one.receiver, one.integration, one.groupKey,
                one.reason,
            ]
            return .array(texts.map(JSONValue.string))
        }
        out.value("differences", .array(rows))
        return out.body()
    }

    private static func decode(_ json: JSONValue) -> ShadowResult? {
        guard json["version"]?.integer == version, let rows = json["differences"]?.array,
            let since = json["since"]?.string.flatMap(moment), let same = count(json["same"])
        else { return nil }
        var result = ShadowResult(since: since)
        result.same = same
        for row in rows {
            guard let texts = row.array?.compactMap(\.string), texts.count == 6,
                let kind = ShadowDifference.Kind(rawValue: texts[0]), let time = moment(texts[1])
            else { return nil }
            result.add(
                ShadowDifference(
                    kind, at: time, receiver: texts[2], integration: texts[3], groupKey: texts[4],
                    reason: texts[5]))
        }
        for kind in ShadowDifference.Kind.allCases {
            guard let total = count(json[kind.rawValue]), total >= result.counts[kind] ?? 0 else {
                return nil
            }
            if total > 0 { result.counts[kind] = total }
        }
        return result
    }

    private static func moment(_ text: String) -> Timestamp? { try? Timestamp.parseAPI(text).moment }

    /// A number that can go on counting.
    private static func count(_ json: JSONValue?) -> Int? {
        json?.integer.flatMap { (0..<1 << 53).contains($0) ? $0 : nil }
    }
}

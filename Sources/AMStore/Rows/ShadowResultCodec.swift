import AMCore
import AMText

/// Encodes a shadow's result as the content of `shadow.json`. It also decodes version 1, which lacks the
/// totals for each receiver and the causes of differences.
enum ShadowResultCodec {
    private static let version = 2

    static func encode(_ result: ShadowResult) -> [UInt8] {
        var out = JSONObject()
        out.integer("version", version)
        out.text("since", result.since.rfc3339Nano())
        out.integer("comparedSeconds", result.comparedFor.nanoseconds / 1_000_000_000)
        out.bool("hasAlerts", result.hasAlerts)
        out.integer("same", result.same)
        for kind in ShadowDifference.Kind.allCases { out.integer(kind.rawValue, result.counts[kind] ?? 0) }
        var causes = JSONObject()
        for cause in ShadowDifference.Cause.allCases {
            causes.integer(cause.rawValue, result.causes[cause] ?? 0)
        }
        out.object("causes", causes)
        out.objects("receivers", result.sortedReceivers.map(json))
        out.value("differences", .array((result.differences + result.apart).map(row)))
        return out.body()
    }

    private static func json(_ name: String, _ totals: ShadowResult.Totals) -> JSONObject {
        var out = JSONObject()
        out.text("name", name)
        out.integer("theirs", totals.theirs)
        out.integer("ours", totals.ours)
        out.integer("excused", totals.excused)
        return out
    }

    private static func row(_ one: ShadowDifference) -> JSONValue {
        let texts = [
            one.kind.rawValue, one.time.rfc3339Nano(), one.receiver, one.integration, one.groupKey,
            one.reason,
            one.cause.rawValue,
        ]
        let alert = one.alert.map { [$0.fingerprint.description, $0.labels] } ?? []
        // Earlier releases count a row's strings and skip its other values, so an addition is an object.
        let muter: [JSONValue] = one.mutedBy.map { [.object([("mutedBy", .string($0.rawValue))])] } ?? []
        return .array((texts + alert).map(JSONValue.string) + muter)
    }

    static func decode(_ json: JSONValue) -> ShadowResult? {
        guard let found = json["version"]?.integer, (1...version).contains(found),
            let rows = json["differences"]?.array, let since = json["since"]?.string.flatMap(moment),
            let same = count(json["same"])
        else { return nil }
        var result = ShadowResult(since: since)
        result.same = same
        for row in rows {
            guard var one = (row.array?.compactMap(\.string)).flatMap(difference) else { return nil }
            let muter: String? = row.array?.last?["mutedBy"]?.string
            one.mutedBy = muter.flatMap { ShadowDifference.Muter(rawValue: $0) } ?? earlierMuter(of: one)
            result.add(one)
        }
        for kind in ShadowDifference.Kind.allCases {
            guard let total = count(json[kind.rawValue]), total >= result.counts[kind] ?? 0 else {
                return nil
            }
            if total > 0 { result.counts[kind] = total }
        }
        guard found == 1 else { return addingTotals(json, to: result) }
        let total = result.counts.values.reduce(0, +)
        if total > 0 { result.causes[.unknown] = total }
        result.hasAlerts = same > 0
        return result
    }

    private static func addingTotals(_ json: JSONValue, to listed: ShadowResult) -> ShadowResult? {
        guard let seconds = count(json["comparedSeconds"]), seconds < 1 << 32,
            let receivers = json["receivers"]?.array,
            case .bool(let hasAlerts) = json["hasAlerts"]
        else { return nil }
        var result = listed
        (result.comparedFor, result.hasAlerts) = (.seconds(Int64(seconds)), hasAlerts)
        for cause in ShadowDifference.Cause.allCases {
            guard let total = count(json["causes"]?[cause.rawValue]) else { return nil }
            if total > 0 { result.causes[cause] = total }
        }
        for one in receivers {
            guard let name = one["name"]?.string, result.receivers[name] == nil,
                let theirs = count(one["theirs"]),
                let ours = count(one["ours"]), let excused = count(one["excused"]),
                result.receivers.count <= ShadowResult.maxReceivers
            else { return nil }
            result.add(.init(theirs: theirs, ours: ours, excused: excused), to: name)
        }
        return result
    }

    private static func difference(_ texts: [String]) -> ShadowDifference? {
        guard [6, 7, 9].contains(texts.count), let kind = ShadowDifference.Kind(rawValue: texts[0]),
            let time = moment(texts[1]),
            let cause = texts.count == 6 ? .unknown : ShadowDifference.Cause(rawValue: texts[6])
        else { return nil }
        let alert =
            texts.count == 9
            ? Fingerprint(hex: texts[7]).map { ShadowDifference.Alert($0, labels: texts[8]) } : nil
        return ShadowDifference(
            kind, cause, at: time, receiver: texts[2], integration: texts[3], groupKey: texts[4],
            reason: texts[5],
            alert: alert)
    }

    /// Releases before 0.17.0 stored what has muted an alert only in these words.
    private static func earlierMuter(of one: ShadowDifference) -> ShadowDifference.Muter? {
        let words: [(String, ShadowDifference.Muter)] = [
            ("muted by ", .interval), ("inhibited by ", .inhibition), ("silenced by ", .silence),
        ]
        return one.cause == .muted ? words.first { one.reason.contains($0.0) }?.1 : nil
    }

    private static func moment(_ text: String) -> Timestamp? { try? Timestamp.parseAPI(text).moment }

    /// Decodes a counter. Rejects values that are negative or so large that counting on could overflow.
    private static func count(_ json: JSONValue?) -> Int? {
        json?.integer.flatMap { (0..<1 << 53).contains($0) ? $0 : nil }
    }
}

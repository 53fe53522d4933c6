internal import AMCore
internal import AMText

/// What the two status endpoints report about the history.
extension HistoryStats {
    var warnings: [String] {
        (damaged == 0 ? [] : ["The history was found damaged, and may lack records. Check the disk."])
            + (failure.map { ["The history cannot be written: \($0.text)"] } ?? [])
    }

    var json: JSONObject {
        var oldest = JSONObject()
        for share in HistoryShare.allCases {
            if let time = oldestRecords[share] { oldest.time(share.rawValue, time) }
        }
        var out = JSONObject()
        out.integer("sizeBytes", bytes)
        out.number("retention", retention.inSeconds)
        out.object("oldest", oldest)
        if damaged > 0 { out.integer("damaged", damaged) }
        out.textIfAny("failure", failure?.text ?? "")
        return out
    }
}

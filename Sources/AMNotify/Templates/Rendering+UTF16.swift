internal import AMModel
internal import AMText

// Services written in Java or JavaScript count characters in UTF-16 code units, so an emoji counts twice.
extension Truncate {
    /// Truncates a string to `limit` UTF-16 code units. The result differs from `Truncate.runes` only for
    /// characters that take two units, such as emoji.
    static func utf16(_ text: String, _ limit: Int) -> (text: String, isCut: Bool) {
        guard text.utf16.count > limit else { return (text, false) }
        let ellipsis = limit > 3 ? "…" : ""
        var remaining = limit - ellipsis.utf16.count
        let kept = text.unicodeScalars.prefix { scalar in
            remaining -= UTF16.width(scalar)
            return remaining >= 0
        }
        return (String(kept) + ellipsis, true)
    }
}

extension Rendering {
    /// Truncates a string to `limit` UTF-16 code units, and logs Alertmanager's warning if it was too long.
    /// - Parameter fields: The log fields of the warning, to which `max_runes` is added. If nil, the group
    ///   key is logged.
    func cut(_ text: String, toUTF16 limit: Int, warning: String, fields: [LogField]? = nil) -> String {
        let result = Truncate.utf16(text, limit)
        if result.isCut {
            let fields = fields ?? [LogField("group_key", notification.groupKey)]
            warn(warning, fields + [LogField("max_runes", .int(limit))])
        }
        return result.text
    }
}

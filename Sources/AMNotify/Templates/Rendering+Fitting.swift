internal import AMMessages
internal import AMModel
internal import AMTemplate
internal import AMText

extension Rendering {
    /// A rendered text, shortened if the service does not accept it.
    /// - Parameters:
    ///   - title: The rendered title. If it and the text are blank, a `PlainMessage` replaces the text.
    ///   - fits: Whether the service accepts a message with this text.
    func message(_ template: MessageTemplate, _ field: String, under title: String, fits: (String) -> Bool)
        -> String
    {
        let whole = factsIfBlank(message(template, field), of: template, beside: [title])
        if fits(whole) { return whole }
        warn("Truncated \(field)", [LogField("group_key", notification.groupKey)])
        return shortened(whole, of: template, fits: fits)
    }

    /// A rendered text, shortened to `limit` Unicode scalars. Warns if it has to be cut.
    /// - Parameter fields: The log fields of the warning, to which `max_runes` is added. If nil, the group
    ///   key is logged.
    func cut(
        _ whole: String, of template: MessageTemplate, toRunes limit: Int, warning: String,
        fields: [LogField]? = nil
    ) -> String {
        guard Truncate.runes(whole, limit).isCut else { return whole }
        _ = cut(whole, toRunes: limit, warning: warning, fields: fields)
        return shortened(whole, of: template) { !Truncate.runes($0, limit).isCut }
    }

    /// A copy for rendering the same message again, which does not repeat its warnings and template failures.
    var withoutReports: Rendering {
        var copy = self
        copy.context.log = { _ in }
        copy.context.reportTemplateFailure = { _, _ in }
        return copy
    }

    /// A rendered template, shortened unless `fits` accepts it. Logs no warning.
    func fitted(_ whole: String, of template: MessageTemplate, fits: (String) -> Bool) -> String {
        fits(whole) ? whole : shortened(whole, of: template, fits: fits)
    }

    /// Shortens a template's text that is too long. A fixed text lists no alerts, so it gets no remark.
    func shortened(_ whole: String, of template: MessageTemplate, fits: (String) -> Bool) -> String {
        template.compiled == nil
            ? Self.cut(whole, fits: fits) : shortened(whole, isHTML: template.engine == .html, fits: fits)
    }

    /// Returns as much of the text's beginning as fits, followed by an `AlertsRemark`. The template is not
    /// rendered again with fewer alerts, because its headings and counts could then be false.
    func shortened(_ whole: String, isHTML: Bool, fits: (String) -> Bool) -> String {
        let (text, remark) = (MarkedUpText(whole, markup: markup, isHTML: isHTML), AlertsRemark(notification))
        func message(hasLink: Bool) -> String {
            let versions: [String] = remark.versions(hasLink: hasLink).map {
                ("… Truncated. " + $0).trimmingWhiteSpace()
            }
            let ending: String = longest(of: versions, isHTML: isHTML, fits: fits) ?? "…"
            func joined(_ length: Int) -> String {
                [text.beginning(atMost: length), ending].filter { !$0.isEmpty }.joined(separator: "\n\n")
            }
            return joined(Self.largest(in: 0..<text.length, near: 1_000) { fits(joined($0)) })
        }
        let short: String = message(hasLink: false)
        return notification.isAckLinkLost(from: whole, in: short) ? message(hasLink: true) : short
    }

    /// For a service that may show only the first `limit` bytes: puts an `AlertsRemark` before a longer text.
    func withRemarkFirst(_ whole: String, ifOver limit: Int) -> String {
        guard whole.utf8.count > limit else { return whole }
        let remark = AlertsRemark(notification)
        func message(hasLink: Bool) -> String {
            let lead: String? = longest(of: remark.versions(hasLink: hasLink), isHTML: false) {
                $0.utf8.count <= limit
            }
            return [lead ?? "", whole].filter { !$0.isEmpty }.joined(separator: "\n\n")
        }
        let text: String = message(hasLink: false)
        let shown: String = String(decoding: text.utf8.prefix(limit), as: UTF8.self)
        return notification.isAckLinkLost(from: whole, in: shown) ? message(hasLink: true) : text
    }

    /// The first version of a remark that takes at most a third of the limit when it is escaped.
    private func longest(of versions: [String], isHTML: Bool, fits: (String) -> Bool) -> String? {
        versions.map { isHTML ? MarkupEscaper.html.escape($0) : markup.escape($0) }
            .first { fits(String(repeating: $0, count: 3)) }
    }

    /// Returns the longest prefix of `text` that fits when an ellipsis is appended.
    static func cut(_ text: String, fits: (String) -> Bool) -> String {
        func beginning(_ length: Int) -> String { String(text.unicodeScalars.prefix(length)) + "…" }
        return beginning(largest(in: 0..<min(text.utf8.count, 1 << 20), near: 1_000) { fits(beginning($0)) })
    }

    /// A binary search whose first steps stay close to `guess`.
    /// - Returns: The largest number that fits, which is the last one for which `fits` returned true, or else
    ///   the lower bound, which is not tested.
    private static func largest(in range: Range<Int>, near guess: Int, fits: (Int) -> Bool) -> Int {
        var (fitting, tooLarge) = (range.lowerBound, range.upperBound)
        var (next, reach) = (min(max(guess, fitting + 1), tooLarge - 1), 1)
        while tooLarge - fitting > 1 {
            if fits(next) { fitting = next } else { tooLarge = next }
            next = min(max((fitting + tooLarge) / 2, next - reach), next + reach)
            reach = min(4 * reach, range.count)
        }
        return fitting
    }
}

internal import AMModel
internal import AMText

extension Rendering {
    /// A rendered text with as many alerts as the service accepts.
    /// - Parameters:
    ///   - title: The rendered title. If it and the text are blank, a `PlainMessage` replaces the text.
    ///   - fits: Whether the service accepts a message with this text.
    func message(_ template: MessageTemplate, _ field: String, under title: String, fits: (String) -> Bool)
        -> String
    {
        let whole = factsIfBlank(message(template, field), of: template, beside: [title])
        if fits(whole) { return whole }
        warn("Truncated \(field)", [LogField("group_key", notification.groupKey)])
        return shortened(whole, of: template, fits: fits).text
    }

    /// A rendered text with as many alerts as fit into `limit` Unicode scalars. Warns if it has to be cut.
    /// - Parameter fields: The log fields of the warning, to which `max_runes` is added. If nil, the group
    ///   key is logged.
    func cut(
        _ whole: String, of template: MessageTemplate, toRunes limit: Int, warning: String,
        fields: [LogField]? = nil
    ) -> String {
        guard Truncate.runes(whole, limit).isCut else { return whole }
        _ = cut(whole, toRunes: limit, warning: warning, fields: fields)
        return shortened(whole, of: template) { !Truncate.runes($0, limit).isCut }.text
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
        fits(whole) ? whole : shortened(whole, of: template, fits: fits).text
    }

    /// Renders the template again with as many alerts in its lists as fit, and appends a remark such as "3 more
    /// alerts are not shown". Everything else, such as counts and conditions, still covers all alerts.
    /// - Parameter whole: The text with all alerts.
    /// - Returns: The text, and whether it had to be truncated, which can break its markup. That happens if even
    ///   one alert is too long, or if omitting alerts does not help.
    func shortened(_ whole: String, of template: MessageTemplate, fits: (String) -> Bool)
        -> (text: String, isCut: Bool)
    {
        let count = notification.alerts.count
        guard count > 1 else { return (Self.cut(whole, before: "", fits: fits), true) }
        func ending(_ draft: MessageDrafts.Draft) -> String {
            remark(leftOut: count - (draft.listed ?? count))
        }
        func finished(_ draft: MessageDrafts.Draft) -> (text: String, isCut: Bool) {
            let text = draft.text + ending(draft)
            return fits(text)
                ? (text, false) : (Self.cut(draft.text, before: ending(draft), fits: fits), true)
        }
        let drafts = MessageDrafts(of: template, by: self)
        let one = drafts.shortest()
        if one.text == whole { return (Self.cut(whole, before: "", fits: fits), true) }
        guard one.listed != nil, fits(one.text + ending(one)) else { return finished(one) }

        // Each draft walks the whole group, so start where the search would end if all alerts were equally long.
        let growth = max(0, whole.utf8.count - one.text.utf8.count)
        let guess = Self.largest(in: 1..<count, near: 1) { admitted in
            let length = one.text.utf8.count + growth * (admitted - 1) / (count - 1)
            return fits(String(decoding: whole.utf8.prefix(length), as: UTF8.self) + ending(one))
        }
        var best = one
        let admitted = Self.largest(in: 1..<count, near: guess) { admitted in
            let draft = drafts.draft(admitting: admitted, from: one.source)
            guard fits(draft.text + ending(draft)) else { return false }
            best = draft
            return true
        }
        // If the first alert that the template lists is too long, its beginning says more than an empty list.
        return finished(best.listed == 0 ? drafts.draft(admitting: admitted + 1, from: one.source) : best)
    }

    private func remark(leftOut count: Int) -> String {
        switch count {
        case 0: ""
        case 1: markup.escape("\n\n1 more alert is not shown.")
        default: markup.escape("\n\n\(count) more alerts are not shown.")
        }
    }

    /// Returns the longest prefix of `text` that fits when an ellipsis and `remark` are appended.
    static func cut(_ text: String, before remark: String, fits: (String) -> Bool) -> String {
        func beginning(_ length: Int) -> String { String(text.unicodeScalars.prefix(length)) + "…" + remark }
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

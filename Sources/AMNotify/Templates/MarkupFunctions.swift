internal import AMModel
internal import AMTemplate
internal import AMText

/// Template functions that Alertmanager does not have. They prepare text for a service.
enum MarkupFunctions {
    static let all = [
        function("slackEscape") { _ in .slack }, function("markdownEscape") { _ in .markdown },
        function("telegramEscape") { _ in .telegramMarkdownV2 }, function("jiraEscape") { _ in .jira },
        // Escapes for whichever service gets the message, so that several services can share one template.
        function("serviceEscape") { ($0.attachment as? MarkupScope)?.markup ?? .none },
        shorten,
    ]

    /// `shorten 500 TEXT` is like `printf "%.500s" TEXT`, but does not count or cut URLs.
    private static let shorten = TemplateFunction("shorten", TemplateParameters([.int, .string])) {
        (arguments, _) throws(TemplateCallError) in
        guard case .int(let limit, _) = arguments[0], limit >= 0, case .string(let text, _) = arguments[1]
        else {
            throw TemplateCallError("the length must not be negative")
        }
        return .text(TextURLs.prefix(text.string, limit: Int(limit), urlAllowance: TextURLs.allowance).text)
    }

    /// The maximum input size, in bytes. Escaping can make a string several times as long.
    private static let maxBytes = 8 << 20

    private static func function(
        _ name: String, _ markup: @escaping @Sendable (RenderContext) -> TextMarkup
    ) -> TemplateFunction {
        TemplateFunction(name, TemplateParameters([.string])) {
            (arguments, context) throws(TemplateCallError) in
            let markup = markup(context)
            guard markup != .none, case .string(let text, _) = arguments[0] else { return arguments[0] }
            if text.count > maxBytes {
                throw TemplateCallError(
                    "exceeded maximum size of texts to escape (\(maxBytes) bytes)", .limit)
            }
            return .text(TemplateText(markup.escape(text.bytes)))
        }
    }
}

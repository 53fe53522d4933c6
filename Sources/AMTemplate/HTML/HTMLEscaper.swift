/// Makes templates safe for HTML: determines the context of each action in the page, and appends the escapers
/// that its pipeline needs there.
/// Source: Go html/template escape.go.
package enum HTMLEscaper {
    /// Rewrites the templates that rendering `entry` can reach. A template that is called in several contexts
    /// is rewritten once for each, under its name plus a suffix for the context. The entry keeps its name.
    /// - Parameters:
    ///   - own: The templates that the source defines, including `entry`. They override those in `shared`.
    ///   - walks: The cached results for the `shared` templates, from escaping other sources.
    /// - Throws: `html/template:NAME:LINE:COL: TEXT` if a template cannot be escaped.
    static func escape(
        _ own: [TemplateText: TemplateTree], entry: TemplateText, shared: [TemplateText: TemplateTree],
        walks: inout HTMLWalks
    ) throws(TemplateError) -> [TemplateText: EscapedTree] {
        guard let tree = own[entry] else {
            throw TemplateError(
                .escaping, "html/template: \(quoted(entry)) is undefined")
        }
        var pass = HTMLEscapePass(
            own, shared: shared, walks: exchange(&walks, with: HTMLWalks()), source: tree.source, entry: entry
        )
        defer { walks = pass.walks }
        let (context, _) = try pass.call(HTMLContext(), entry, position: 0)
        if let failure = context.failure {
            throw TemplateError(.escaping, failure.message(name: entry))
        }
        if context.state != .text {
            let failure = HTMLFailure("ends in a non-text context: \(context.dump)")
            throw TemplateError(.escaping, failure.message(name: entry))
        }
        return pass.rewritten
    }

    private static func quoted(_ name: TemplateText) -> String {
        name.withBytes { HTMLTransition.quoted($0) }
    }

    /// The functions that `escape` appends to pipelines: `_html_template_attrescaper` and so on. The last one
    /// joins the arguments of `html` or `urlquery` into one string.
    /// Source: Go html/template template.go evalArgs.
    package static let functions: [TemplateFunction] = [
        function("_html_template_htmlescaper", HTMLEscape.html),
        function("_html_template_rcdataescaper", HTMLEscape.rcdata),
        function("_html_template_attrescaper", HTMLEscape.attribute),
        function("_html_template_nospaceescaper", HTMLEscape.unquotedAttribute),
        function("_html_template_htmlnamefilter", HTMLEscape.name),
        function("_html_template_urlfilter", HTMLEscape.urlFilter),
        function("_html_template_urlnormalizer", HTMLEscape.urlNormalized),
        function("_html_template_urlescaper", HTMLEscape.urlEncoded),
        function("_html_template_srcsetescaper", HTMLEscape.srcset),
        function("_html_template_cssescaper", HTMLEscape.cssString),
        function("_html_template_cssvaluefilter", HTMLEscape.cssValue),
        function("_html_template_jsstrescaper", HTMLEscape.jsString),
        function("_html_template_jstmpllitescaper", HTMLEscape.jsTemplateLiteral),
        function("_html_template_jsregexpescaper", HTMLEscape.jsRegexp),
        TemplateFunction("_html_template_jsvalescaper", anything) { arguments, _ in
            .text(HTMLEscape.jsValue(arguments))
        },
        TemplateFunction("_html_template_commentescaper", anything) { _, _ in .text("") },
        TemplateFunction("_eval_args_", anything) { arguments, context in
            .text(GoFormat.sprint(arguments.map(SafeText.dereferenced), limit: context.limits.output))
        },
    ]

    private static let anything = TemplateParameters(variadic: .any)

    private static func function(
        _ name: String, _ escape: @escaping @Sendable (SafeText) -> TemplateText
    ) -> TemplateFunction {
        TemplateFunction(name, anything) { arguments, context in
            .text(escape(SafeText(arguments, limit: context.limits.output)))
        }
    }
}

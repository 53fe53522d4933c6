import AMText

/// Selects the escapers for the values of actions.
/// Source: Go html/template escape.go escapeAction, ensurePipelineContains.
extension HTMLEscapePass {
    /// Adds the escapers that an action needs in this context.
    func action(_ context: HTMLContext, _ node: ActionNode) -> (HTMLContext, TemplateNode) {
        // An assignment prints nothing.
        if !node.pipeline.declarations.isEmpty { return (context, .action(node)) }
        var next = context.outputContext
        if let name = misplacedEscaper(next, node.pipeline) {
            let failure = HTMLFailure(
                "predefined escaper \"\(name)\" disallowed in template", location: location(node.position))
            return (HTMLContext(failure: failure), .action(node))
        }
        if next.state == .error { return (next, .action(node)) }
        guard var escapers = Self.escapers(next) else {
            var text: [UInt8] = []
            node.write(to: &text)
            let failure = HTMLFailure(
                GoUTF8.string(text) + " appears in an ambiguous context within a URL",
                location: location(node.position))
            return (HTMLContext(failure: failure), .action(node))
        }
        switch next.delimiter {
        case .none: break
        case .spaceOrTagEnd: escapers.append("_html_template_nospaceescaper")
        case .doubleQuote, .singleQuote: escapers.append("_html_template_attrescaper")
        }
        // A slash after a value is a division.
        if next.state == .js { next.slash = .division }
        if next.state == .tag { next.state = .attributeName }
        var node = node
        node.pipeline = Self.escaped(node.pipeline, escapers)
        return (next, .action(node))
    }

    private static func isPredefined(_ command: CommandNode) -> String? {
        guard case .function(let name, _) = command.arguments.first else { return nil }
        return name.sameBytes(as: "html") || name.sameBytes(as: "urlquery") ? name : nil
    }

    /// Returns the name of a predefined escaper (`html` or `urlquery`) that the pipeline calls where its
    /// result would be unsafe, or nil if there is none.
    private func misplacedEscaper(_ context: HTMLContext, _ pipeline: PipelineNode) -> String? {
        let isUnquoted = context.state == .attribute && context.delimiter == .spaceOrTagEnd
        for (i, command) in pipeline.commands.enumerated() {
            guard let name = Self.isPredefined(command) else { continue }
            if i < pipeline.commands.count - 1 || (isUnquoted && name.sameBytes(as: "html")) { return name }
        }
        return nil
    }

    /// Returns the escapers for a context, except the one for an enclosing attribute value, which the caller
    /// adds. Returns nil if the position within a URL is ambiguous, because earlier branches end in different
    /// parts of it.
    private static func escapers(_ context: HTMLContext) -> [String]? {
        switch context.state {
        case .url, .cssDoubleString, .cssSingleString, .cssDoubleURL, .cssSingleURL, .cssURL:
            let isString = context.state == .cssDoubleString || context.state == .cssSingleString
            let normal = isString ? "_html_template_cssescaper" : "_html_template_urlnormalizer"
            switch context.urlPart {
            case .none: return ["_html_template_urlfilter", normal]
            case .preQuery: return [normal]
            case .queryOrFragment: return ["_html_template_urlescaper"]
            case .unknown: return nil
            }
        case .metaURL: return ["_html_template_urlfilter"]
        case .js: return ["_html_template_jsvalescaper"]
        case .jsDoubleString, .jsSingleString: return ["_html_template_jsstrescaper"]
        case .jsTemplateLiteral: return ["_html_template_jstmpllitescaper"]
        case .jsRegexp: return ["_html_template_jsregexpescaper"]
        case .css: return ["_html_template_cssvaluefilter"]
        case .text: return ["_html_template_htmlescaper"]
        case .rcdata: return ["_html_template_rcdataescaper"]
        case .tag, .attributeName: return ["_html_template_htmlnamefilter"]
        case .srcset: return ["_html_template_srcsetescaper"]
        case .comment, .jsBlockComment, .jsLineComment, .jsOpenComment, .jsCloseComment, .cssBlockComment,
            .cssLineComment:
            return ["_html_template_commentescaper"]
        case .attribute, .metaContent, .afterName, .beforeValue, .error, .dead: return []
        }
    }

    /// Returns the name of the equivalent predefined escaper, or `name` if there is none.
    private static func canonical(_ name: String) -> String {
        switch name {
        case "_html_template_attrescaper", "_html_template_htmlescaper", "_html_template_rcdataescaper":
            "html"
        case "_html_template_urlescaper", "_html_template_urlnormalizer": "urlquery"
        default: name
        }
    }

    /// Appends escapers to a pipeline. If the pipeline already ends in `html` or `urlquery`, that function is
    /// used in place of the equivalent escaper, so that the value is not escaped twice.
    private static func escaped(_ pipeline: PipelineNode, _ escapers: [String]) -> PipelineNode {
        if escapers.isEmpty { return pipeline }
        var pipeline = pipeline
        var escapers = escapers
        if let last = pipeline.commands.last, let name = isPredefined(last) {
            if pipeline.commands.count == 1 && last.arguments.count > 1 {
                // Rewrites `{{html a b}}` as `{{_eval_args_ a b | html}}`, so that other escapers can go
                // before `html`.
                var printing = last
                printing.arguments[0] = .function("_eval_args_", last.arguments[0].position)
                pipeline.commands = [printing, command(name, pipeline.position)]
            }
            let same = escapers.indices.filter { canonical(escapers[$0]) == name }
            for i in same { escapers[i] = name }
            if !same.isEmpty { pipeline.commands.removeLast() }
        }
        let present = Set(
            pipeline.commands.compactMap { command in
                guard case .function(let name, _) = command.arguments.first else { return nil as String? }
                return canonical(name)
            })
        for escaper in escapers where !present.contains(canonical(escaper)) {
            pipeline.commands.append(command(escaper, pipeline.position))
        }
        return pipeline
    }

    private static func command(_ name: String, _ position: Int) -> CommandNode {
        CommandNode(position: position, arguments: [.function(name, position)])
    }
}

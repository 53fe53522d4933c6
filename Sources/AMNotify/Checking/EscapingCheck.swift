package import AMConfig
internal import AMModel
internal import AMTemplate
internal import AMText

/// Finds webhooks and Slack blocks that insert labels or annotations into JSON or a URL query without
/// escaping them. They work until the first alert that contains a quote, a line break or a `#`.
package struct EscapingCheck {
    private static let plain = "1"
    private static let special = "1 \"&#\\\n1"
    /// The sample alert gets a label and an annotation for each word in the template, because any word may be
    /// a name. This is the maximum number of such words.
    private static let maxNames = 200

    private let templates: TemplateCache

    package init(_ templates: TemplateCache) { self.templates = templates }

    /// Returns the findings with their source locations.
    package func findings(_ configuration: Configuration<any Integration>) -> [ReviewFinding] {
        // Caches the result for each template, because many receivers have the same one.
        var known: [[String]: Bool] = [:]
        let findings = configuration.templateTexts.compactMap { template -> ReviewFinding? in
            let steps = template.path.steps
            guard steps.count == 5, steps[2] == .key("webhook_configs") || steps[4] == .key(SlackBlocks.key),
                template.text.containsBytes(of: "{{")
            else { return nil }
            func holds(_ key: String, _ isBroken: (String) -> Bool) -> Bool {
                guard steps[4] == .key(key) else { return false }
                let verdict = known[[key, template.text]] ?? isBroken(template.text)
                known[[key, template.text]] = verdict
                return verdict
            }
            if holds("url", breaksQuery) {
                return ReviewFinding(
                    .warning, "text-not-escaped", at: template.path,
                    "an annotation with # or & would cut the query of this url",
                    suggestion: "Pass it through urlquery: {{ .CommonAnnotations.summary | urlquery }}.")
            }
            let type =
                configuration.locations.text(at: ConfigPath(Array(steps[..<4])).key("content_type")) ?? ""
            let (key, subject) =
                steps[4] == .key(SlackBlocks.key) ? (SlackBlocks.key, "these blocks") : ("body", "this body")
            guard type.isEmpty || WebhookBody.isJSON(type), holds(key, breaksJSON) else { return nil }
            return ReviewFinding(
                .warning, "text-not-escaped", at: template.path,
                "an alert with a quote or a line end would make \(subject) invalid JSON",
                suggestion: "Let toJson write the quotes: {{ .CommonAnnotations.summary | toJson }}.")
        }
        return configuration.located(findings)
    }

    private func breaksJSON(_ source: String) -> Bool {
        func isValid(_ value: String) -> Bool? {
            rendered(source, labels: value, annotations: value).map {
                (try? JSONValue(parsing: Array($0.utf8))) != nil
            }
        }
        return isValid(Self.plain) == true && isValid(Self.special) == false
    }

    /// Whether an annotation reaches the URL's query unescaped. Labels are not tested, because the ones that
    /// are used in a URL are mostly plain names.
    private func breaksQuery(_ source: String) -> Bool {
        rendered(source, labels: Self.plain, annotations: Self.special)?.drop { $0 != "?" }.contains("\"&#")
            == true
    }

    /// Renders a template for an alert that has every label and annotation that the template may use.
    /// - Returns: The output, or nil if rendering fails, which `TemplateCheck` reports.
    private func rendered(_ source: String, labels: String, annotations: String) -> String? {
        let data = SampleNotification.oneFiring.data(
            naming: SampleNotification.words(in: source).prefix(Self.maxNames), labels: labels,
            annotations: annotations)
        return try? templates.compile(source, as: .text)
            .render(.pointer(data), at: SampleNotification.moment, limits: SampleNotification.limits).string
    }
}

internal import AMConfig
internal import AMModel
internal import AMText

/// The compiled templates of an issue, and the fields that they produce.
struct JiraTemplates: Sendable {
    let project: MessageTemplate
    private let summary: MessageTemplate
    private let description: MessageTemplate
    private let isSummaryUpdated: Bool
    private let isDescriptionUpdated: Bool
    private let labels: [MessageTemplate]
    private let priority: MessageTemplate
    private let issueType: MessageTemplate
    /// The additional fields from the `fields` setting. Their names are not templates.
    private let fields: [(name: String, value: TemplatedYAML)]

    init(_ section: JiraSection, _ resources: IntegrationResources) {
        project = resources.text(section.project)
        summary = resources.text(section.summary.template)
        description = resources.text(section.description.template)
        isSummaryUpdated = section.summary.isUpdated ?? true
        isDescriptionUpdated = section.description.isUpdated ?? true
        labels = section.labels.map { resources.text($0) }
        priority = resources.text(section.priority)
        issueType = resources.text(section.issueType)
        fields = section.fields.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
            .map { ($0.key, TemplatedYAML($0.value, resources, keepsStringsInMaps: true)) }
    }

    /// The maximum lengths that Jira accepts, in UTF-16 code units.
    private static let maxSummaryLength = 255
    private static let maxDescriptionLength = 32_767
    private static let maxLabelLength = 255

    /// The fields with which an issue is created or updated. Configured fields replace those of the same
    /// name. A field whose template fails is left out.
    /// - Throws: A non-retryable error if the template of the project or issue type fails.
    /// Source: notify/jira/jira.go prepareIssueRequestBody.
    func fields(
        _ rendering: Rendering, group: String, isUpdate: Bool, isVersion3: Bool
    ) throws(DeliveryFailure) -> JiraFields {
        var all = JiraFields()
        all["project"] = Self.object("key", try text(project, "project", rendering))
        all["issuetype"] = Self.object("name", try text(issueType, "issue_type", rendering))
        if isSummaryUpdated || !isUpdate { all["summary"] = .string(summaryText(rendering)) }
        if isDescriptionUpdated || !isUpdate {
            all["description"] = describe(rendering, isVersion3: isVersion3)
        }
        all["labels"] = .array(labelTexts(rendering, group).map { .string($0) })
        let priority = rendering.optional(priority, "priority")
        if !priority.isEmpty { all["priority"] = Self.object("name", priority) }
        for (name, value) in fields {
            if let value = value.optional(rendering, "fields.\(name)") { all[name] = value }
        }
        return all
    }

    /// Renders the summary on one line, because Jira rejects line breaks in it.
    private func summaryText(_ rendering: Rendering) -> String {
        let text = rendering.plain.mainTitle(summary, "summary").onOneLine
        return rendering.cut(text, toUTF16: Self.maxSummaryLength, warning: "Truncated summary")
    }

    /// The labels without whitespace, which Jira rejects in them.
    private func labelTexts(_ rendering: Rendering, _ group: String) -> [String] {
        let own = labels.enumerated().map { index, label in
            rendering.optional(label, "labels[\(index)]")
                .unicodeScalars.split(whereSeparator: \.properties.isWhitespace)
                .map { String($0) }.joined(separator: "_")
        }.map { Truncate.utf16($0, Self.maxLabelLength).text }
        return (own.filter { !$0.isEmpty } + ["ALERT{\(group)}"])
            .sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }

    private func text(
        _ template: MessageTemplate, _ name: String, _ rendering: Rendering
    ) throws(DeliveryFailure) -> String {
        do throws(DeliveryFailure) {
            return try rendering.text(template)
        } catch {
            throw error.prefixed("\(name) template: ")
        }
    }

    private static func object(_ key: String, _ text: String) -> JSONValue { .object([(key, .string(text))]) }
}

// The description.
extension JiraTemplates {
    /// Renders the description, or returns nil if it is empty. Version 2 of the API takes a string, and
    /// version 3 a JSON document (Atlassian Document Format). For version 3, output that is already such a
    /// document is sent as it is unless it is too long, and any other output is converted.
    private func describe(_ rendering: Rendering, isVersion3: Bool) -> JSONValue? {
        let rendering = isVersion3 ? rendering.plain : rendering
        let text = rendering.message(description, "description")
        if isVersion3, let document = try? JSONValue(parsing: Array(text.utf8)),
            document["type"]?.string == "doc"
        {
            guard Truncate.utf16(text, Self.maxDescriptionLength).isCut else { return document }
            // Truncated JSON would be invalid, so send the fallback text (`PlainMessage`) instead.
            rendering.warn("Description is too long; sending the alerts' labels and annotations instead")
            return facts(rendering, atMost: Self.maxDescriptionLength, isVersion3: true)
        }
        if text.isEmpty || isVersion3 && text.isBlank { return nil }
        guard isVersion3 else {
            let limit = Self.maxDescriptionLength
            _ = rendering.cut(text, toUTF16: limit, warning: "Truncated description")
            return .string(rendering.fitted(text, of: description) { $0.utf16.count <= limit })
        }
        if Self.fitsAsDocument(text) { return JiraDocument.paragraphs(of: text) }
        rendering.warn("Truncated description", [LogField("group_key", rendering.notification.groupKey)])
        return JiraDocument.paragraphs(
            of: rendering.shortened(text, of: description, fits: Self.fitsAsDocument))
    }

    /// Jira applies the limit to the JSON of the document, in which each line takes some 50 more characters.
    private static func fitsAsDocument(_ text: String) -> Bool {
        guard !Truncate.utf16(text, maxDescriptionLength).isCut else { return false }
        var json: [UInt8] = []
        JiraDocument.paragraphs(of: text).append(to: &json)
        return String(decoding: json, as: UTF8.self).utf16.count <= maxDescriptionLength
    }

    /// Returns the truncated `PlainMessage` that replaces a description that Jira rejects.
    func facts(
        _ rendering: Rendering, atMost limit: Int = 4_000, isVersion3: Bool
    ) -> JSONValue {
        let rendering = isVersion3 ? rendering.plain : rendering
        let text = Truncate.utf16(rendering.fallbackText(for: description, error: nil), limit).text
        guard isVersion3 else { return .string(text) }
        return JiraDocument.paragraphs(
            of: Self.fitsAsDocument(text) ? text : Rendering.cut(text, fits: Self.fitsAsDocument))
    }
}

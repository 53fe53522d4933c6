internal import AMConfig
internal import AMTemplate
internal import AMText

/// Finds Slack blocks that fail the sender's validation, so that the ordinary message is sent instead.
struct BlocksCheck {
    /// The maximum number of words in the templates that are tried as names of labels and annotations.
    private static let maxNames: Int = 20_000

    let resources: IntegrationResources
    /// The contents of the template files.
    let files: [String]

    func findings(_ configuration: Configuration<any Integration>) -> [ReviewFinding] {
        // Caches the results, because many receivers have the same blocks.
        var known: [[YAMLValue]: String?] = [:]
        return configuration.entries(of: SlackSection.self).compactMap { entry, entryPath in
            let path: ConfigPath = entryPath.key(SlackBlocks.key)
            let key: [YAMLValue] = [entry.blocks, .bool(entry.sendResolved)]
            let cause: String? = known[key] ?? failure(of: entry, at: path, in: configuration)
            known[key] = .some(cause)
            return cause.map {
                ReviewFinding(
                    .warning, "template-fails", at: path, "\(path): \($0)",
                    suggestion: "The ordinary message would be sent instead of these blocks.")
            }
        }
    }

    private func failure(
        of entry: SlackSection, at path: ConfigPath, in configuration: Configuration<any Integration>
    ) -> String? {
        guard let blocks = SlackBlocks(entry.blocks, resources) else { return nil }
        let samples: [SampleNotification] =
            [.oneFiring, .threeFiring] + (entry.sendResolved ? SampleNotification.all : [])
        for sample in samples {
            guard let cause = Self.failure(of: blocks, with: sample.data) else { continue }
            // The blocks may only be incomplete because the sample lacks the user's labels, so add those.
            let sources: [String] = configuration.templateTexts.filter {
                $0.path.steps.starts(with: path.steps)
            }.map(\.text)
            let words: [String] = (sources + files).flatMap(SampleNotification.words)
            let labelled: TemplateData = sample.data(
                naming: words.prefix(Self.maxNames), labels: "1", annotations: "1")
            if Self.failure(of: blocks, with: labelled) != nil { return "\(cause) (with \(sample.name))" }
        }
        return nil
    }

    /// Returns why the sender would reject the blocks. Returns nil if they are empty, which they may be only for
    /// this sample, or if a template fails, which `TemplateCheck` reports.
    private static func failure(of blocks: SlackBlocks, with data: TemplateData) -> String? {
        var isInconclusive: Bool = false
        func render(_ template: MessageTemplate) -> [UInt8] {
            guard let compiled = template.compiled else { return Array(template.source.utf8) }
            let output: TemplateText? = try? compiled.render(
                .pointer(data), at: SampleNotification.moment, limits: SampleNotification.limits,
                attachment: MarkupScope(.slack))
            if output == nil { isInconclusive = true }
            if case .json = blocks, output?.string.isBlank == true { isInconclusive = true }
            return output?.bytes ?? []
        }
        do throws(DeliveryFailure) {
            let value: JSONValue = try blocks.value(render)
            // `toJson` writes a nil list as null.
            if value != .null, value != .array([]) { _ = try SlackBlocks.blocks(in: value) }
            return nil
        } catch {
            return isInconclusive ? nil : error.text
        }
    }
}

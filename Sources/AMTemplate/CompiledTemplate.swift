package import AMText

/// A template that is ready for rendering, or the reason why it cannot be rendered.
package struct CompiledTemplate: Sendable {
    private enum Content: Sendable {
        /// The source is empty, so there is nothing to render.
        case empty
        case image(LinkedTemplates)
        indirect case failure(TemplateError, undefinedReferences: [String])
    }

    private let content: Content

    /// Creates a template that cannot be rendered.
    init(failure: TemplateError, undefinedReferences: [String] = []) {
        content = .failure(failure, undefinedReferences: undefinedReferences)
    }

    init(_ image: LinkedTemplates) { content = .image(image) }

    private init() { content = .empty }

    static let empty = CompiledTemplate()

    /// The names of undefined templates that this template calls, directly or indirectly. Sorted bytewise.
    package var undefinedReferences: [String] {
        switch content {
        case .empty: []
        case .image(let image): image.undefined
        case .failure(_, let names): names
        }
    }

    /// Why the template cannot be rendered, or nil if it can.
    package var failure: TemplateError? {
        guard case .failure(let error, _) = content else { return nil }
        return error
    }

    /// The names of templates that read their data but are called without any, as in `{{ template "name" }}`
    /// without the dot. Includes indirect calls. Sorted bytewise.
    package var calledWithoutData: [String] {
        guard case .image(let image) = content else { return [] }
        return image.calledWithoutData
    }

    /// Renders the template. The template function `now` returns `moment`, because this module never reads
    /// the clock.
    /// - Throws: Go's error message; the output is discarded.
    package func render(
        _ data: TemplateValue, at moment: Timestamp, limits: RenderLimits = .standard,
        attachment: AnyObject? = nil
    ) throws(TemplateError) -> TemplateText {
        let context = RenderContext(data: data, now: moment, limits: limits, attachment: attachment)
        return try render(data, within: context)
    }

    /// Renders the template in an existing context, for example from a template function that renders another
    /// template. All renderings in one context count toward the same limits.
    /// - Parameter root: The value of `$`, or nil to use `data`.
    package func render(
        _ data: TemplateValue, root: TemplateValue? = nil, within context: RenderContext
    ) throws(TemplateError) -> TemplateText {
        switch content {
        case .empty: return ""
        case .failure(let error, _): throw error
        case .image(let image):
            if context.nesting >= RenderContext.maximumNesting {
                throw image.programs[0].error(at: -1, "exceeded maximum depth of renderings", .limit)
            }
            context.nesting += 1
            defer { context.nesting -= 1 }
            return try TemplateRenderer.render(image, data, root: root ?? data, context)
        }
    }
}

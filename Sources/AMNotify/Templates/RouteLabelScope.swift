internal import AMTemplate
internal import AMText

/// Renders the labels of a route. A label may use others, so each is rendered when it is first needed, and
/// only once.
/// Source: template/template.go routeLabels; dispatch/dispatch.go.
final class RouteLabelScope {
    private let labels: TemplateMap
    /// Compiles a label's value.
    private let template: (TemplateText) -> MessageTemplate
    private var rendered: [TemplateText: TemplateText] = [:]
    /// The labels that are being rendered. Each one is used by the one before it.
    private var path: [TemplateText] = []

    /// The maximum length of a chain of labels.
    private static let maxChainLength = 100

    /// - Parameter labels: Their values are templates.
    init(_ labels: TemplateMap, template: @escaping (TemplateText) -> MessageTemplate) {
        self.labels = labels
        self.template = template
    }

    /// A rendered label; an unknown one is empty.
    /// - Throws: A template's error, or an error if labels refer to each other in a cycle.
    func value(of name: TemplateText, within context: RenderContext) throws(TemplateCallError) -> TemplateText
    {
        if let done = rendered[name] { return done }
        guard case .string(let source, _) = labels.value(name) else { return "" }
        if path.contains(name) || path.count >= Self.maxChainLength {
            let chain = (path + [name]).map(\.string).joined(separator: " -> ")
            throw TemplateCallError("route label cycle detected: \(chain)")
        }
        path.append(name)
        defer { path.removeLast() }
        let template = template(source)
        do throws(TemplateError) {
            let text = try template.compiled?.render(context.data, within: context) ?? source
            rendered[name] = text
            return text
        } catch {
            throw TemplateCallError(error.message, error.kind)
        }
    }
}

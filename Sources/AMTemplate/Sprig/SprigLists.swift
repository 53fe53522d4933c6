/// Sprig's functions that return lists. The renderer charges a list only for its length, and only when it is
/// complete. So these functions charge each element as they go, which bounds their time and memory.
enum SprigLists {
    static let functions: [TemplateFunction] = [
        TemplateFunction("splitList", TemplateParameters([.string, .string])) {
            (arguments, context) throws(TemplateCallError) in
            let texts = arguments.map { GoFormat.sprint([$0]) }
            return .list(TemplateList(try split(texts[1], at: texts[0], context), .stringList))
        },
        TemplateFunction("uniq", TemplateParameters([.any])) {
            (arguments, context) throws(TemplateCallError) in
            guard let all = elements(of: arguments[0], context) else {
                throw TemplateCallError("uniq expects a slice or array, got \(arguments[0].typeName)")
            }
            var seen: Set<Identity> = []
            var kept: [TemplateValue] = []
            for element in all {
                let key = try identity(of: element, context)
                if seen.insert(key).inserted { kept.append(element) }
            }
            return .list(TemplateList(kept, .anyList))
        },
        TemplateFunction("sortAlpha", TemplateParameters([.any])) {
            (arguments, context) throws(TemplateCallError) in
            let all = elements(of: arguments[0], context)
            var texts: [TemplateText] = []
            for element in all ?? arguments {
                if case .null = element, all != nil { continue }
                texts.append(try charged(GoFormat.sprint([element], limit: context.textLimit), context))
            }
            return .list(TemplateList(texts.sorted().map { .string($0, .string) }, .stringList))
        },
    ]

    /// With the standard limits, a rendering can process a million elements.
    private static let stepsPerElement = 10

    private static func charged(_ text: TemplateText, _ context: RenderContext) throws(TemplateCallError)
        -> TemplateText
    {
        context.limits.steps -= stepsPerElement
        try context.chargeResult(.text(text))
        if context.isExhausted { throw TemplateCallError("exceeded maximum number of steps", .limit) }
        return text
    }

    /// Returns nil if the value is not a list. In an inbound webhook, a missing field is an empty list.
    private static func elements(of value: TemplateValue, _ context: RenderContext) -> [TemplateValue]? {
        if case .list(let list) = value { return list.elements }
        return context.isMissingEmpty && value.isEmpty ? [] : nil
    }

    /// An empty separator splits the text into its characters.
    private static func split(_ text: TemplateText, at separator: TemplateText, _ context: RenderContext)
        throws(TemplateCallError) -> [TemplateValue]
    {
        var ends: [Int] = []
        text.forEachOffset(of: separator) { offset in
            if offset > 0 || !separator.isEmpty { ends.append(offset) }
            // If the search stops here, `charged` fails below.
            return ends.count * stepsPerElement <= context.limits.steps
        }
        if !separator.isEmpty { ends.append(text.count) }
        var pieces: [TemplateValue] = []
        var start = 0
        for end in ends {
            pieces.append(.text(try charged(text.slice(start, end), context)))
            start = end + separator.count
        }
        return pieces
    }

    /// Equal for two values of the same type and content, like Go's `reflect.DeepEqual`.
    private struct Identity: Hashable {
        let type: String
        var text: TemplateText = ""
        var members: [Identity] = []
    }

    private static func identity(of value: TemplateValue, _ context: RenderContext) throws(TemplateCallError)
        -> Identity
    {
        var result = Identity(type: value.typeName)
        var members: [TemplateValue] = []
        switch value {
        case .string(let text, _): result.text = text
        case .list(let list): members = list.elements
        case .map(let map): members = map.entries.flatMap { [TemplateValue.text($0.key), $0.value] }
        default: result.text = GoFormat.sprintf("%#v", [value], limit: context.textLimit)
        }
        _ = try charged(result.text, context)
        for member in members { result.members.append(try identity(of: member, context)) }
        return result
    }
}

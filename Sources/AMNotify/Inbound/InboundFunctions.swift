internal import AMModel
internal import AMTemplate
internal import AMText

/// The functions in the templates of inbound webhooks: those of notifications, `fromJson`, and versions of
/// those that would fail on a missing field or on the lists of JSON.
enum InboundFunctions {
    static func table(zones: ZoneDatabase) -> FunctionTable {
        AlertmanagerFunctions.table(zones: zones).adding([fromJSON, index, join] + comparisons)
    }

    private static let fromJSON = TemplateFunction("fromJson", TemplateParameters([.string])) {
        (arguments, context) throws(TemplateCallError) in
        guard let reader = context.attachment as? BodyReader else {
            preconditionFailure("The templates of an inbound webhook are rendered with the body's reader.")
        }
        do throws(InboundFault) {
            return try reader.value(ofEmbedded: AlertmanagerFunctions.text(arguments, 0))
        } catch {
            throw TemplateCallError(error.text)
        }
    }

    private static let index = replacing("index") {
        (original, arguments, context) throws(TemplateCallError) in
        var item = arguments[0]
        for place in arguments.dropFirst() {
            if item.isEmpty { return .text("") }
            if case .list(let list) = item, case .int(let number, _) = place, number >= list.elements.count {
                return .text("")
            }
            item = try original([item, place], context)
        }
        return item.isEmpty ? .text("") : item
    }

    /// A form has a text in place of a list of one element.
    private static let join = TemplateFunction("join", TemplateParameters([.string, .anything])) {
        arguments, context in
        let elements = if case .list(let list) = arguments[1] { list.elements } else { [arguments[1]] }
        var out: [UInt8] = []
        for (place, element) in elements.enumerated() where out.count <= context.textLimit {
            if place > 0 { AlertmanagerFunctions.text(arguments, 0).append(to: &out) }
            GoFormat.sprint([element], limit: context.textLimit).append(to: &out)
        }
        return .text(TemplateText(out))
    }

    /// They compare `true` and `false` as texts, so that a missing field equals neither.
    private static let comparisons = ["eq", "ne"].map { name in
        replacing(name) { (original, arguments, context) throws(TemplateCallError) in
            let texts = arguments.map { value -> TemplateValue in
                if case .bool(let flag) = value { return .text(String(flag)) }
                return value.isEmpty ? .text("") : value
            }
            return try original(texts, context)
        }
    }

    private static func replacing(
        _ name: String,
        by body:
            @escaping @Sendable (TemplateFunction.Body, [TemplateValue], RenderContext)
            throws(TemplateCallError) -> TemplateValue
    ) -> TemplateFunction {
        guard let original = FunctionTable.builtins[name] else {
            preconditionFailure("Only predefined functions are replaced.")
        }
        return TemplateFunction(name, original.parameters) { (arguments, context) throws(TemplateCallError) in
            try body(original.call, arguments, context)
        }
    }
}

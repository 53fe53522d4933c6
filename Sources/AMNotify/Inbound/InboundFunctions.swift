internal import AMModel
internal import AMTemplate
internal import AMText

/// The template functions of inbound webhooks: the notification functions, `fromJson`, and lenient versions
/// of the functions that would fail on a missing field or a JSON array.
enum InboundFunctions {
    static func table(zones: ZoneDatabase) -> FunctionTable {
        AlertmanagerFunctions.table(zones: zones).adding([fromJSON, index, join] + comparisons)
    }

    private static let fromJSON = TemplateFunction("fromJson", TemplateParameters([.string])) {
        (arguments, context) throws(TemplateCallError) in
        guard let reader = context.attachment as? BodyReader else {
            preconditionFailure("The templates of an inbound webhook are rendered with the body's reader.")
        }
        if arguments[0].isEmpty { return .text("") }
        // If the templates find none of their fields in a body, the body counts as not understood. Reading
        // the JSON string has just counted as a found field. Undo that, so that only fields inside the JSON
        // count.
        context.fields.found = max(0, context.fields.found - 1)
        do throws(InboundFault) {
            return try reader.value(ofEmbedded: AlertmanagerFunctions.text(arguments, 0))
        } catch {
            throw TemplateCallError(error.text)
        }
    }

    private static let index = replacing("index") {
        (original, arguments, context) throws(TemplateCallError) in
        var item = arguments[0]
        for key in arguments.dropFirst() {
            if item.isEmpty { return context.counted(field: nil) }
            if case .list(let list) = item, case .int(let number, _) = key, number >= list.elements.count {
                return .text("")
            }
            item = context.counted(field: try original([item, key], context))
        }
        return item.isEmpty ? .text("") : item
    }

    /// Also accepts a single string, because a form field that occurs once is not a list.
    private static let join = TemplateFunction("join", TemplateParameters([.string, .anything])) {
        arguments, context in
        let elements = if case .list(let list) = arguments[1] { list.elements } else { [arguments[1]] }
        var out: [UInt8] = []
        for (index, element) in elements.enumerated() where out.count <= context.textLimit {
            if index > 0 { AlertmanagerFunctions.text(arguments, 0).append(to: &out) }
            GoFormat.sprint([element], limit: context.textLimit).append(to: &out)
        }
        return .text(TemplateText(out))
    }

    /// A string that is compared with a number is parsed as a number. If that fails, only `ne` is true.
    private static let comparisons = ["eq", "ne", "lt", "le", "gt", "ge"].map { name in
        replacing(name) { (original, arguments, context) throws(TemplateCallError) in
            guard arguments.count > 1 else { return try original(arguments, context) }
            for other in arguments.dropFirst() {
                if let pair = comparable([arguments[0], other]) {
                    if try original(pair, context).isTrue { return .bool(true) }
                } else if name == "ne" {
                    return .bool(true)
                }
            }
            return .bool(false)
        }
    }

    /// Converts two values to the same type, or returns nil if only one of them is numeric. Booleans become
    /// strings, so that a missing field equals neither `true` nor `false`.
    private static func comparable(_ pair: [TemplateValue]) -> [TemplateValue]? {
        var (values, texts, hasNumber) = (pair, [String](), false)
        for (index, value) in pair.enumerated() {
            switch value {
            case .bool(let flag): values[index] = .text(String(flag))
            case .int(let number, _): (texts, hasNumber) = (texts + [String(number)], true)
            case .uint(let number, _): (texts, hasNumber) = (texts + [String(number)], true)
            case .float(let number): (texts, hasNumber) = (texts + [String(number)], true)
            case .string(let text, _): texts.append(text.string)
            default: if value.isEmpty { values[index] = .text("") }
            }
        }
        guard hasNumber else { return values }
        let whole = texts.compactMap { Int($0) }
        if whole.count == 2 { return whole.map(TemplateValue.integer) }
        let numbers = texts.compactMap { Double($0) }.filter { !$0.isNaN }
        return numbers.count == 2 ? numbers.map(TemplateValue.float) : nil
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

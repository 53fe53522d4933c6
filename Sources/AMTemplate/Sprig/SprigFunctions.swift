import AMText

/// Template functions from Sprig, the library of Helm. Alertmanager does not have them.
/// Source: the results of Helm 4.2, in Tests/Vectors/templates/sprig.json.
package enum SprigFunctions {
    package static let all: [TemplateFunction] = [defaultValue] + strings + SprigLists.functions + arithmetic

    private static let defaultValue = TemplateFunction("default", TemplateParameters([.any], variadic: .any))
    {
        arguments, _ in arguments.count > 1 && arguments[1].isTrue ? arguments[1] : arguments[0]
    }

    private static let strings: [TemplateFunction] = [
        searching("contains") { part, text in
            var isFound = false
            text.forEachOffset(of: part) { _ in
                isFound = true
                return false
            }
            return .bool(isFound)
        },
        searching("hasPrefix") { part, text in .bool(text.hasPrefix(part)) },
        searching("hasSuffix") { part, text in .bool(text.hasSuffix(part)) },
        searching("trimPrefix") { part, text in
            .text(text.hasPrefix(part) ? text.slice(part.count, text.count) : text)
        },
        searching("trimSuffix") { part, text in
            .text(text.hasSuffix(part) ? text.slice(0, text.count - part.count) : text)
        },
        TemplateFunction("replace", TemplateParameters([.string, .string, .string])) { arguments, context in
            let texts = arguments.map { GoFormat.sprint([$0]) }
            return .text(replace(texts[0], with: texts[1], in: texts[2], limit: context.textLimit))
        },
    ]

    private static let arithmetic: [TemplateFunction] = [
        TemplateFunction("add", TemplateParameters(variadic: .any)) { arguments, _ in
            .int(arguments.reduce(Int64(0)) { $0 &+ integer($1) }, .int64)
        },
        TemplateFunction("sub", TemplateParameters([.any, .any])) { arguments, _ in
            .int(integer(arguments[0]) &- integer(arguments[1]), .int64)
        },
    ]

    private static func searching(
        _ name: String,
        _ body: @escaping @Sendable (_ part: TemplateText, _ text: TemplateText) -> TemplateValue
    ) -> TemplateFunction {
        TemplateFunction(name, TemplateParameters([.string, .string])) { arguments, _ in
            body(GoFormat.sprint([arguments[0]]), GoFormat.sprint([arguments[1]]))
        }
    }

    /// Stops as soon as the result exceeds `limit` bytes, which the renderer reports.
    private static func replace(
        _ old: TemplateText, with new: TemplateText, in text: TemplateText, limit: Int
    ) -> TemplateText {
        var out: [UInt8] = []
        var start = 0
        text.forEachOffset(of: old) { offset in
            defer { start = offset + old.count }
            return text.slice(start, offset).append(to: &out, limit: limit)
                && new.append(to: &out, limit: limit)
        }
        if out.count <= limit { _ = text.slice(start, text.count).append(to: &out, limit: limit) }
        return TemplateText(out)
    }

    /// Converts an operand as Sprig does: a number loses its fraction, and what is not a number counts as 0.
    private static func integer(_ value: TemplateValue) -> Int64 {
        switch value {
        case .int(let number, let type): type === TemplateType.duration ? 0 : number
        case .uint(let number, _): Int64(truncatingIfNeeded: number)
        // A number that overflows becomes `Int64.min`, as in Go on amd64.
        case .float(let number): Int64(exactly: number.rounded(.towardZero)) ?? .min
        case .bool(let flag): flag ? 1 : 0
        case .string(let text, _): integer(parsing: text.bytes) ?? 0
        default: 0
        }
    }

    /// Parses one of Go's integer constants, which may be followed by a fraction of zeros, as in `2.0`.
    private static func integer(parsing text: [UInt8]) -> Int64? {
        let parts = text.split(separator: UInt8(ascii: "."), maxSplits: 1, omittingEmptySubsequences: false)
        if parts.count == 2, parts[1].isEmpty || parts[1].contains(where: { $0 != UInt8(ascii: "0") }) {
            return nil
        }
        guard let (isNegative, magnitude) = NumberNode.integer(Array(parts[0])) else { return nil }
        return Int64(exactly: isNegative ? -Int128(magnitude) : Int128(magnitude))
    }
}

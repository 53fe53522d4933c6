internal import AMBytes
internal import AMTemplate
internal import AMText

/// The functions of the template language that Alertmanager adds.
/// Source: template/template.go DefaultFuncs.
enum AlertmanagerFunctions {
    /// Returns all functions. `zones` are the time zones that the function `tz` can use.
    static func table(zones: ZoneDatabase) -> FunctionTable {
        FunctionTable(
            texts + MarkupFunctions.all + patterns(PatternCache()) + collections + numbers
                + TimeFunctions(zones).functions
        ).adding(SprigFunctions.all + PrometheusFunctions.all)
    }

    private static let texts = [
        onText("toUpper") { text, limit in
            .text(text.rewritten(limit: limit) { $1 += TitleCase.upper($0) })
        },
        onText("toLower") { text, limit in
            .text(text.rewritten(limit: limit) { $1 += TitleCase.lower($0) })
        },
        onText("title") { text, limit in
            .text(TemplateText(text.withBytes { TitleCase.title($0, limit: limit) }))
        },
        onText("trimSpace") { text, _ in .text(TemplateText(text.string.trimmingWhiteSpace())) },
        onText("safeHtml") { text, _ in .string(text, .html) },
        onText("safeUrl") { text, _ in .string(text, .url) },
        TemplateFunction("urlUnescape", TemplateParameters([.string])) {
            (arguments, _) throws(TemplateCallError) in
            do throws(URLEscape.Malformed) {
                return .text(TemplateText(try URLEscape.unescapeQuery(text(arguments, 0).bytes)))
            } catch {
                throw TemplateCallError(error.text)
            }
        },
        onText("base64encode") { text, limit in
            // Output beyond the size limit is an error anyway, so encode only enough input to exceed the
            // limit.
            .text(Base64.url.encode(Array(text.bytes.prefix(limit / 4 * 3 + 3))))
        },
        TemplateFunction("base64decode", TemplateParameters([.string])) {
            (arguments, _) throws(TemplateCallError) in
            do throws(Base64.Corruption) {
                return .text(TemplateText(try Base64.url.decode(text(arguments, 0).string)))
            } catch {
                throw TemplateCallError(error.text)
            }
        },
        TemplateFunction("routeLabels", TemplateParameters([.string])) {
            (arguments, context) throws(TemplateCallError) in
            let name = text(arguments, 0)
            if let scope = context.attachment as? RouteLabelScope {
                return .text(try scope.value(of: name, within: context))
            }
            return routeLabels(context)?.valueOrZero(name) ?? .text("")
        },
    ]

    private static func patterns(_ cache: PatternCache) -> [TemplateFunction] {
        [
            TemplateFunction("match", TemplateParameters([.string, .string])) {
                (arguments, _) throws(TemplateCallError) in
                let pattern = try RenderContext.pattern(text(arguments, 0))
                do throws(RegexpError) {
                    return .bool(try cache.regexp(pattern).matches(text(arguments, 1).string))
                } catch {
                    throw TemplateCallError(error.text)
                }
            },
            TemplateFunction("reReplaceAll", TemplateParameters([.string, .string, .string])) {
                (arguments, context) throws(TemplateCallError) in
                let pattern = try RenderContext.pattern(text(arguments, 0))
                let replacement = text(arguments, 1)
                // A replacement with `$1` is parsed too, so apply the size limit of patterns to it.
                if replacement.withBytes({ $0.contains(UInt8(ascii: "$")) }) {
                    _ = try RenderContext.pattern(replacement)
                }
                do throws(RegexpError) {
                    return .text(
                        try cache.regexp(pattern).replaceAll(
                            text(arguments, 2).string, with: replacement.string, limit: context.textLimit))
                } catch {
                    // Alertmanager uses Go's `regexp.MustCompile`, so its error message is the text of that
                    // panic.
                    throw TemplateCallError("regexp: Compile(\(quoted(pattern.string))): \(error.text)")
                }
            },
        ]
    }

    private static let collections = [
        TemplateFunction("join", TemplateParameters([.string, .any])) {
            (arguments, context) throws(TemplateCallError) in
            try joined(arguments[1], by: text(arguments, 0), limit: context.textLimit)
        },
        TemplateFunction("stringSlice", TemplateParameters(variadic: .string)) { arguments, _ in
            .list(TemplateList(arguments, .stringList))
        },
        TemplateFunction("list", TemplateParameters(variadic: .any)) { arguments, _ in
            .list(TemplateList(arguments, .anyList))
        },
        TemplateFunction("append", TemplateParameters([.anyList], variadic: .any)) { arguments, _ in
            guard case .list(let list) = arguments[0] else { return arguments[0] }
            return .list(TemplateList(list.elements + arguments.dropFirst(), .anyList))
        },
        TemplateFunction("dict", TemplateParameters(variadic: .any)) {
            (arguments, _) throws(TemplateCallError) in try dictionary(arguments)
        },
    ]

    private static let numbers = [
        TemplateFunction("humanizeDuration", TemplateParameters([.any])) {
            (arguments, _) throws(TemplateCallError) in
            .text(HumanDuration.text(try HumanDuration.seconds(arguments[0])))
        },
        TemplateFunction("toJson", TemplateParameters([.any])) {
            (arguments, context) throws(TemplateCallError) in
            var out: [UInt8] = []
            try TemplateJSON.append(arguments[0], to: &out, limit: context.textLimit)
            return .text(TemplateText(out))
        },
    ]

    /// Makes a template function with one string argument. `body` also gets the size limit of the result, in
    /// bytes.
    private static func onText(
        _ name: String, _ body: @escaping @Sendable (TemplateText, _ limit: Int) -> TemplateValue
    ) -> TemplateFunction {
        TemplateFunction(name, TemplateParameters([.string])) { arguments, context in
            body(text(arguments, 0), context.textLimit)
        }
    }

    static func text(_ arguments: [TemplateValue], _ index: Int) -> TemplateText {
        if case .string(let text, _) = arguments[index] { text } else { "" }
    }

    /// A pattern in backquotes if that is possible.
    /// Source: Go regexp quote, strconv.CanBackquote.
    private static func quoted(_ pattern: String) -> String {
        let isPlain: Bool = Array(pattern.utf8).withUnsafeBufferPointer(Quote.canBackquote)
        return isPlain ? "`\(pattern)`" : Quote.quote(pattern)
    }

    private static func routeLabels(_ context: RenderContext) -> TemplateMap? {
        switch context.data {
        case .object(let object), .pointer(let object): (object as? TemplateData)?.routeLabels
        default: nil
        }
    }

    private static func joined(_ value: TemplateValue, by separator: TemplateText, limit: Int)
        throws(TemplateCallError) -> TemplateValue
    {
        switch value {
        case .nothing, .null: return .text("")
        case .list(let list):
            var out: [UInt8] = []
            for (index, element) in list.elements.enumerated() {
                guard index == 0 || separator.append(to: &out, limit: limit),
                    GoFormat.sprint([element], limit: limit).append(to: &out, limit: limit)
                else { break }
            }
            return .text(TemplateText(out))
        default: throw TemplateCallError("join expects a slice or array, got \(value.typeName)")
        }
    }

    private static func dictionary(_ arguments: [TemplateValue]) throws(TemplateCallError) -> TemplateValue {
        guard arguments.count.isMultiple(of: 2) else {
            throw TemplateCallError("dict requires an even number of arguments")
        }
        var values: [TemplateText: TemplateValue] = [:]
        for index in stride(from: 0, to: arguments.count, by: 2) {
            guard case .string(let key, let type) = arguments[index], type === TemplateType.string else {
                throw TemplateCallError("dict keys must be strings")
            }
            values[key] = arguments[index + 1]
        }
        let entries = values.keys.sorted().map { TemplateMap.Entry($0, values[$0] ?? .null) }
        return .map(TemplateMap(sorted: entries, .anyMap))
    }
}

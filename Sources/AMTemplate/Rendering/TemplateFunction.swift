import AMText

/// The parameters of a function or method.
package struct TemplateParameters: Sendable {
    /// The types. The last type of a variadic function applies to all further arguments.
    package let types: [TemplateType]
    /// Whether the last parameter takes any number of arguments, including none.
    package let isVariadic: Bool

    /// Creates a fixed number of parameters.
    package init(_ types: [TemplateType]) {
        self.types = types
        isVariadic = false
    }

    /// Creates the parameters of a variadic function: `types`, followed by any number of arguments of type
    /// `variadic`.
    package init(_ types: [TemplateType] = [], variadic: TemplateType) {
        self.types = types + [variadic]
        isVariadic = true
    }

    /// The type of the argument at an index.
    @inline(always)
    func type(at index: Int) -> TemplateType {
        index < types.count ? types[index] : types[types.count - 1]
    }
}

/// A function of the template language.
package struct TemplateFunction: Sendable {
    /// The implementation. The arguments fit the parameters in number and type.
    package typealias Body =
        @Sendable ([TemplateValue], RenderContext) throws(TemplateCallError) -> TemplateValue

    package let name: String
    package let parameters: TemplateParameters
    package let call: Body

    package init(_ name: String, _ parameters: TemplateParameters, _ call: @escaping Body) {
        self.name = name
        self.parameters = parameters
        self.call = call
    }
}

/// A method of a type.
package struct TemplateMethod: Sendable {
    /// The implementation. The receiver has the method's type, and the arguments fit the parameters in number
    /// and type.
    package typealias Body =
        @Sendable (TemplateValue, [TemplateValue], RenderContext) throws(TemplateCallError) -> TemplateValue

    package let name: String
    package let parameters: TemplateParameters
    /// The error message if templates cannot call the method, otherwise nil. Go's templates can call only
    /// methods that return one value, or a value and an error: `function Date has 3 return values; should be
    /// 1 or 2`.
    package let unavailableReason: String?
    package let call: Body
    /// The hash of the name, to compare with `TemplateName.key`.
    let key: UInt64

    package init(
        _ name: String, _ parameters: TemplateParameters = TemplateParameters([]), _ call: @escaping Body
    ) {
        self.name = name
        self.parameters = parameters
        unavailableReason = nil
        self.call = call
        key = TemplateName(name).key
    }

    /// Creates a method that exists in Go but always fails in a template, because it returns several values.
    package init(_ name: String, _ parameters: TemplateParameters, failureMessage: String) {
        self.name = name
        self.parameters = parameters
        self.unavailableReason = failureMessage
        call = { _, _, _ throws(TemplateCallError) in throw TemplateCallError(failureMessage) }
        key = TemplateName(name).key
    }
}

/// The functions that a template may call, by name.
package struct FunctionTable: Sendable {
    private var functions: [String: TemplateFunction] = [:]

    /// Creates a table. If two functions have the same name, the later one counts.
    package init(_ list: [TemplateFunction] = []) {
        for function in list { functions[function.name] = function }
    }

    package subscript(_ name: String) -> TemplateFunction? {
        guard let found = functions[name], found.name.sameBytes(as: name) else { return nil }
        return found
    }

    /// A copy with further functions, which replace those of the same name.
    package func adding(_ list: [TemplateFunction]) -> FunctionTable {
        var all = self
        for function in list { all.functions[function.name] = function }
        return all
    }

    /// A copy with the functions of another table, which replace those of the same name.
    package func merging(_ other: FunctionTable) -> FunctionTable {
        var all = self
        all.functions.merge(other.functions) { _, new in new }
        return all
    }
}

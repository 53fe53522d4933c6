/// How values of one type are decoded, tested for emptiness and printed.
///
/// `FieldType`, `Field` and `Section` are classes, because closures capture them: as structs they would be
/// copied whole. Most of their generic functions have a `@_semantics` attribute that forbids specialisation,
/// because a copy of each function for each value type makes the module compile much more slowly.
package final class FieldType<Value: Sendable>: Sendable {
    /// Decodes a node that is neither an alias nor null. Returns false if a type error was recorded.
    package typealias Decode = @Sendable (Int32, inout Value, Decoding) throws(ConfigError) -> Bool

    /// The name of the type in error messages.
    package var name: String { makeName() }
    private let makeName: @Sendable () -> String
    /// The value that a YAML null decodes to.
    package let zero: Value
    let decode: Decode
    let isEmpty: @Sendable (Value) -> Bool
    let print: @Sendable (Value) -> YAMLOutput
    /// Collects the templates of a value, or nil if the type has none.
    let templates: TemplateWalk?

    package typealias TemplateWalk = @Sendable (Value, inout ConfiguredTemplates) -> Void

    @_semantics("optimize.sil.specialize.generic.never")
    package init(
        name: @autoclosure @escaping @Sendable () -> String, zero: Value,
        isEmpty: @escaping @Sendable (Value) -> Bool,
        print: @escaping @Sendable (Value) -> YAMLOutput, templates: TemplateWalk? = nil,
        decode: @escaping Decode
    ) {
        makeName = name
        self.zero = zero
        self.isEmpty = isEmpty
        self.print = print
        self.templates = templates
        self.decode = decode
    }

    /// Returns the same type, with `walk` as the function that collects its templates.
    @_semantics("optimize.sil.specialize.generic.never")
    package func walked(_ walk: TemplateWalk?) -> FieldType {
        FieldType(
            name: self.name, zero: zero, isEmpty: isEmpty, print: print, templates: walk, decode: decode)
    }

    /// The same type, printed in another way.
    @_semantics("optimize.sil.specialize.generic.never")
    func printed(_ print: @escaping @Sendable (Value) -> YAMLOutput) -> FieldType {
        FieldType(
            name: self.name, zero: zero, isEmpty: isEmpty, print: print, templates: templates, decode: decode)
    }

    /// The same type for sections that contain secrets. `basic_auth: PASSWORD` is a common mistake, and the
    /// error about it must not quote the password.
    @_semantics("optimize.sil.specialize.generic.never")
    var ofSecrets: FieldType {
        FieldType(name: self.name, zero: zero, isEmpty: isEmpty, print: print, templates: templates) {
            [decode] (index, value, decoding) throws(ConfigError) in
            guard decoding.node(index).kind == .scalar else { return try decode(index, &value, decoding) }
            return try decoding.withValuesRedacted { () throws(ConfigError) in
                try decode(index, &value, decoding)
            }
        }
    }

    /// Adapts the template collector of this type to a type that contains it, such as a list.
    @_semantics("optimize.sil.specialize.generic.never")
    func lifted<Outer>(
        _ lift: @escaping @Sendable (Outer, inout ConfiguredTemplates, TemplateWalk) -> Void
    ) -> FieldType<Outer>.TemplateWalk? {
        guard let templates else { return nil }
        return { outer, texts in lift(outer, &texts, templates) }
    }

    /// A scalar type. `convert` returns nil for a scalar of the wrong type.
    /// The compiler may specialise this function, because there are few scalar types and it runs for every
    /// key of a file.
    static func scalar(
        _ name: String, zero: Value, isEmpty: @escaping @Sendable (Value) -> Bool,
        print: @escaping @Sendable (Value) -> YAMLOutput,
        convert: @escaping @Sendable (YAMLScalar, String) -> Value?
    ) -> FieldType {
        FieldType(name: name, zero: zero, isEmpty: isEmpty, print: print) {
            (index, value, decoding) throws(ConfigError) in
            // Computed on each access, because a stored variable would copy the whole node.
            var node: YAMLNode { @inline(always) get { decoding.document.nodes[Int(index)] } }
            guard node.kind == .scalar else { return decoding.addTypeMismatch(node, into: name) }
            let scalar = try YAMLScalar(node)
            if case .null = scalar {
                value = zero
                return true
            }
            guard let converted = convert(scalar, node.value) else {
                return decoding.addTypeMismatch(node, YAMLScalarTag(text: scalar.tag), into: name)
            }
            value = converted
            return true
        }
    }
}

extension FieldType {
    /// A type that is written as a string and parsed by `parse`.
    @_semantics("optimize.sil.specialize.generic.never")
    package static func text(
        zero: Value, isEmpty: @escaping @Sendable (Value) -> Bool,
        print: @escaping @Sendable (Value) -> YAMLOutput,
        parse: @escaping @Sendable (String, inout Value, Decoding) throws(ConfigError) -> Void
    ) -> FieldType {
        FieldType(name: "string", zero: zero, isEmpty: isEmpty, print: print) {
            (index, value, decoding) throws(ConfigError) in
            var text = ""
            let clean = try decoding.isClean { () throws(ConfigError) in
                _ = try decoding.decode(index, into: &text, as: .string)
            }
            guard clean else { return false }
            try parse(text, &value, decoding)
            return true
        }
    }

    /// A type that calls `type` each time it is used. This allows recursive types, such as a route that
    /// contains routes.
    @_semantics("optimize.sil.specialize.generic.never")
    package static func lazy(
        zero: Value, _ type: @escaping @Sendable () -> FieldType
    ) -> FieldType {
        FieldType(
            name: "", zero: zero, isEmpty: { type().isEmpty($0) }, print: { type().print($0) },
            decode: { (index, value, decoding) throws(ConfigError) in
                try type().decode(index, &value, decoding)
            }
        ).walked { type().templates?($0, &$1) }
    }
}

extension FieldType {
    /// Decodes as another type and then checks the whole value, unless type errors were recorded.
    @_semantics("optimize.sil.specialize.generic.never")
    package static func checked(
        _ type: FieldType, _ check: @escaping @Sendable (inout Value, Decoding) throws(ConfigError) -> Void
    ) -> FieldType {
        FieldType(name: type.name, zero: type.zero, isEmpty: type.isEmpty, print: type.print) {
            (index, value, decoding) throws(ConfigError) in
            let clean = try decoding.isClean { () throws(ConfigError) in
                _ = try decoding.decode(index, into: &value, as: type)
            }
            guard clean else { return false }
            try check(&value, decoding)
            return true
        }.walked(type.templates)
    }
}

import AMText

/// A Go type as templates see it.
///
/// Types are created once, as static constants, and never freed. So values refer to them without reference
/// counting, which would take a large part of the rendering time.
///
/// A method may use the constant of its own type inside its closure, but not in its parameter list. The list
/// is built while the constant is being initialized, so reading the constant there would deadlock.
package struct TemplateType: Sendable {
    /// The kinds of Go's reflection.
    package enum Kind: Sendable {
        case bool
        /// Any signed integer.
        case int
        /// Any unsigned integer.
        case uint
        /// `float64`.
        case float
        /// `complex128`.
        case complex
        /// Any string.
        case string
        /// A slice.
        case list
        /// A map with string keys.
        case map
        /// A struct.
        case structure
        /// `interface {}`. A parameter of this kind accepts any value, and converts `TemplateValue.nothing`
        /// to `.null`.
        case interface
        /// `reflect.Value`, the parameter type of Go's predefined functions. It accepts any value, and leaves
        /// `TemplateValue.nothing` unchanged.
        case anything
    }

    private final class Content: Sendable {
        let name: String
        let kind: Kind
        let element: TemplateType?
        let isDefined: Bool
        let fields: [TemplateField]
        let methods: [TemplateMethod]
        /// The hashes of the method names, followed by the hashes of the field names, for fast lookup.
        let keys: [UInt64]
        let traits: TemplateTraits

        init(
            _ name: String, _ kind: Kind, element: TemplateType?, isDefined: Bool,
            fields: [TemplateField] = [], methods: [TemplateMethod] = [],
            traits: TemplateTraits = TemplateTraits()
        ) {
            self.name = name
            self.kind = kind
            self.element = element
            self.isDefined = isDefined
            self.fields = fields
            self.methods = methods
            keys = methods.map(\.key) + fields.map(\.key)
            self.traits = traits
        }
    }

    private let content: Unmanaged<Content>

    private init(_ content: Content) { self.content = Unmanaged.passRetained(content) }

    /// Creates a named type.
    package init(
        _ name: String, _ kind: Kind, element: TemplateType? = nil, fields: [TemplateField] = [],
        methods: [TemplateMethod] = [], traits: TemplateTraits = TemplateTraits()
    ) {
        self.init(
            Content(
                name, kind, element: element, isDefined: true, fields: fields, methods: methods,
                traits: traits))
    }

    private init(unnamed name: String, _ kind: Kind, element: TemplateType?) {
        self.init(Content(name, kind, element: element, isDefined: false))
    }

    /// The name as `%T` prints it: `template.KV`, `[]string`.
    package var name: String { content._withUnsafeGuaranteedRef { $0.name } }
    package var kind: Kind { content._withUnsafeGuaranteedRef { $0.kind } }
    /// The type of the elements of a list or map.
    package var element: TemplateType? { content._withUnsafeGuaranteedRef { $0.element } }
    /// Whether the type has its own name, like `string` and `template.KV` but not `[]string`.
    package var isDefined: Bool { content._withUnsafeGuaranteedRef { $0.isDefined } }
    /// The fields of a struct, in the order of declaration.
    package var fields: [TemplateField] { content._withUnsafeGuaranteedRef { $0.fields } }
    package var methods: [TemplateMethod] { content._withUnsafeGuaranteedRef { $0.methods } }
    /// How values of the type are printed, compared and encoded, if that differs from other types.
    package var traits: TemplateTraits { content._withUnsafeGuaranteedRef { $0.traits } }

    /// Whether both are the same instance. Use `==` to compare types, because one Go type may have several
    /// instances.
    package static func === (a: TemplateType, b: TemplateType) -> Bool {
        a.content.toOpaque() == b.content.toOpaque()
    }

    package static func list(of element: TemplateType) -> TemplateType {
        TemplateType(unnamed: "[]" + element.name, .list, element: element)
    }

    package static func map(of element: TemplateType) -> TemplateType {
        TemplateType(unnamed: "map[string]" + element.name, .map, element: element)
    }

    package static let bool = TemplateType("bool", .bool)
    package static let int = TemplateType("int", .int)
    package static let int64 = TemplateType("int64", .int)
    package static let uint8 = TemplateType("uint8", .uint)
    package static let float64 = TemplateType("float64", .float)
    package static let complex128 = TemplateType("complex128", .complex)
    package static let string = TemplateType("string", .string)
    /// `template.HTML`, text that is safe HTML.
    package static let html = TemplateType("template.HTML", .string)
    /// `template.URL`, text that is a safe URL.
    package static let url = TemplateType("template.URL", .string)
    /// `interface {}`.
    package static let any = TemplateType(unnamed: "interface {}", .interface, element: nil)
    /// `reflect.Value`, which the predefined functions accept.
    package static let anything = TemplateType("reflect.Value", .anything)
    /// `[]interface {}`.
    package static let anyList = list(of: any)
    /// `[]string`.
    package static let stringList = list(of: string)
    /// `map[string]interface {}`.
    package static let anyMap = map(of: any)

    package var zero: TemplateValue {
        switch kind {
        case .bool: .bool(false)
        case .int: .int(0, self)
        case .uint: .uint(0, self)
        case .float: .float(0)
        case .complex: .complex(0, 0)
        case .string: .string("", self)
        case .list: .list(TemplateList([], self, isNil: true))
        case .map: .map(TemplateMap(sorted: [], self, isNil: true))
        case .interface: .null
        case .structure, .anything: .nothing
        }
    }

    /// Whether nil is a value of the type.
    var isNillable: Bool {
        switch kind {
        case .list, .map, .interface, .anything: true
        default: false
        }
    }

    /// Whether both are the same type.
    package static func == (a: TemplateType, b: TemplateType) -> Bool {
        a === b || (a.kind == b.kind && a.name.sameBytes(as: b.name))
    }

    /// Whether Go allows assigning a value of `other` to a variable of this type: the types are the same, or
    /// have the same structure and at most one of them has its own name.
    package func accepts(_ other: TemplateType) -> Bool {
        if kind == .interface || kind == .anything || self == other { return true }
        guard kind == other.kind, kind == .list || kind == .map, !isDefined || !other.isDefined else {
            return false
        }
        guard let element, let its = other.element else { return false }
        return element == its
    }

    /// An index into `methods` or into `fields`.
    enum Member {
        case method(Int)
        case field(Int)
    }

    func member(_ name: TemplateName) -> Member? {
        content._withUnsafeGuaranteedRef { content in
            for i in content.keys.indices where content.keys[i] == name.key {
                if i < content.methods.count {
                    if content.methods[i].name == name.text { return .method(i) }
                } else if content.fields[i - content.methods.count].name == name.text {
                    return .field(i - content.methods.count)
                }
            }
            return nil
        }
    }

    /// The index of the exported field of this name; nil if there is none or a method has the name.
    func exportedField(_ name: TemplateName) -> Int? {
        guard case .field(let index) = member(name) else { return nil }
        return content._withUnsafeGuaranteedRef { $0.fields[index].isExported } ? index : nil
    }
}

/// A field of a struct type.
package struct TemplateField: Sendable {
    /// The name in Go; unexported if it begins with a lower-case letter.
    package let name: String
    /// The name in JSON; nil if the field is not in JSON.
    package let json: String?
    /// Whether templates can read it.
    let isExported: Bool
    /// The hash of the name, to compare with `TemplateName.key`.
    let key: UInt64

    /// Whether the field is left out of the printed struct and of its JSON while it is an empty string.
    private let omitsEmpty: Bool

    func isOmitted(_ value: TemplateValue) -> Bool {
        if omitsEmpty, case .string(let text, _) = value { text == "" } else { false }
    }

    package init(_ name: String, json: String?, omitsEmpty: Bool = false) {
        self.omitsEmpty = omitsEmpty
        self.name = name
        self.json = json
        key = TemplateName(name).key
        isExported = name.unicodeScalars.first.map { $0.properties.isUppercase } ?? false
    }
}

/// Custom printing, encoding and comparison for the values of a type.
package struct TemplateTraits: Sendable {
    /// The `String` method, which is used for printing.
    package var text: (@Sendable (TemplateValue) -> TemplateText)?
    /// The `GoString` method, which is used for `%#v`.
    package var goText: (@Sendable (TemplateValue) -> TemplateText)?
    /// The JSON encoding, if it differs from the kind's.
    package var json: (@Sendable (TemplateValue) throws(TemplateCallError) -> TemplateText)?
    /// The comparison, if it differs from comparing all fields.
    package var isEqual: (@Sendable (TemplateValue, TemplateValue) -> Bool)?

    /// Creates traits. Each one that is nil keeps the default behaviour.
    package init(
        text: (@Sendable (TemplateValue) -> TemplateText)? = nil,
        goText: (@Sendable (TemplateValue) -> TemplateText)? = nil,
        json: (@Sendable (TemplateValue) throws(TemplateCallError) -> TemplateText)? = nil,
        isEqual: (@Sendable (TemplateValue, TemplateValue) -> Bool)? = nil
    ) {
        self.text = text
        self.goText = goText
        self.json = json
        self.isEqual = isEqual
    }
}

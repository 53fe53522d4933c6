/// A value of the template language, like Go's reflection sees it.
package enum TemplateValue: Sendable {
    /// No value at all: Go's invalid `reflect.Value`. An action prints it as `<no value>`.
    case nothing
    /// A nil `interface {}`, such as the value of a missing key in a `dict`.
    case null
    case bool(Bool)
    /// A signed integer with its type: `int`, `int64`, `time.Duration`, `time.Month` …
    case int(Int64, TemplateType)
    /// An unsigned integer with its type: `uint8` …
    case uint(UInt64, TemplateType)
    /// A `float64`.
    case float(Double)
    /// A `complex128`.
    case complex(Double, Double)
    /// A string with its type: `string`, `template.HTML`, `template.URL`.
    case string(TemplateText, TemplateType)
    /// A slice.
    case list(TemplateList)
    /// A map with string keys.
    case map(TemplateMap)
    /// A struct.
    case object(any TemplateObject)
    /// A pointer to a struct. Only type names and `%v` distinguish it from the struct.
    case pointer(any TemplateObject)

    /// A plain `string`.
    @inline(always)
    package static func text(_ text: String) -> TemplateValue { .string(TemplateText(text), .string) }
    /// A plain `string`.
    @inline(always)
    package static func text(_ text: TemplateText) -> TemplateValue { .string(text, .string) }
    /// A plain `int`.
    @inline(always)
    package static func integer(_ value: Int) -> TemplateValue { .int(Int64(value), .int) }

    /// The Go type of the value, or nil for `.nothing`. The type of `.null` is `interface {}`. A pointer has
    /// the type of its target.
    package var type: TemplateType? {
        switch self {
        case .nothing: nil
        case .null: .any
        case .bool: .bool
        case .int(_, let type), .uint(_, let type), .string(_, let type): type
        case .float: .float64
        case .complex: .complex128
        case .list(let list): list.type
        case .map(let map): map.type
        case .object(let object), .pointer(let object): object.type
        }
    }

    /// The number of nested levels of lists and maps.
    var depth: Int {
        switch self {
        case .list(let list): list.depth
        case .map(let map): map.depth
        default: 0
        }
    }

    /// The name of the type as `%T` prints it; `<nil>` for nil and for no value.
    package var typeName: String {
        switch self {
        case .null: "<nil>"
        case .pointer(let object): "*" + object.type.name
        default: type?.name ?? "<nil>"
        }
    }

    /// Whether the value is missing, or is an empty string, list or map.
    package var isEmpty: Bool {
        switch self {
        case .nothing, .null, .string, .list, .map: !isTrue
        default: false
        }
    }

    /// Whether a condition treats the value as true: everything but missing values, false, zeros and empty
    /// values. A struct is always true.
    /// Source: Go text/template IsTrue.
    package var isTrue: Bool {
        switch self {
        case .nothing, .null: false
        case .bool(let value): value
        case .int(let value, _): value != 0
        case .uint(let value, _): value != 0
        case .float(let value): value != 0
        case .complex(let real, let imaginary): real != 0 || imaginary != 0
        case .string(let text, _): !text.isEmpty
        case .list(let list): !list.elements.isEmpty
        case .map(let map): !map.entries.isEmpty
        case .object, .pointer: true
        }
    }
}

/// A slice of the template language.
package struct TemplateList: Sendable {
    /// Each element has the element type; any type is allowed if that is `interface {}`.
    package let elements: [TemplateValue]
    /// `template.Alerts`, `[]string`, `[]interface {}` …
    package let type: TemplateType
    /// Whether it is Go's nil slice, which differs from an empty one only in JSON and `%#v`.
    package let isNil: Bool
    /// The number of nested levels of lists and maps, including this one.
    let depth: Int

    package init(_ elements: [TemplateValue], _ type: TemplateType, isNil: Bool = false) {
        self.elements = elements
        self.type = type
        self.isNil = isNil
        depth = type.element?.kind == .interface ? 1 + (elements.lazy.map(\.depth).max() ?? 0) : 1
    }
}

/// A map of the template language, with string keys.
package struct TemplateMap: Sendable {
    package struct Entry: Sendable {
        package let key: TemplateText
        package let value: TemplateValue

        package init(_ key: TemplateText, _ value: TemplateValue) {
            self.key = key
            self.value = value
        }
    }

    /// Sorted by the bytes of the keys, which are unique.
    package let entries: [Entry]
    /// `template.KV`, `map[string]interface {}` …
    package let type: TemplateType
    /// Whether it is Go's nil map, which differs from an empty one only in JSON and `%#v`.
    package let isNil: Bool
    /// The number of nested levels of lists and maps, including this one.
    let depth: Int

    /// Creates a map from entries that are sorted by key, without duplicates.
    package init(sorted entries: [Entry], _ type: TemplateType, isNil: Bool = false) {
        self.entries = entries
        self.type = type
        self.isNil = isNil
        depth = type.element?.kind == .interface ? 1 + (entries.lazy.map(\.value.depth).max() ?? 0) : 1
    }

    /// The value of a key; nil if there is none.
    package func value(_ key: TemplateText) -> TemplateValue? {
        var low = 0
        var high = entries.count
        while low < high {
            let middle = (low + high) / 2
            let order = entries[middle].key.order(key)
            if order == 0 { return entries[middle].value }
            if order < 0 { low = middle + 1 } else { high = middle }
        }
        return nil
    }

    /// The value of a key, or the zero value of the element type if there is none.
    package func valueOrZero(_ key: TemplateText) -> TemplateValue {
        value(key) ?? type.element?.zero ?? .null
    }
}

/// A struct of the template language. Two different objects may represent equal values.
package protocol TemplateObject: AnyObject, Sendable {
    var type: TemplateType { get }
    /// The value of the field at this index of `type.fields`, including unexported ones.
    func field(_ index: Int) -> TemplateValue
}

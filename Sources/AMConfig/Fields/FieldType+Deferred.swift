/// Field types that are built only when a file uses them. Building the types of all sections up front would
/// take longer than reading most files.
extension FieldType {
    /// Wraps an optional type, and creates it on first use.
    @_semantics("optimize.sil.specialize.generic.never")
    package static func deferred<Wrapped>(_ type: @autoclosure @escaping @Sendable () -> FieldType)
        -> FieldType
    where Value == Wrapped? {
        deferred(type, zero: nil, printedZero: .null) { $0 == nil }
    }

    /// Wraps a list type, and creates it on first use. The compiler may specialise this overload, because
    /// only this module calls it.
    static func deferred<Element>(_ type: @autoclosure @escaping @Sendable () -> FieldType) -> FieldType
    where Value == [Element] {
        deferred(type, zero: [], printedZero: .list([])) { $0.isEmpty }
    }

    private static func deferred(
        _ make: @escaping @Sendable () -> FieldType, zero: Value, printedZero: YAMLOutput,
        isZero: @escaping @Sendable (Value) -> Bool
    ) -> FieldType {
        let type = LazyValue(make)
        return FieldType(
            name: type.value.name, zero: zero, isEmpty: { isZero($0) || type.value.isEmpty($0) },
            print: { isZero($0) ? printedZero : type.value.print($0) },
            decode: { (index, value, decoding) throws(ConfigError) in
                try type.value.decode(index, &value, decoding)
            }
        ).walked { value, texts in
            if !isZero(value) { type.value.templates?(value, &texts) }
        }
    }
}

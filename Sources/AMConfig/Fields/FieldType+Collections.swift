extension FieldType {
    /// A value that may be absent.
    @_semantics("optimize.sil.specialize.generic.never")
    package static func optional<Wrapped: Sendable>(
        _ type: FieldType<Wrapped>
    ) -> FieldType where Value == Wrapped? {
        FieldType(
            name: "*" + type.name, zero: nil, isEmpty: { $0 == nil },
            print: { $0.map(type.print) ?? .null },
            decode: { (index, value, decoding) throws(ConfigError) in
                var wrapped = value.take() ?? type.zero
                let good = try type.decode(index, &wrapped, decoding)
                value = consume wrapped
                return good
            }
        ).walked(type.lifted { value, texts, walk in if let value { walk(value, &texts) } })
    }

    /// A list; null and a missing key give the empty list.
    @_semantics("optimize.sil.specialize.generic.never")
    package static func list<Element: Sendable>(
        _ type: FieldType<Element>, named name: String? = nil
    ) -> FieldType where Value == [Element] {
        let name = name ?? "[]" + type.name
        return FieldType(
            name: name, zero: [], isEmpty: { $0.isEmpty }, print: { .list($0.map(type.print)) },
            decode: { (index, value, decoding) throws(ConfigError) in
                guard let children = decoding.children(of: index, .sequence) else {
                    return try decoding.decodeNullOrMismatch(
                        decoding.node(index), &value, zero: [], into: name)
                }
                var elements: [Element] = []
                elements.reserveCapacity(children.count)
                for child in children {
                    var element = type.zero
                    if try decoding.decode(child, into: &element, as: type) {
                        elements.append(consume element)
                    }
                }
                value = elements
                return true
            }
        ).walked(
            type.lifted { elements, texts, walk in
                for index in 0..<elements.count {
                    texts.below(.index(index)) { walk(elements[index], &$0) }
                }
            })
    }

    /// A list that distinguishes empty from missing: null and a missing key give nil.
    @_semantics("optimize.sil.specialize.generic.never")
    package static func nullableList<Element: Sendable>(
        _ type: FieldType<Element>, named name: String? = nil
    ) -> FieldType where Value == [Element]? {
        let list = FieldType<[Element]>.list(type, named: name)
        return FieldType(
            name: list.name, zero: nil, isEmpty: { $0?.isEmpty ?? true },
            print: { list.print($0 ?? []) },
            decode: { (index, value, decoding) throws(ConfigError) in
                let node = decoding.node(index)
                guard node.kind == .sequence else {
                    return try decoding.decodeNullOrMismatch(node, &value, zero: nil, into: list.name)
                }
                var elements: [Element] = []
                let good = try list.decode(index, &elements, decoding)
                value = elements
                return good
            }
        ).walked(list.lifted { $2($0 ?? [], &$1) })
    }

    /// A mapping with user-defined keys. Keys must be unique, including those that are merged in with `<<`.
    /// Unlike the functions above, this one may be specialised by the compiler: there are few element types,
    /// and unspecialised code sorts a dictionary slowly.
    package static func map<Element: Sendable>(
        _ type: FieldType<Element>, key: FieldType<String> = .string, named name: String? = nil
    ) -> FieldType where Value == [String: Element] {
        let name = name ?? "map[string]" + type.name
        return FieldType(
            name: name, zero: [:], isEmpty: { $0.isEmpty },
            print: { YAMLOutput.map($0.mapValues(type.print)) },
            decode: { (index, value, decoding) throws(ConfigError) in
                guard let children = decoding.children(of: index, .mapping) else {
                    return try decoding.decodeNullOrMismatch(
                        decoding.node(index), &value, zero: [:], into: name)
                }
                try decoding.pairs(in: children) { (merged) throws(ConfigError) in
                    _ = try decoding.decode(merged, into: &value, as: map(type, key: key, named: name))
                } pair: { (keyIndex, valueIndex) throws(ConfigError) in
                    var name = ""
                    guard try decoding.decode(keyIndex, into: &name, as: key) else { return }
                    var element = type.zero
                    guard try decoding.decode(valueIndex, into: &element, as: type) else { return }
                    if value.updateValue(element, forKey: name) != nil {
                        decoding.addRepeatedMapKey(YAMLOutput.goQuoted(name), at: decoding.node(valueIndex))
                    }
                }
                return true
            }
        ).walked(
            type.lifted { table, texts, walk in
                for (key, element) in table.sorted(by: { $0.key < $1.key }) {
                    texts.below(.key(key)) { walk(element, &$0) }
                }
            })
    }
}

extension FieldType where Value == [String: String] {
    /// A mapping of strings. This non-generic overload lets other modules call the faster, specialised
    /// version of `map`.
    package static func map(_ type: FieldType<String>) -> FieldType { map(type, key: .string) }
}

extension Decoding {
    /// Decodes a scalar where a collection is expected. `NULL` and its variants give the zero value, and
    /// anything else is a type error.
    @_semantics("optimize.sil.specialize.generic.never")
    func decodeNullOrMismatch<Value>(
        _ node: YAMLNode, _ value: inout Value, zero: Value, into name: String
    ) throws(ConfigError) -> Bool {
        guard node.kind == .scalar else { return addTypeMismatch(node, into: name) }
        let scalar = try YAMLScalar(node)
        guard scalar == .null else {
            return addTypeMismatch(node, YAMLScalarTag(text: scalar.tag), into: name)
        }
        value = zero
        return true
    }
}

/// A mapping with known keys: its fields, and a check that runs on all of them together.
///
/// Fields are printed in the order of their declaration and decoded in the order of the file.
package final class Section<Value: Sendable>: Sendable {
    /// Checks the value once all fields are decoded without a type error.
    package typealias Check = @Sendable (inout Value, Decoding) throws(ConfigError) -> Void

    /// The name of the section's type in error messages.
    package let typeName: String
    /// The value that a YAML null decodes to.
    package let zero: Value
    /// In the order of printing.
    package let fields: [Field<Value>]
    private let index: [String: Int]
    private let keys: [String]
    /// For each field, whether the section also has the same key with the suffix `_file`.
    private let hasFileVariant: [Bool]
    private let defaults: Value?
    private let check: Check?
    /// Whether the section has its own defaults and check. False for a `bare` section.
    private let hasDefaultsAndCheck: Bool
    /// Collects the templates of a value, or nil if no field has any.
    let templateWalk: FieldType<Value>.TemplateWalk?

    /// Creates a section. Decoding starts from `defaults`, or from the existing value if that is nil, and
    /// ends with `check`.
    @_semantics("optimize.sil.specialize.generic.never")
    package convenience init(
        _ typeName: String, zero: Value, defaults: Value? = nil, fields: [Field<Value>], check: Check? = nil
    ) {
        self.init(typeName, zero, defaults, fields, check, hasDefaultsAndCheck: true)
    }

    /// A section that has fields only: no defaults and no check.
    @_semantics("optimize.sil.specialize.generic.never")
    package static func bare(_ typeName: String, zero: Value, fields: [Field<Value>]) -> Section {
        Section(typeName, zero, nil, fields, nil, hasDefaultsAndCheck: false)
    }

    private init(
        _ typeName: String, _ zero: Value, _ defaults: Value?, _ fields: [Field<Value>], _ check: Check?,
        hasDefaultsAndCheck: Bool
    ) {
        precondition(fields.count <= UInt128.bitWidth, "A section has a bit for each of its fields.")
        var walk: FieldType<Value>.TemplateWalk?
        for field in fields {
            guard let next = field.templates else { continue }
            // Chain the closures instead of storing them in an array: in unspecialised generic code, the loop
            // over an array would cost more than most of the closures do.
            walk = { [earlier = walk] value, texts in
                earlier?(value, &texts)
                next(value, &texts)
            }
        }
        templateWalk = walk
        self.typeName = typeName
        self.zero = zero
        self.defaults = defaults
        self.fields = fields
        self.check = check
        self.hasDefaultsAndCheck = hasDefaultsAndCheck
        keys = fields.map { $0.key }
        let index = Dictionary(uniqueKeysWithValues: zip(keys, keys.indices))
        self.index = index
        hasFileVariant = keys.map { index[$0 + "_file"] != nil }
    }

    /// Embeds the section in a larger value, and appends more keys.
    /// - Parameters:
    ///   - zero: The larger value that a YAML null decodes to.
    ///   - path: Where the larger value stores the value of this section.
    @_semantics("optimize.sil.specialize.generic.never")
    func extended<Outer>(
        _ zero: Outer, _ path: any WritableKeyPath<Outer, Value> & Sendable, by more: [Field<Outer>]
    ) -> Section<Outer> {
        let outerDefaults = defaults.map { inner in
            var outer = zero
            outer[keyPath: path] = inner
            return outer
        }
        let check = check
        return Section<Outer>(
            typeName, zero, outerDefaults, fields.map { Field<Outer>($0, in: path) } + more,
            { (outer, decoding) throws(ConfigError) in try check?(&outer[keyPath: path], decoding) },
            hasDefaultsAndCheck: hasDefaultsAndCheck)
    }

    /// The section as a field type.
    @_semantics("optimize.sil.specialize.generic.never")
    package var type: FieldType<Value> {
        let fieldsAlone = FieldType<Value>(
            name: self.typeName, zero: zero, isEmpty: isEmpty, print: print,
            decode: { (index, value, decoding) throws(ConfigError) in
                try self.decodeFields(index, &value, decoding)
            }
        ).walked(templateWalk)
        guard hasDefaultsAndCheck else { return fieldsAlone }
        let checked = FieldType.checked(fieldsAlone) { (value, decoding) throws(ConfigError) in
            try self.check?(&value, decoding)
        }
        guard let defaults else { return checked }
        return FieldType(
            name: self.typeName, zero: zero, isEmpty: isEmpty, print: print,
            decode: { (index, value, decoding) throws(ConfigError) in
                value = defaults
                return try checked.decode(index, &value, decoding)
            }
        ).walked(templateWalk)
    }

    private func decodeFields(
        _ index: Int32, _ value: inout Value, _ decoding: Decoding
    ) throws(ConfigError) -> Bool {
        guard let children = decoding.children(of: index, .mapping) else {
            return try decoding.decodeNullOrMismatch(decoding.node(index), &value, zero: zero, into: typeName)
        }
        try decoding.within(keys) { () throws(ConfigError) in
            try decodePairs(in: children, &value, decoding)
        }
        return true
    }

    private func decodePairs(
        in children: [Int32], _ value: inout Value, _ decoding: Decoding
    ) throws(ConfigError) {
        // One bit for each field.
        var isSet: UInt128 = 0
        try decoding.pairs(in: children) { (merged) throws(ConfigError) in
            let merging = FieldType<Value>(
                name: self.typeName, zero: zero, isEmpty: isEmpty, print: print, decode: decodeFields)
            _ = try decoding.decode(merged, into: &value, as: merging)
        } pair: { (key, child) throws(ConfigError) in
            guard let name = try decoding.key(at: key) else { return }
            guard let position = self.index[name] else {
                return decoding.addUnknownKey(name, at: decoding.node(key), in: typeName)
            }
            guard isSet >> position & 1 == 0 else {
                return decoding.addRepeatedKey(name, at: decoding.node(key), in: typeName)
            }
            isSet |= 1 << position
            let field = fields[position]
            if field.isOwn { decoding.recordOwnKey(name, at: decoding.node(key), in: typeName) }
            try field.decode(child, &value, decoding)
        }
    }

    /// The templates of a value. In the order of the fields, with paths that begin with `path`.
    @_semantics("optimize.sil.specialize.generic.never")
    package func templates(
        of value: Value, at path: ConfigPath = ConfigPath(), includingPlainText: Bool = true
    ) -> [ConfiguredTemplate] {
        var texts = ConfiguredTemplates(at: path, includingPlainText: includingPlainText)
        templateWalk?(value, &texts)
        return texts.found
    }

    @_semantics("optimize.sil.specialize.generic.never")
    package func isEmpty(_ value: Value) -> Bool { fields.allSatisfy { $0.isEmpty(value) } }

    /// The printed section, with defaults and hidden secrets.
    @_semantics("optimize.sil.specialize.generic.never")
    package func print(_ value: Value) -> YAMLOutput {
        var entries: [YAMLOutput.Entry] = []
        for index in keys.indices {
            let field = fields[index]
            guard field.isAlwaysPrinted || !field.isEmpty(value) else { continue }
            entries.append(
                YAMLOutput.Entry(
                    key: field.key, isFlow: field.isFlow, hasFileVariant: hasFileVariant[index],
                    value: field.print(value)))
        }
        return .fields(entries)
    }
}

extension Section {
    /// Reads a file that consists of this section alone. It starts from the value `start`.
    /// - Throws: Alertmanager's error message.
    @_semantics("optimize.sil.specialize.generic.never")
    package func read(
        _ bytes: [UInt8], onto start: Value? = nil, environment: DecodingEnvironment
    ) throws(ConfigError) -> Value {
        let decoding = Decoding(try YAMLReader.read(bytes), environment: environment)
        var value = start ?? zero
        if let root = decoding.document.root { _ = try decoding.decode(root, into: &value, as: type) }
        if let error = decoding.typeErrorList { throw error }
        return value
    }
}

/// One key of a section: its property, how it is decoded, and when it is printed.
package final class Field<Owner: Sendable>: Sendable {
    /// When a field is printed.
    package enum Printing: Sendable {
        /// Also when it is empty.
        case always
        case whenSet
        /// When it is not empty, with lists on one line.
        case flowWhenSet
    }

    package let key: String
    let isAlwaysPrinted: Bool
    let isFlow: Bool
    /// Whether the key exists only in AMServer, and not in Alertmanager.
    let isOwn: Bool
    let decode: @Sendable (Int32, inout Owner, Decoding) throws(ConfigError) -> Void
    let isEmpty: @Sendable (Owner) -> Bool
    let print: @Sendable (Owner) -> YAMLOutput
    /// Collects the templates of the field, below its key, or nil if it has none.
    let templates: FieldType<Owner>.TemplateWalk?

    /// A field that is stored in a property.
    @_semantics("optimize.sil.specialize.generic.never")
    package convenience init<Value>(
        _ key: String, _ path: any WritableKeyPath<Owner, Value> & Sendable,
        _ type: FieldType<Value>,
        print printing: Printing = .whenSet
    ) {
        self.init(key, type, print: printing) {
            $0[keyPath: path]
        } decode: { (index, owner, decoding) throws(ConfigError) in
            _ = try decoding.decode(index, into: &owner[keyPath: path], as: type)
        }
    }

    /// A field with custom accessors: `decode` stores the value, and `read` returns it.
    @_semantics("optimize.sil.specialize.generic.never")
    init<Value>(
        _ key: String, _ type: FieldType<Value>, print printing: Printing,
        read: @escaping @Sendable (Owner) -> Value,
        decode: @escaping @Sendable (Int32, inout Owner, Decoding) throws(ConfigError) -> Void
    ) {
        self.key = key
        isAlwaysPrinted = printing == .always
        isFlow = printing == .flowWhenSet
        isOwn = false
        self.decode = decode
        isEmpty = { type.isEmpty(read($0)) }
        print = { type.print(read($0)) }
        templates = type.lifted { owner, texts, walk in texts.below(.key(key)) { walk(read(owner), &$0) } }
    }

    private init(_ field: Field, isOwn: Bool, templates: FieldType<Owner>.TemplateWalk?) {
        key = field.key
        isAlwaysPrinted = field.isAlwaysPrinted
        isFlow = field.isFlow
        self.isOwn = isOwn
        decode = field.decode
        isEmpty = field.isEmpty
        print = field.print
        self.templates = templates
    }

    /// Marks the field as one that Alertmanager does not know. `check-config --compat` reports it.
    @_semantics("optimize.sil.specialize.generic.never")
    package func own() -> Field { Field(self, isOwn: true, templates: templates) }

    /// Marks the field as one that Alertmanager rejects only in some uses. The section's check decides each
    /// case by calling `Decoding.recordCompatibility`.
    @_semantics("optimize.sil.specialize.generic.never")
    package func partlyOwn() -> Field { own() }

    /// Returns the same field, with `engine` choosing between text and HTML templates from the other settings
    /// of the section.
    @_semantics("optimize.sil.specialize.generic.never")
    package func executed(as engine: @escaping @Sendable (Owner) -> ConfiguredTemplate.Engine) -> Field {
        guard let walk = templates else { return self }
        return Field(self, isOwn: isOwn) { owner, texts in
            texts.executed(by: engine(owner)) { walk(owner, &$0) }
        }
    }

    /// Returns the same field, printed from the result of `change`.
    @_semantics("optimize.sil.specialize.generic.never")
    package func printed(after change: @escaping @Sendable (Owner) -> Owner) -> Field {
        let field = Field(key, decode: decode) { owner in
            let shown: Owner = change(owner)
            return self.isEmpty(shown) ? nil : self.print(shown)
        }
        return Field(field, isOwn: isOwn, templates: templates)
    }

    /// A field of a nested value, as a field of the section.
    @_semantics("optimize.sil.specialize.generic.never")
    package init<Part>(_ field: Field<Part>, in path: any WritableKeyPath<Owner, Part> & Sendable) {
        key = field.key
        isAlwaysPrinted = field.isAlwaysPrinted
        isFlow = field.isFlow
        isOwn = field.isOwn
        decode = { (index, owner, decoding) throws(ConfigError) in
            try field.decode(index, &owner[keyPath: path], decoding)
        }
        isEmpty = { field.isEmpty($0[keyPath: path]) }
        print = { field.print($0[keyPath: path]) }
        if let walk = field.templates {
            templates = { (owner, texts) in walk(owner[keyPath: path], &texts) }
        } else {
            templates = nil
        }
    }

    /// A field with its own decoding and printing; `print` returns nil when there is nothing to print.
    @_semantics("optimize.sil.specialize.generic.never")
    package init(
        _ key: String,
        decode: @escaping @Sendable (Int32, inout Owner, Decoding) throws(ConfigError) -> Void,
        print: @escaping @Sendable (Owner) -> YAMLOutput?
    ) {
        self.key = key
        isAlwaysPrinted = false
        isFlow = false
        isOwn = false
        self.decode = decode
        isEmpty = { print($0) == nil }
        self.print = { print($0) ?? .null }
        templates = nil
    }
}

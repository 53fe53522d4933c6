internal import AMText

/// `global`: defaults for all receivers. Each kind of integration declares its own keys, as `GlobalKey`.
package struct GlobalSettings: Sendable {
    var resolveTimeout = GoDuration.zero
    package var http: HTTPClientSettings?
    /// The values of the integrations' keys that are set, by the identity of the key.
    private var values: [ObjectIdentifier: any Sendable] = [:]
    /// The results of `derived`, by type.
    private var derivedValues: [ObjectIdentifier: any Sendable] = [:]
    /// Whether a key that is not set reads as its default. If false, it reads as the empty value of its type.
    private var hasDefaults = false

    /// All defaults.
    static let standard: GlobalSettings = {
        var settings = GlobalSettings()
        settings.resolveTimeout = .minutes(5)
        settings.http = .standard
        settings.hasDefaults = true
        return settings
    }()

    /// The value of an integration's key, or its default.
    package subscript<Value>(_ key: GlobalKey<Value>) -> Value {
        get {
            guard let value = values[ObjectIdentifier(key)] else {
                return hasDefaults ? key.standard : key.type.zero
            }
            return key.cast(value)
        }
        set {
            values.updateValue(newValue, forKey: ObjectIdentifier(key))
            derivedValues = [:]
        }
    }

    /// Returns a value that depends only on the integrations' keys. It is computed once for each type, so
    /// that all entries can share it.
    package mutating func derived<Value: Sendable>(_ make: (GlobalSettings) -> Value) -> Value {
        if let known = derivedValues[ObjectIdentifier(Value.self)], let value = known as? Value {
            return value
        }
        let value: Value = make(self)
        derivedValues[ObjectIdentifier(Value.self)] = value
        return value
    }

    /// Inherits a secret and its `_file` variant from `global`. An entry that sets either key inherits
    /// neither.
    /// - Returns: Whether the entry now has one of them.
    @discardableResult
    package func supply<Value>(
        _ value: inout Value, file: inout String, from key: GlobalKey<Value>, _ fileKey: GlobalKey<String>
    ) -> Bool {
        if key.type.isEmpty(value) && file.isEmpty { (value, file) = (self[key], self[fileKey]) }
        return !key.type.isEmpty(value) || !file.isEmpty
    }

    /// Resolves relative paths against the directory of the configuration file. Those in `smtp_tls_config`
    /// stay relative to the working directory.
    mutating func resolvePaths(in directory: String) {
        derivedValues = [:]
        http?.resolvePaths(in: directory)
        for (key, value) in values {
            guard var login = value as? OAuth2Settings else { continue }
            login.resolvePaths(in: directory)
            values[key] = login
        }
    }
}

/// A key of `global` that belongs to one kind of integration. Each key is declared once.
package final class GlobalKey<Value: Sendable>: Sendable, Hashable {
    let name: String
    let type: FieldType<Value>
    let standard: Value

    /// A key that is empty by default.
    package convenience init(_ name: String, _ type: FieldType<Value>) {
        self.init(name, type, default: type.zero)
    }

    package init(_ name: String, _ type: FieldType<Value>, default standard: Value) {
        self.name = name
        self.type = type
        self.standard = standard
    }

    /// Converts a stored value to its type. Not inlined, because the caller would then look up the runtime
    /// metadata of `Value?` even for keys that are not set.
    @inline(never)
    fileprivate func cast(_ value: any Sendable) -> Value { value as? Value ?? type.zero }

    package static func == (a: GlobalKey, b: GlobalKey) -> Bool { a === b }
    package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

extension Field where Owner == GlobalSettings {
    package convenience init<Value>(_ key: GlobalKey<Value>, print printing: Printing = .whenSet) {
        self.init(key.name, \GlobalSettings[key], key.type, print: printing)
    }
}

extension GlobalSettings {
    /// The section `global` with the keys of all integrations.
    static func section<Integration>(_ catalogue: IntegrationCatalogue<Integration>) -> Section<
        GlobalSettings
    > {
        Section(
            "config.plain", zero: GlobalSettings(), defaults: .standard,
            fields: [
                Field("resolve_timeout", \.resolveTimeout, .duration, print: .always),
                Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            ] + catalogue.global.flatMap { catalogue.kinds[$0].globalFields })
    }

    /// Checks the integrations' keys after the whole file is decoded. A value is set inline or in a file, not
    /// both.
    /// Source: config.Config.UnmarshalYAML.
    func check<Integration>(_ catalogue: IntegrationCatalogue<Integration>) throws(ConfigError) {
        for kind in catalogue.kinds {
            for field in kind.globalFields {
                let file = kind.globalFields.first { $0.key == field.key + "_file" }
                guard let file else { continue }
                try KeyConflict.unlessAtMostOne(
                    [!field.isEmpty(self), !file.isEmpty(self)], "\(field.key) & \(file.key)")
            }
            try kind.checkGlobal(self)
        }
    }
}

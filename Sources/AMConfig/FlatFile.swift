internal import AMModel
internal import AMText

/// A file that is one flat map of strings, such as the settings of a command-line tool.
package enum FlatFile {
    private static let type = FieldType<[String: String]>.map(.string)

    /// - Throws: `yaml: unmarshal errors:` and the list of errors.
    package static func read(_ bytes: [UInt8]) throws(ConfigError) -> [String: String] {
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let decoding = Decoding(try YAMLReader.read(bytes), environment: environment)
        var values: [String: String] = [:]
        if let root = decoding.document.root { _ = try decoding.decode(root, into: &values, as: type) }
        if let error = decoding.typeErrorList { throw error }
        return values
    }
}

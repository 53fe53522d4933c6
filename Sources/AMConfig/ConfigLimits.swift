/// Limits for reading a configuration. A file beyond them is rejected with a text that names the reason.
package enum ConfigLimits {
    /// How many files `--config.dir` may add.
    package static let addedFiles = 1_000
    /// The longest file; also the most for all files, and for all variables, together. Unit: bytes.
    package static let documentBytes = 16 << 20
    /// The longest single scalar. Unit: bytes.
    package static let scalarBytes = 1 << 20
    /// How deep sequences and mappings may be nested.
    package static let depth = 500
    /// How many scalars, sequences, mappings and aliases a document may have.
    package static let nodes = 1_000_000
    /// How many values aliases may expand to.
    package static let aliasedValues = 1_000_000
}

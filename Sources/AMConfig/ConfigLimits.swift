/// Limits for reading a configuration. A file that exceeds one is rejected with a message that names it.
package enum ConfigLimits {
    /// How many files `--config.dir` may add.
    package static let addedFiles = 1_000
    /// The maximum size of a file, in bytes. It also limits the total of all files, and of all variables.
    package static let documentBytes = 16 << 20
    /// The maximum size of a scalar, in bytes.
    package static let scalarBytes = 1 << 20
    /// How deep sequences and mappings may be nested.
    package static let depth = 500
    /// How many scalars, sequences, mappings and aliases a document may have.
    package static let nodes = 1_000_000
    /// How many values aliases may expand to.
    package static let aliasedValues = 1_000_000
}

internal import AMBytes
internal import AMModel

/// The decoded sections of a configuration with their source files and locations, which `ConfigReview` needs.
struct WrittenConfiguration: Sendable {
    /// The sections, after inheritance and path resolution.
    @Indirect private(set) var document: DocumentSettings
    @Indirect private(set) var locations: SourceLocations
    @Indirect private(set) var sources: ConfigSources
    /// The warnings from merging the files of `--config.dir`.
    var directoryProblems: [ReviewFinding] = []
    /// The keys that Alertmanager does not know.
    let ownKeys: [OwnKey]
    /// The templates of the sections, except those that are plain text.
    let templates: LazyValue<[ConfiguredTemplate]>
    let section: Section<DocumentSettings>

    var files: [ConfigSources.File] { sources.all }
}

/// A key of AMServer that Alertmanager rejects.
package struct OwnKey: Sendable, Hashable {
    package let name: String
    /// The name of the section's type in Alertmanager's error messages.
    package let typeName: String
    package let location: SourceLocation
    /// Why Alertmanager rejects this use of a key that it knows, or nil if it does not know the key.
    var rejection: String?

    package var reason: String { rejection ?? "field \(name) not found in type \(typeName)" }
    /// Alertmanager's error message for it.
    package var errorText: String { "line \(location.line): \(reason)" }
}

/// A part of the configuration that needs a flag of AMServer to be read.
package struct OwnInput: Sendable, Hashable {
    package enum Kind: String, Sendable { case file, variable }

    package let kind: Kind
    package let location: SourceLocation

    package var reason: String {
        switch kind {
        case .file: "Alertmanager does not read this file: it has no --config.dir"
        case .variable: "Alertmanager takes this value as it is written: it has no --config.expand-env"
        }
    }
}

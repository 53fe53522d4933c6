package import AMText

/// What is added to the main file of a configuration: the files of a directory, and the values of variables.
package struct ConfigAdditions: Sendable {
    /// The value of `--config.dir`, or empty if the flag is not set.
    package var directory = ""
    /// `--config.expand-env`.
    package var expandsVariables = false
    /// Returns the value of an environment variable, or nil if it is not set.
    package var variable: @Sendable (_ name: String) -> String?

    package init(variable: @escaping @Sendable (_ name: String) -> String? = { _ in nil }) {
        self.variable = variable
    }

    /// Whether neither flag is set, so that the main file is the whole configuration, as in Alertmanager.
    package var isEmpty: Bool { directory.isEmpty && !expandsVariables }

    /// The flags of every command that reads a configuration.
    package static func flags<Options>(_ path: WritableKeyPath<Options, ConfigAdditions>) -> [Flag<Options>] {
        [
            .string(
                "config.dir", path.appending(path: \.directory),
                help:
                    "A directory whose *.yml and *.yaml files add routes and receivers to the configuration."
                    + FlagHelp.own
            ).placeholder("DIR"),
            .toggle(
                "config.expand-env", path.appending(path: \.expandsVariables),
                help: "Replace ${NAME} and ${NAME:-default} in the configuration with environment variables."
                    + FlagHelp.own
            ),
        ]
    }
}

internal import AMConfig
package import AMText

/// The flags that `amserver check-config` and `amtool check-config` share.
package struct CheckConfigOptions: Sendable {
    var explains: Bool = false
    var isStrict: Bool = false
    var showsIncompatibilities: Bool = false
    var writesJSON: Bool = false
    var looksForFiles: Bool = true
    /// The values of `--map-dir`, which `config test` and `config diff` have too.
    package var mappedDirectories: [String] = []
    var retention: GoDuration = .zero
    var accessFile: String = ""
    var externalURL: String = ""
    var ackURL: String = ""

    package init() {}

    /// The flags that choose what is reported, and how.
    package static func reportFlags<Options>(_ path: WritableKeyPath<Options, Self>) -> [Flag<Options>] {
        [
            .toggle(
                "explain", path.appending(path: \.explains),
                help: "Report likely mistakes, and when each route notifies."),
            .toggle(
                "strict", path.appending(path: \.isStrict),
                help: "Like --explain, but exit with 2 if there is a warning."),
            .toggle(
                "compat", path.appending(path: \.showsIncompatibilities),
                help: "List what works only in AMServer: settings, template names, files and variables."),
            .toggle(
                "json", path.appending(path: \.writesJSON), help: "Write one JSON object about all files."),
            .toggle(
                "look-for-files", path.appending(path: \.looksForFiles), default: true,
                help: "Report missing files that the configuration refers to."),
            DirectoryMap.flag(path.appending(path: \.mappedDirectories)),
        ]
    }

    /// The flags of the server that affect the findings.
    package static func serverFlags<Options>(_ path: WritableKeyPath<Options, Self>) -> [Flag<Options>] {
        [
            .value(
                "data.retention", path.appending(path: \.retention), default: "120h",
                help: "The server's retention, for the check of repeat intervals."
            ) { text in
                do throws(TimeError) {
                    return try GoDuration.parseFlag(text)
                } catch {
                    throw FlagError(error.text)
                }
            },
            .string(
                "web.access-file", path.appending(path: \.accessFile),
                help: """
                    The server's access file, to be checked too. With this flag, no configuration is checked \
                    from a pipe unless /dev/stdin is named.
                    """
            )
            .placeholder("FILE"),
            .string(
                "web.external-url", path.appending(path: \.externalURL),
                help: "The server's URL, to check that Twilio can reach it."
            ).placeholder("URL"),
            .string(
                "web.ack-url", path.appending(path: \.ackURL),
                help: "The server's URL for links; by default --web.external-url."
            )
            .placeholder("URL"),
        ]
    }
}

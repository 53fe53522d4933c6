import AMConfig
import AMCore
import AMSystem
import AMText
import AMWeb
import Synchronization

extension ServerOptions {
    static var interfaceFlags: [Flag<ServerOptions>] {
        [
            .toggle(
                "web.read-only", \.interface.isReadOnly,
                help: "Reject requests that create, change or expire silences. Alerts are still received."
                    + FlagHelp.own),
            .value(
                "web.user-header", \.interface.userHeader,
                help:
                    "The header in which a reverse proxy names the user, who becomes the author of silences."
                    + FlagHelp.own
            ) { name in
                guard name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) })
                else {
                    throw FlagError(
                        "--web.user-header must be a header name such as X-Forwarded-User, not \(Quote.quote(name))"
                    )
                }
                return name
            }.placeholder("NAME"),
            .string(
                "web.ui-defaults", \.interfaceDefaultsFile,
                help: "A file with default settings and saved views for the web interface." + FlagHelp.own
            ).placeholder("FILE"),
            .value(
                "web.max-streams", \.interface.maxStreams, default: "100",
                help: "The maximum number of browsers with live updates; others poll. 0: no limit."
                    + FlagHelp.own
            ) { text in
                guard let count = Int(text), count >= 0 else {
                    throw FlagError(
                        "--web.max-streams must be 0 or a positive number, not \(Quote.quote(text))")
                }
                return count
            },
        ]
    }
}

/// Provides the options of the web interface, and keeps the file of `--web.ui-defaults` loaded.
final class InterfaceSetup: Sendable {
    private let server: ServerOptions
    private let zones: ZoneDatabase
    private let defaults = Mutex(JSONValue.object([]))

    init(_ server: ServerOptions, zones: ZoneDatabase) throws(StartFailure) {
        self.server = server
        self.zones = zones
        do throws(ConfigError) {
            try load()
        } catch {
            throw StartFailure("--web.ui-defaults=\(server.interfaceDefaultsFile): \(error.text)")
        }
    }

    /// - Parameter connections: The maximum number of client connections. Live streams may use only half of
    ///   them, so that alerts can still be received.
    func options(connections: Int) -> InterfaceOptions {
        var options = server.interface
        options.maxStreams = min(options.maxStreams > 0 ? options.maxStreams : .max, connections / 2)
        options.defaults = { [self] in defaults.withLock { $0 } }
        options.flags = server.flagValues.mapValues { values in
            values.map { $0.contains("://") ? AddressMask.withoutUser($0) : $0 }.joined(separator: ", ")
        }
        options.maxSilences = max(0, server.maxSilences)
        options.maxSilenceBytes = max(0, server.maxSilenceBytes)
        options.peerTimeout = server.cluster.peerTimeout
        options.retention = server.retention
        options.storagePath = server.storagePath
        return options
    }

    /// Reads the file again. An error is only logged, because it must not block a change of the routes.
    func reload(log: (LogLine) -> Void) {
        do throws(ConfigError) {
            try load()
        } catch {
            let fields = [LogField("file", server.interfaceDefaultsFile), LogField("err", error.text)]
            log(LogLine(.error, "Loading the defaults of the web interface failed", fields))
        }
    }

    private func load() throws(ConfigError) {
        guard !server.interfaceDefaultsFile.isEmpty else { return }
        let loaded = try InterfaceDefaults.read(
            path: server.interfaceDefaultsFile, files: .system, zones: zones)
        defaults.withLock { $0 = loaded }
    }
}

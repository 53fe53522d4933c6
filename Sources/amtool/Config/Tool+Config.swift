import AMClient
import AMConfig
import AMCore
import AMNotify
import AMText

// Reads a server's status, and the configuration of a server or a file.
extension Tool {
    func status() async throws(ToolError) -> APIStatus {
        let client = try await client()
        return try await ask { () async throws(ClientError) in try await client.status() }
    }

    /// Whether a flag asks for a configuration file in place of the server.
    var readsFile: Bool { !options.configFile.isEmpty || !options.additions.isEmpty }

    /// The configuration from `--config.file`, or else from the server.
    /// Source: cli/config.go loadAlertmanagerConfig.
    func settings() async throws(ToolError) -> Settings {
        let path = options.configFile
        if path.isEmpty && readsFile {
            throw ToolError("--config.dir and --config.expand-env need --config.file")
        }
        if !path.isEmpty { try checkFile(path) }
        let status: APIStatus? =
            path.isEmpty && !options.url.isEmpty ? try await self.status() : nil
        if !path.isEmpty && !options.url.isEmpty {
            warn("Warning: --config.file flag overrides the --alertmanager.url.")
        }
        if let status { return try settings(of: status) }
        return try load { (loader) throws(ConfigError) in
            if path.isEmpty {
                throw ConfigError("You have to specify one of --config.file or --alertmanager.url flags.")
            }
            return try loader.load(path: path, adding: additions, files: system.files)
        }
    }

    /// The configuration in a server's status, without integrations.
    func settings(of status: APIStatus) throws(ToolError) -> Settings {
        try load { (loader) throws(ConfigError) in
            try loader.loadRouting(shown: Array(status.configuration.utf8))
        }
    }

    private func load(
        _ body: (ConfigurationLoader<any Integration>) throws(ConfigError) -> Configuration<any Integration>
    ) throws(ToolError) -> Settings {
        do throws(ConfigError) {
            let configuration = try body(ConfigurationLoader(catalogue: .known, environment: decoding))
            for line in configuration.warnings { log(line) }
            return configuration.settings
        } catch {
            throw ToolError(error.text, hasBlankLine: false)
        }
    }
}

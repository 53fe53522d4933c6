internal import AMModel
package import AMText

/// The file of `--cluster.tls-config`: TLS between the nodes of a cluster.
package struct ClusterTLSSettings: Sendable, Hashable {
    /// `tls_server_config`: for incoming connections.
    package let server: ServerTLSSettings
    /// `tls_client_config`: for outgoing connections.
    package let client: TLSClientSettings

    /// Both sections as they are in the file. Each is nil if it is null, and `server` also if it is missing.
    private struct File: Sendable {
        var server: ServerTLSSettings?
        var client: TLSClientSettings? = TLSClientSettings()
    }

    /// - Throws: The cause of the failure. The caller adds Alertmanager's prefix, "unable to initialize TLS
    ///   transport configuration for gossip mesh".
    package init(path: String, files: FileAccess) throws(ConfigError) {
        try self.init(try files.bytes(of: path), directory: FilePath.directory(of: path))
    }

    /// Parses the contents of a file located in `directory`.
    /// Source: cluster/tls_config.go GetTLSTransportConfig.
    /// - Throws: Alertmanager's error message.
    package init(_ bytes: [UInt8], directory: String) throws(ConfigError) {
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let file = try Self.section.read(bytes, onto: File(), environment: environment)
        guard var server = file.server else {
            throw ConfigError("missing 'tls_server_config' entry in the TLS configuration")
        }
        guard var client = file.client else {
            throw ConfigError("missing 'tls_client_config' entry in the TLS configuration")
        }
        server.resolvePaths(in: directory)
        client.resolvePaths(in: directory)
        // Alertmanager's example of mutual TLS has this policy, which admits a node without a certificate. If this
        // node presents one, so do its peers with the same file, and theirs are verified already.
        if server.clientAuthType == "VerifyClientCertIfGiven",
            !client.certificateFile.isEmpty || !client.certificate.isEmpty
        {
            server.clientAuthType = Self.verifyingPolicy
        }
        self.server = server
        self.client = client
    }

    /// Whether only nodes with a certificate from the cluster's own CA can connect. Without such a CA, anybody
    /// could get a certificate from one of the system's.
    package var verifiesPeers: Bool {
        server.clientAuthType == Self.verifyingPolicy
            && !(server.clientCAFile.isEmpty && server.clientCA.isEmpty)
    }

    private static let verifyingPolicy: String = "RequireAndVerifyClientCert"

    private static let section = Section.bare(
        "cluster.TLSTransportConfig", zero: File(),
        fields: [
            Field("tls_server_config", \.server, .optional(ServerTLSSettings.section.type)),
            Field("tls_client_config", \.client, .optional(TLSClientSettings.section.type)),
        ])
}

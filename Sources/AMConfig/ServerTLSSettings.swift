package import AMText

/// `tls_server_config`.
package struct ServerTLSSettings: Sendable, Hashable {
    /// Which certificate a client must present.
    package enum ClientPolicy: Sendable, Hashable {
        /// None.
        case none
        /// The client is asked for a certificate, but need not present one.
        case request
        /// Any certificate.
        case requireAny
        /// None, but a certificate must be valid if there is one.
        case verifyIfGiven
        /// A valid certificate.
        case requireAndVerify
    }

    /// Inline PEM.
    package var certificate = ""
    /// Inline PEM.
    package var key = Secret()
    /// Inline PEM of the CAs for client certificates.
    package var clientCA = ""
    package var certificateFile = ""
    package var keyFile = ""
    package var clientCAFile = ""
    /// `client_auth_type` as written in the file. `policy` parses it.
    package var clientAuthType = ""
    /// Go's names of the suites for TLS 1.2 and below. If empty, all known suites are allowed.
    package var cipherSuites: [String] = []
    /// `X25519`, `CurveP256`, `CurveP384` or `CurveP521`. If empty, the TLS library chooses.
    package var curves: [String] = []
    /// `TLS10` … `TLS13`. If empty, the TLS library chooses.
    package var minVersion = "TLS12"
    /// `TLS10` … `TLS13`. If empty, the TLS library chooses.
    package var maxVersion = "TLS13"
    package var prefersServerCipherSuites = true
    /// A client's certificate must contain one of these names. If nil, names are not checked.
    package var clientAllowedNames: [String]?

    package init() {}

    /// Resolves relative paths against the directory of the file.
    mutating func resolvePaths(in directory: String) {
        certificateFile = FilePath.join(directory, certificateFile)
        keyFile = FilePath.join(directory, keyFile)
        clientCAFile = FilePath.join(directory, clientCAFile)
    }

    /// Whether a client without a certificate is rejected.
    package var requiresCertificate: Bool {
        switch try? policy() {
        case .requireAny?, .requireAndVerify?: true
        case .request?, .verifyIfGiven?: clientAllowedNames != nil
        default: false
        }
    }

    /// Whether the file configures TLS.
    package var isPresent: Bool {
        let texts = [certificate, certificateFile, keyFile, clientCA, clientCAFile, clientAuthType]
        return texts.contains { !$0.isEmpty } || !key.isEmpty
    }
}

extension ServerTLSSettings {
    /// The section `tls_server_config`.
    /// Source: prometheus/exporter-toolkit web/tls_config.go TLSConfig.
    static let section = Section<ServerTLSSettings>.bare(
        "web.TLSConfig", zero: .zero,
        fields: [
            Field("cert", \.certificate, .string),
            Field("key", \.key, .secret),
            Field("client_ca", \.clientCA, .string),
            Field("cert_file", \.certificateFile, .string),
            Field("key_file", \.keyFile, .string),
            Field("client_auth_type", \.clientAuthType, .string),
            Field("client_ca_file", \.clientCAFile, .string),
            Field("cipher_suites", \.cipherSuites, .list(.cipher, named: "[]web.Cipher")),
            Field("curve_preferences", \.curves, .list(.curve, named: "[]web.Curve")),
            Field("min_version", \.minVersion, .tlsVersion),
            Field("max_version", \.maxVersion, .tlsVersion),
            Field("prefer_server_cipher_suites", \.prefersServerCipherSuites, .bool),
            Field("client_allowed_sans", \.clientAllowedNames, .nullableList(.string)),
        ])

    /// The value that a YAML null decodes to.
    private static var zero: ServerTLSSettings {
        var settings = ServerTLSSettings()
        settings.minVersion = ""
        settings.maxVersion = ""
        settings.prefersServerCipherSuites = false
        return settings
    }

    /// A certificate with its key, and the CAs for client certificates, in PEM format.
    package struct Material: Sendable, Hashable {
        package var certificate: [UInt8]
        package var key: [UInt8]
        /// Nil if no client CA is configured.
        package var clientCA: [UInt8]?
        package var policy: ClientPolicy
    }

    /// Reads the certificates and the key, or returns nil if TLS is not configured. It is called again for
    /// new connections, because the files may change.
    /// Source: prometheus/exporter-toolkit web/tls_config.go ConfigToTLSConfig.
    /// - Throws: Alertmanager's error message. A key that does not match the certificate is detected by the
    ///   TLS library, which reports `failed to load X509KeyPair: …`.
    package func material(_ files: FileAccess) throws(ConfigError) -> Material? {
        guard isPresent else { return nil }
        if certificate.isEmpty && certificateFile.isEmpty {
            throw ConfigError("missing one of cert or cert_file")
        }
        if key.isEmpty && keyFile.isEmpty { throw ConfigError("missing one of key or key_file") }
        let certificate = try Self.read(
            certificateFile, or: certificate, files, "failed to read cert_file (\(certificateFile)): ")
        let key = try Self.read(keyFile, or: key.revealed, files, "failed to read key_file (\(keyFile)): ")
        let hasClientCA = !clientCA.isEmpty || !clientCAFile.isEmpty
        let authorities = hasClientCA ? try Self.read(clientCAFile, or: clientCA, files, "") : nil
        let policy = try policy()
        if hasClientCA && policy == .none {
            throw ConfigError("client CA's have been configured without a Client Auth Policy")
        }
        if clientAllowedNames != nil && policy == .none {
            // Without a policy, clients are never asked for a certificate, so its names could not be checked.
            throw ConfigError(
                "client_allowed_sans has been configured without a Client Auth Policy (client_auth_type)")
        }
        return Material(certificate: certificate, key: key, clientCA: authorities, policy: policy)
    }

    private static func read(
        _ file: String, or text: String, _ files: FileAccess, _ prefix: String
    ) throws(ConfigError) -> [UInt8] {
        if file.isEmpty { return Array(text.utf8) }
        do throws(FileAccess.Failure) {
            return FileText.unmarked(try files.read(file))
        } catch {
            throw ConfigError(prefix + error.text)
        }
    }

    private func policy() throws(ConfigError) -> ClientPolicy {
        switch clientAuthType {
        case "", "NoClientCert": return .none
        case "RequestClientCert": return .request
        case "RequireAnyClientCert", "RequireClientCert": return .requireAny
        case "VerifyClientCertIfGiven": return .verifyIfGiven
        case "RequireAndVerifyClientCert": return .requireAndVerify
        default: throw ConfigError("invalid ClientAuth: " + clientAuthType)
        }
    }
}

extension FieldType where Value == String {
    /// A cipher suite by Go's name.
    fileprivate static let cipher = known("cipher", ciphers)
    /// A curve by Go's name.
    fileprivate static let curve = known("curve", ["CurveP256", "CurveP384", "CurveP521", "X25519"])

    private static func known(_ kind: String, _ names: Set<String>) -> FieldType {
        .text(zero: "", isEmpty: \.isEmpty, print: { .text($0) }) { (text, value, _) throws(ConfigError) in
            guard names.contains(text) else { throw ConfigError("unknown \(kind): \(text)") }
            value = text
        }
    }

    private static let ciphers: Set<String> = [
        "TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
        "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
    ]
}

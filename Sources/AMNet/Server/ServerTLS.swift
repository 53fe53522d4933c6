/// The TLS settings of the server: the `tls_server_config` section with its files read.
package struct ServerTLS: Sendable, Equatable {
    /// Whether a client certificate is requested, and how it is verified.
    package enum ClientAuth: Sendable, Equatable {
        /// No certificate is requested.
        case noClientCert
        /// A certificate is requested, but not required or verified.
        case requestClientCert
        /// A certificate is required, but not verified.
        case requireAnyClientCert
        /// A certificate is optional; if there is one, a trusted CA must have issued it.
        case verifyClientCertIfGiven
        /// A certificate from a trusted CA is required.
        case requireAndVerifyClientCert
    }

    /// The certificate chain, with the server's certificate first. In PEM format.
    package var certificate: [UInt8]
    /// In PEM format.
    package var key: [UInt8]
    package var clientAuth = ClientAuth.noClientCert
    /// The CAs that may issue client certificates, in PEM format, or nil for the system's CAs.
    package var clientCA: [UInt8]?
    /// The environment variables: SSL_CERT_FILE and SSL_CERT_DIR name the CAs of the system.
    package var environment: [String: String] = [:]
    /// A client certificate must have one of these names (DNS, email, IP address, URI). Nil allows any name.
    package var allowedSANs: [String]?
    /// The minimum version, `TLS10` … `TLS13`. Empty means `TLS12`.
    package var minVersion = ""
    /// The maximum version. Empty means `TLS13`.
    package var maxVersion = ""
    /// Cipher suites up to TLS 1.2 by Go's names, or empty for all that Alertmanager accepts.
    package var cipherSuites: [String] = []
    /// Curves by Go's names, in order of preference, or empty for the library's defaults.
    package var curves: [String] = []
    package var allowsHTTP2 = false

    /// Whether HTTP/2 is offered. It is not with a maximum version below TLS 1.2 or with CBC ciphers, because
    /// clients reject HTTP/2 with those.
    /// Source: RFC 9113 §9.2.
    package var offersHTTP2: Bool {
        allowsHTTP2 && !["TLS10", "TLS11"].contains(maxVersion)
            && !cipherSuites.contains { $0.hasSuffix("_CBC_SHA") }
    }

    /// Whether a client must have a certificate.
    package var requiresCertificate: Bool {
        clientAuth == .requireAnyClientCert || clientAuth == .requireAndVerifyClientCert
    }

    package init(certificate: [UInt8], key: [UInt8]) {
        self.certificate = certificate
        self.key = key
    }

    /// Checks the settings.
    /// - Throws: Alertmanager's error message, for example `failed to load X509KeyPair: …`.
    package func check() throws(HTTPServerError) { _ = try ServerTLSContext(self) }
}

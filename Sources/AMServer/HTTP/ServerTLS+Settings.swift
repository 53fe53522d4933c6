import AMConfig
import AMNet

extension ServerTLS {
    /// The settings of a section `tls_server_config`, with its files read.
    init(_ settings: ServerTLSSettings, _ material: ServerTLSSettings.Material) {
        self.init(certificate: material.certificate, key: material.key)
        clientCA = material.clientCA
        environment = ProcessEnvironment.trust
        clientAuth =
            switch material.policy {
            case .none: .noClientCert
            case .request: .requestClientCert
            case .requireAny: .requireAnyClientCert
            case .verifyIfGiven: .verifyClientCertIfGiven
            case .requireAndVerify: .requireAndVerifyClientCert
            }
        allowedSANs = settings.clientAllowedNames
        minVersion = settings.minVersion
        maxVersion = settings.maxVersion
        cipherSuites = settings.cipherSuites
        curves = settings.curves
    }
}

import AMNet

/// What keeps strangers from using the web port. A server with any of these is *locked*.
enum WebLock: Equatable {
    case users
    case clientCertificates
    case accessFile
    case loopback

    /// Returns the first lock that the server has at startup, or nil if anybody may use its web port.
    ///
    /// The content of `--web.config.file` decides, because prometheus-operator always passes that flag.
    init?(
        _ options: ServerOptions, _ control: WebAccessControl, _ listeners: [HTTPServerConfiguration.Listen]
    ) {
        if control.hasUsers {
            self = .users
        } else if control.requiresClientCertificates {
            self = .clientCertificates
        } else if !options.accessFile.isEmpty {
            self = .accessFile
        } else if listeners.allSatisfy(\.isLocal) {
            self = .loopback
        } else {
            return nil
        }
    }

    /// A clause for the log.
    var text: String {
        switch self {
        case .users: "the web port requires a password"
        case .clientCertificates: "the web port requires a client certificate"
        case .accessFile: "the web port has an access file"
        case .loopback: "the web port listens only on loopback"
        }
    }
}

/// What keeps strangers from using the web port. All but `loopback` are *logins*.
enum WebLock: Equatable {
    case users
    case clientCertificates
    case accessFile
    case loopback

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

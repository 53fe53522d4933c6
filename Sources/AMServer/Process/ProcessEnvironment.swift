import Glibc

/// The environment variables of the process.
enum ProcessEnvironment {
    static func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

    /// The variables that name the trusted CAs.
    static var trust: [String: String] {
        var all: [String: String] = [:]
        for name in ["SSL_CERT_FILE", "SSL_CERT_DIR"] { all[name] = variable(name) }
        return all
    }

    /// The variables for proxies and trusted CAs, which network clients need.
    static var proxiesAndTrust: [String: String] {
        var all = trust
        for name in ["HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "REQUEST_METHOD"] {
            all[name] = variable(name)
            all[name.lowercased()] = variable(name.lowercased())
        }
        return all
    }
}

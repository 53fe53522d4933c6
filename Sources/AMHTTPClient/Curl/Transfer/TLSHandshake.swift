import CCurl
import Glibc

/// Reports on one TLS handshake, with a server or with an HTTPS proxy. Used only on the client's thread.
final class TLSHandshake {
    private let context: UnsafeMutableRawPointer

    /// Retains the SSL_CTX that libcurl has created for this handshake alone.
    init(context: UnsafeMutableRawPointer) {
        am_tls_retain(context)
        self.context = context
    }

    deinit { am_tls_release(context) }

    var isFinished: Bool { am_tls_is_established(context) }

    /// The names in the peer's certificate as OpenSSL lists them, or empty if it was not verified.
    var certificateNames: String {
        guard let names = am_tls_copy_names(context) else { return "" }
        defer { free(names) }
        return String(cString: names)
    }
}

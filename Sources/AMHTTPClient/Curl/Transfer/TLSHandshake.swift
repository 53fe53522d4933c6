import CCurl

/// Reports whether one TLS handshake, with a server or with an HTTPS proxy, has finished. Used only on the
/// client's thread.
final class TLSHandshake {
    private let context: UnsafeMutableRawPointer

    /// Retains the SSL_CTX that libcurl has created for this handshake alone.
    init(context: UnsafeMutableRawPointer) {
        am_tls_retain(context)
        self.context = context
    }

    deinit { am_tls_release(context) }

    var isFinished: Bool { am_tls_is_established(context) }
}

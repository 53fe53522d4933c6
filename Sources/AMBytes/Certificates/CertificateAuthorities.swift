internal import CCrypto

/// The CAs that certificates are verified against. Each certificate here is a trust anchor, even if another
/// CA issued it: an intermediate CA alone is enough, as in Go.
/// Source: Go crypto/x509 Certificate.Verify; OpenSSL X509_V_FLAG_PARTIAL_CHAIN.
package final class CertificateAuthorities: Sendable {
    // Safe: the store does not change after init, and libcrypto locks its reference counts.
    private nonisolated(unsafe) let store: OpaquePointer

    /// Which side of a connection presents a certificate.
    package enum Role: Sendable {
        case server
        case client
    }

    /// Creates a store from CA certificates in DER format. Certificates that cannot be parsed are skipped.
    package init(_ certificates: [[UInt8]]) {
        guard let store = X509_STORE_new() else { preconditionFailure("libcrypto has no memory for a store") }
        self.store = store
        for der in certificates {
            if let certificate = ParsedCertificate(der) { X509_STORE_add_cert(store, certificate.raw) }
        }
        X509_STORE_set_flags(store, UInt(X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_TRUSTED_FIRST))
        ERR_clear_error()
    }

    deinit { X509_STORE_free(store) }

    /// Why a certificate is not trusted, with Go's error message; nil if it is trusted. Does not check names.
    /// - Parameter chain: The certificate, followed by the others that the peer sent. All are in DER format.
    package func problem(with chain: [[UInt8]], of role: Role) -> String? {
        defer { ERR_clear_error() }
        let parsed = chain.compactMap(ParsedCertificate.init)
        guard parsed.count == chain.count, let own = parsed.first else {
            return "x509: malformed certificate"
        }
        guard let others = OPENSSL_sk_new_null(), let context = X509_STORE_CTX_new() else {
            return "x509: cannot allocate memory"
        }
        defer {
            X509_STORE_CTX_free(context)
            OPENSSL_sk_free(others)
        }
        for certificate in parsed.dropFirst() {
            OPENSSL_sk_push(others, UnsafeRawPointer(certificate.raw))
        }
        guard X509_STORE_CTX_init(context, store, own.raw, others) == 1,
            X509_STORE_CTX_set_default(context, role == .server ? "ssl_server" : "ssl_client") == 1
        else { return "x509: cannot allocate memory" }
        // Like Go, rejects keys below 1024 bits and signatures with MD5 or SHA-1.
        X509_VERIFY_PARAM_set_auth_level(X509_STORE_CTX_get0_param(context), 1)
        let isValid = withExtendedLifetime(parsed) {
            X509_verify_cert(context) == 1 || Self.verifyWithEachAnchor(parsed, after: context)
        }
        return isValid ? nil : Self.errorText(X509_STORE_CTX_get_error(context))
    }

    /// Retries a failed verification with each candidate trust anchor, as Go does. OpenSSL tries only the
    /// first anchor with a matching name, even if that anchor has expired or has a different key. The HTTP
    /// client has the same workaround in `Sources/CCurl/tls.c`.
    private static func verifyWithEachAnchor(_ chain: [ParsedCertificate], after failed: OpaquePointer)
        -> Bool
    {
        // The peer's own certificate may be an anchor too.
        let names = [X509_get_subject_name(chain[0].raw)] + chain.map { X509_get_issuer_name($0.raw) }
        var anchors: [OpaquePointer] = []
        defer { for anchor in anchors { X509_free(anchor) } }
        for name in names {
            guard let found = X509_STORE_CTX_get1_certs(failed, name) else { continue }
            while let anchor = OPENSSL_sk_shift(found) { anchors.append(OpaquePointer(anchor)) }
            OPENSSL_sk_free(found)
        }
        // Tries at most 16 anchors, because a peer could send a long chain to cause many verifications.
        return anchors.prefix(16).contains { verify(with: $0, after: failed) }
    }

    /// Repeats a verification with all its checks, and with one anchor in place of the store.
    private static func verify(with anchor: OpaquePointer, after failed: OpaquePointer) -> Bool {
        guard let anchors = OPENSSL_sk_new_null() else { return false }
        defer { OPENSSL_sk_free(anchors) }
        guard let context = X509_STORE_CTX_new() else { return false }
        defer { X509_STORE_CTX_free(context) }
        let (own, others) = (X509_STORE_CTX_get0_cert(failed), X509_STORE_CTX_get0_untrusted(failed))
        guard OPENSSL_sk_push(anchors, UnsafeRawPointer(anchor)) > 0,
            X509_STORE_CTX_init(context, nil, own, others) == 1,
            X509_VERIFY_PARAM_set1(X509_STORE_CTX_get0_param(context), X509_STORE_CTX_get0_param(failed)) == 1
        else { return false }
        X509_STORE_CTX_set0_trusted_stack(context, anchors)
        return X509_verify_cert(context) == 1
    }

    /// Source: Go crypto/x509 CertificateInvalidError, UnknownAuthorityError.
    private static func errorText(_ error: Int32) -> String {
        switch error {
        case X509_V_ERR_CERT_NOT_YET_VALID, X509_V_ERR_CERT_HAS_EXPIRED:
            "x509: certificate has expired or is not yet valid"
        case X509_V_ERR_INVALID_PURPOSE: "x509: certificate specifies an incompatible key usage"
        default: "x509: certificate signed by unknown authority"
        }
    }
}

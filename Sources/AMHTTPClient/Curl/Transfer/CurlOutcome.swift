import AMBytes
import AMMessages
import AMSystem
import CCurl

/// The details of a failed libcurl transfer, from which Go's error message is built. It is a plain value, so
/// tests can create one without a connection.
struct CurlOutcome {
    var code: CURLcode
    /// libcurl's error message.
    var detail = ""
    /// The `errno` behind the failure, or 0 if unknown.
    var systemError: Int32 = 0
    /// OpenSSL's verification result for the certificate chain; 0 means valid.
    var result = 0
    /// The addresses of both ends, `ip:port`; empty if unknown.
    var local = ""
    var remote = ""
    /// The address that was dialled first.
    var dialled = ""
    /// The requested host, and the name that the certificate must have.
    var host = ""
    var expectedName = ""
    /// The certificate's names as OpenSSL lists them: `DNS:a.test, IP Address:127.0.0.1`.
    var certificateNames = ""
    var proxy: TargetURL?
    /// The proxy's status for CONNECT, or 0 if there is none.
    var connectStatus = 0
    /// Whether the TCP connection was established, even if the TLS handshake after it failed.
    var isConnected = false
    var isTLS = false
    /// Where the CA certificate comes from: `inline` or `file PATH`.
    var caSource = ""

    var kind: TransportFailure.Kind {
        switch code {
        case CURLE_SSL_CACERT_BADFILE, CURLE_SSL_CERTPROBLEM, CURLE_URL_MALFORMAT, CURLE_UNSUPPORTED_PROTOCOL,
            CURLE_SSL_CIPHER, CURLE_BAD_FUNCTION_ARGUMENT, CURLE_NOT_BUILT_IN:
            detail.contains("HTTP/0.9") ? .connection : .setup
        default: .connection
        }
    }

    /// The error message as Go writes it. Source: Go net OpError, net/http transport.go, crypto/tls,
    /// crypto/x509.
    var cause: String {
        switch code {
        case CURLE_COULDNT_RESOLVE_HOST: "dial tcp: lookup \(host): no such host"
        case CURLE_COULDNT_RESOLVE_PROXY: "\(proxyVerb)dial tcp: lookup \(proxy?.host ?? ""): no such host"
        case CURLE_COULDNT_CONNECT: connectStatus >= 300 ? proxyConnectError : "\(proxyVerb)\(dialFailure)"
        case CURLE_OPERATION_TIMEDOUT:
            isConnected && isTLS
                ? "net/http: TLS handshake timeout" : "\(proxyVerb)dial tcp \(dialled): i/o timeout"
        case CURLE_GOT_NOTHING: systemError == 0 ? "EOF" : ioFailure("read")
        case CURLE_PARTIAL_FILE: "unexpected EOF"
        case CURLE_RECV_ERROR:
            connectStatus >= 300 ? proxyConnectError : systemError == 0 ? readFailure : ioFailure("read")
        case CURLE_SEND_ERROR: systemError == 0 ? "http: server closed idle connection" : ioFailure("write")
        case CURLE_PEER_FAILED_VERIFICATION:
            "tls: failed to verify certificate: x509: " + verificationFailure
        case CURLE_SSL_CONNECT_ERROR: systemError == 0 ? TLSAlert.cause(detail) : ioFailure("read")
        case CURLE_SSL_CACERT_BADFILE:
            caSource.isEmpty
                ? "x509: failed to load system roots and no roots provided"
                : "unable to use specified CA cert \(caSource)"
        case CURLE_SSL_CERTPROBLEM: "unable to use specified client cert: tls: \(detail.lowercased())"
        case CURLE_WEIRD_SERVER_REPLY, CURLE_UNSUPPORTED_PROTOCOL:
            "net/http: HTTP/1.x transport connection broken: malformed HTTP response"
        case CURLE_HTTP2, CURLE_HTTP2_STREAM: "http2: \(message)"
        case CURLE_PROXY: "socks connect tcp \(proxy?.hostHeader ?? "")->\(host): \(message)"
        default: message
        }
    }

    private var proxyVerb: String { proxy == nil ? "" : "proxyconnect tcp: " }

    private var dialFailure: String {
        let address = dialled.isEmpty ? host : dialled
        if systemError == 0 { return "dial tcp \(address): connect: \(message)" }
        return "dial tcp \(address): connect: \(SystemError.text(systemError))"
    }

    private var proxyConnectError: String { StatusText.of(connectStatus) }

    private var readFailure: String {
        detail.contains("SSL") || detail.contains("unexpected eof") ? TLSAlert.cause(detail) : "EOF"
    }

    private var message: String {
        if !detail.isEmpty { return detail }
        return String(cString: curl_easy_strerror(code)).lowercased()
    }

    private func ioFailure(_ verb: String) -> String {
        "\(verb) tcp \(local)->\(remote): \(verb): \(SystemError.text(systemError))"
    }

    private var verificationFailure: String {
        switch result {
        // 62 means that the certificate has neither a DNS name nor an IP address.
        case 62 where certificateNames.isEmpty && IPAddress(expectedName) == nil:
            "certificate relies on legacy Common Name field, use SANs instead"
        // 0 (valid) or 1 (unspecified) means that the host name did not match: libcurl checks the name first,
        // and fails before it has stored OpenSSL's result.
        case 0, 1, 62: NameMismatch.message(certificateNames, expected: expectedName)
        case 9, 10: "certificate has expired or is not yet valid: "
        case 26: "certificate specifies an incompatible key usage"
        default: "certificate signed by unknown authority"
        }
    }
}

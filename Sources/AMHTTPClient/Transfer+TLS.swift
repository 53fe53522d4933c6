import AMBytes
import CCurl

extension Transfer {
    /// The offered ciphers. OpenSSL's default security level refuses keys and groups of 1,024 bits, which Go
    /// accepts. Ciphers that Go does not offer come last, because a server may choose a smaller group with
    /// them.
    private static let ciphers = "DEFAULT:+kDHE:@SECLEVEL=1"
    /// The same for old TLS versions, which only level 0 allows, whatever the configured range.
    private static let oldCiphers = "DEFAULT:+kDHE:@SECLEVEL=0"

    /// Sets the TLS options that never change for this handle.
    func setTLS() {
        let tls = profile.options.tls
        let checks = tls.insecureSkipVerify ? 0 : 1
        for option in [CURLOPT_SSL_VERIFYPEER, CURLOPT_PROXY_SSL_VERIFYPEER] {
            am_curl_set_long(easy, option, checks)
        }
        for option in [CURLOPT_SSL_VERIFYHOST, CURLOPT_PROXY_SSL_VERIFYHOST] {
            am_curl_set_long(easy, option, checks * 2)
        }
        let lowest = Self.version(tls.minVersion) ?? Int(CURL_SSLVERSION_TLSv1_2)
        let highest = Self.version(tls.maxVersion).map { $0 << 16 } ?? 0
        am_curl_set_long(easy, CURLOPT_SSLVERSION, lowest | highest)
        am_curl_set_long(easy, CURLOPT_PROXY_SSLVERSION, lowest | highest)
        let ciphers = lowest < Int(CURL_SSLVERSION_TLSv1_2) ? Self.oldCiphers : Self.ciphers
        am_curl_set_str(easy, CURLOPT_SSL_CIPHER_LIST, ciphers)
        am_curl_set_str(easy, CURLOPT_PROXY_SSL_CIPHER_LIST, ciphers)
        am_curl_take_old_servers(easy)
        // An encrypted key must fail and not ask for a password on the terminal.
        am_curl_set_str(easy, CURLOPT_KEYPASSWD, "")
        // The names in the certificate, for error texts. Costs a little time per handshake only.
        if checks == 1 { am_curl_set_long(easy, CURLOPT_CERTINFO, 1) }
    }

    /// Trusts the system's authorities if the request needs them.
    func trust(_ roots: AuthorityBundle, for target: TargetURL, through route: ProxyChoice.Route) {
        guard !trustsRoots, let form = roots.form, profile.needsRoots(for: target, through: route) else {
            return
        }
        trustsRoots = true
        for option in [CURLOPT_CAPATH, CURLOPT_PROXY_CAPATH] { am_curl_set_str(easy, option, nil) }
        switch form {
        case .file(let path):
            for option in [CURLOPT_CAINFO, CURLOPT_PROXY_CAINFO] { am_curl_set_str(easy, option, path) }
        case .text(let text):
            for option in [CURLOPT_CAINFO, CURLOPT_PROXY_CAINFO] { am_curl_set_str(easy, option, nil) }
            setBlob(text.isEmpty ? nil : text, CURLOPT_CAINFO_BLOB, CURLOPT_PROXY_CAINFO_BLOB)
        }
    }

    private static func version(_ name: String) -> Int? {
        switch name {
        case "TLS10": Int(CURL_SSLVERSION_TLSv1_0)
        case "TLS11": Int(CURL_SSLVERSION_TLSv1_1)
        case "TLS12": Int(CURL_SSLVERSION_TLSv1_2)
        case "TLS13": Int(CURL_SSLVERSION_TLSv1_3)
        default: nil
        }
    }

    /// Passes certificates and keys to libcurl if they have changed. libcurl compares the contents, so
    /// connections that used the former ones are not reused.
    func setMaterial() {
        guard material != profile.materialGeneration else { return }
        material = profile.materialGeneration
        let own = profile.material
        if own.ca != nil {
            for option in [CURLOPT_CAINFO, CURLOPT_CAPATH, CURLOPT_PROXY_CAINFO, CURLOPT_PROXY_CAPATH] {
                am_curl_set_str(easy, option, nil)
            }
            setBlob(own.ca.map(Self.readable), CURLOPT_CAINFO_BLOB, CURLOPT_PROXY_CAINFO_BLOB)
        }
        setBlob(own.certificate, CURLOPT_SSLCERT_BLOB, CURLOPT_PROXY_SSLCERT_BLOB)
        setBlob(own.key, CURLOPT_SSLKEY_BLOB, CURLOPT_PROXY_SSLKEY_BLOB)
    }

    /// Only the certificates that can be parsed: libcurl would refuse the whole text because of a single bad
    /// one.
    private static func readable(_ text: [UInt8]) -> [UInt8] {
        let certificates = PEMCertificates.der(in: text)
        return certificates.isEmpty ? text : PEMCertificates.text(certificates)
    }

    private func setBlob(_ bytes: [UInt8]?, _ options: CURLoption...) {
        guard let bytes else { return }
        for option in options {
            bytes.withUnsafeBytes { _ = am_curl_set_blob(easy, option, $0.baseAddress, $0.count) }
        }
    }
}

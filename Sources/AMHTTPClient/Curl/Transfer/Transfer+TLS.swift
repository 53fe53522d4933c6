import AMMessages
import CCurl

extension Transfer {
    /// The cipher list, which lets OpenSSL connect to the same servers as Go.
    /// - `@SECLEVEL=1` accepts 1,024-bit keys and Diffie-Hellman groups, which the default level rejects.
    /// - `+kDHE` moves the DHE ciphers to the end. Go does not offer them, and a server that selects one may
    ///   choose a group that is too small.
    private static let ciphers = "DEFAULT:+kDHE:@SECLEVEL=1"
    /// The cipher list if `min_version` is below TLS 1.2. OpenSSL allows those versions only at security
    /// level 0.
    private static let oldCiphers = "DEFAULT:+kDHE:@SECLEVEL=0"

    /// Sets the TLS options that have changed since the handle's last request.
    func setTLS(trusting store: TrustStore) {
        if trusted == nil { setFixedTLSOptions() }
        if trusted !== store { trust(store) }
        setCiphers()
        setClientCertificate()
    }

    private func setFixedTLSOptions() {
        let tls = profile.options.tls
        let checks = tls.insecureSkipVerify ? 0 : 1
        for option in [CURLOPT_SSL_VERIFYPEER, CURLOPT_PROXY_SSL_VERIFYPEER] {
            set(option, checks, for: "tls_config.insecure_skip_verify")
        }
        for option in [CURLOPT_SSL_VERIFYHOST, CURLOPT_PROXY_SSL_VERIFYHOST] {
            set(option, checks * 2, for: "tls_config.insecure_skip_verify")
        }
        let highest = Self.version(tls.maxVersion).map { $0 << 16 } ?? 0
        for option in [CURLOPT_SSLVERSION, CURLOPT_PROXY_SSLVERSION] {
            set(option, lowestVersion | highest, for: "tls_config.min_version and max_version")
        }
        let onHandshake: am_curl_tls_cb = { _, context, user in
            guard let transfer = Transfer.of(user), let job = transfer.job, let store = transfer.trusted,
                am_tls_prepare(context, store.authorities)
            else { return CURLE_SSL_CACERT_BADFILE }
            transfer.loop.beginHandshake(TLSHandshake(context: context), of: job)
            return CURLE_OK
        }
        require(am_curl_set_tls_cb(easy, onHandshake), of: CURLOPT_SSL_CTX_FUNCTION, for: "tls_config")
        set(CURLOPT_SSL_CTX_DATA, pointer: Unmanaged.passUnretained(self).toOpaque(), for: "tls_config")
        // An encrypted key must fail and not ask for a password on the terminal.
        set(CURLOPT_KEYPASSWD, text: "")
    }

    /// Makes handshakes trust only the CAs of `store`. The handshake callback in `setFixedTLSOptions`
    /// installs those CAs. The options here only keep libcurl from loading other CAs.
    private func trust(_ store: TrustStore) {
        trusted = store
        let setting = "tls_config.ca_file"
        for option in [CURLOPT_CAINFO, CURLOPT_PROXY_CAINFO] { set(option, text: nil, for: setting) }
        // With a directory that cannot exist, libcurl neither falls back to its defaults nor caches CAs.
        for option in [CURLOPT_CAPATH, CURLOPT_PROXY_CAPATH] {
            set(option, text: "/dev/null/none", for: setting)
        }
        // If it is given no CA at all, libcurl 8.17 and later may load a built-in bundle. Give it one
        // certificate of the store instead, which is much faster to parse.
        guard CurlLibrary.insistsOnBundle, let sample = store.sample else { return }
        for option in [AM_CURLOPT_CAINFO_BLOB, AM_CURLOPT_PROXY_CAINFO_BLOB] {
            set(option, bytes: sample, for: setting)
        }
    }

    /// Sets the cipher list, which also keeps profiles with different TLS or proxy settings from sharing
    /// connections.
    ///
    /// libcurl reuses a connection if certain options are equal. It does not know about the trust store, and
    /// depending on its version ignores the private key, the proxy credentials, and even the CA directory
    /// (8.17). But all versions compare the cipher list, and OpenSSL skips unknown names. So the profile's
    /// `connectionKey`, a hash of those settings, and the generation are appended as a fake cipher.
    private func setCiphers() {
        if let connectionKey, connectionKey == (profile.connectionKey, generation) { return }
        connectionKey = (profile.connectionKey, generation)
        let ciphers: String = lowestVersion < Int(CURL_SSLVERSION_TLSv1_2) ? Self.oldCiphers : Self.ciphers
        for option in [CURLOPT_SSL_CIPHER_LIST, CURLOPT_PROXY_SSL_CIPHER_LIST] {
            set(option, text: "\(ciphers):!KEY\(UInt(bitPattern: profile.connectionKey))G\(generation ?? 0)")
        }
    }

    private var lowestVersion: Int {
        Self.version(profile.options.tls.minVersion) ?? Int(CURL_SSLVERSION_TLSv1_2)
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

    private func setClientCertificate() {
        guard material != profile.materialGeneration else { return }
        material = profile.materialGeneration
        guard let certificate = profile.material.certificate, let key = profile.material.key else { return }
        for option in [CURLOPT_SSLCERT_BLOB, CURLOPT_PROXY_SSLCERT_BLOB] {
            set(option, bytes: certificate, for: "tls_config.cert_file")
        }
        for option in [CURLOPT_SSLKEY_BLOB, CURLOPT_PROXY_SSLKEY_BLOB] {
            set(option, bytes: key, for: "tls_config.key_file")
        }
    }
}

import CCurl

/// The libcurl that was loaded, which may be older or newer than the headers of the build.
enum CurlLibrary {
    /// For example `libcurl 7.76.1 with OpenSSL/3.0.7`.
    static var name: String { String(cString: am_curl_name()) }

    /// Whether libcurl may load its built-in CA bundle if a handle is given no CA certificates. Versions from
    /// 8.17 on do that.
    static var insistsOnBundle: Bool { am_curl_version() >= 0x08_11_00 }

    /// Whether HTTP/2 can stall behind an HTTPS proxy. Older versions overlook a response that is already in
    /// the TLS buffer of the proxy connection; 7.88 does so only with simultaneous requests.
    /// Source: https://github.com/curl/curl/issues/6936.
    static var stallsBehindHTTPSProxy: Bool { am_curl_version() < 0x08_05_00 }

    /// Whether a request that offers HTTP/2 may be given a busy HTTP/1.1 connection, where it could read
    /// another request's response. Versions before 8.5 record multiplexing for each host instead of each
    /// connection.
    static var sharesBusyHTTP1Connections: Bool { am_curl_version() < 0x08_05_00 }
}

/// Sets options, and records it if libcurl rejects one. A handle that continued without an option could trust
/// the wrong servers, or send a request to the previous request's URL.
///
/// `setting` names the configuration setting behind the option, if any, for the error message.
extension Transfer {
    func set(_ option: CURLoption, _ number: Int, for setting: String? = nil) {
        require(am_curl_set_long(easy, option, number), of: option, for: setting)
    }

    func set(_ option: CURLoption, text: String?, for setting: String? = nil) {
        require(am_curl_set_str(easy, option, text), of: option, for: setting)
    }

    func set(_ option: CURLoption, pointer: UnsafeMutableRawPointer?, for setting: String? = nil) {
        require(am_curl_set_ptr(easy, option, pointer), of: option, for: setting)
    }

    func set(_ option: CURLoption, bytes: [UInt8], for setting: String? = nil) {
        require(am_curl_set_blob(easy, option, bytes, bytes.count), of: option, for: setting)
    }

    /// Records the first rejected option, which makes `prepare` fail.
    func require(_ code: CURLcode, of option: CURLoption, for setting: String? = nil) {
        guard code != CURLE_OK, setupError == nil else { return }
        let name = am_curl_option_name(option).map { String(cString: $0) } ?? "\(option.rawValue)"
        let reason = String(cString: curl_easy_strerror(code))
        let subject = setting.map { "unable to use \($0): " } ?? ""
        setupError = "\(subject)\(CurlLibrary.name) refuses the option \(name): \(reason)"
    }
}

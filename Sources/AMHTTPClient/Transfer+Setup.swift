import AMBytes
import CCurl
import Glibc

extension Transfer {
    /// Whether a request has a body, and its method.
    enum Form: Equatable {
        case withBody(String)
        case withoutBody(String)
    }

    /// What the header lines depend on. While it is equal, the lines are reused.
    struct LinesKey: Equatable {
        var headers: HTTPFields
        var referer: String?
        var user: TargetURL.User?
        var hasLeftFirstHost: Bool
        var host: String?
        var hasBody: Bool
        var generation: Int
    }

    /// Sets the options that never change for this handle.
    func configure(counting dials: DialTally) {
        self.dials = dials
        let me = Unmanaged.passUnretained(self).toOpaque()
        am_curl_set_ptr(easy, CURLOPT_PRIVATE, me)
        am_curl_set_long(easy, CURLOPT_NOSIGNAL, 1)
        am_curl_set_str(easy, CURLOPT_PROTOCOLS_STR, "http,https")
        am_curl_set_long(easy, CURLOPT_FOLLOWLOCATION, 0)
        am_curl_set_long(easy, CURLOPT_PATH_AS_IS, 1)
        am_curl_set_long(easy, CURLOPT_BUFFERSIZE, 16_384)
        am_curl_set_long(easy, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1)
        am_curl_set_long(easy, CURLOPT_HEADEROPT, Int(CURLHEADER_SEPARATE))
        // Without this option, cancelling a request during its name lookup would block the thread, and with
        // it all other requests, until the resolver returns.
        am_curl_set_long(easy, CURLOPT_QUICK_EXIT, 1)
        am_curl_set_long(easy, CURLOPT_CONNECTTIMEOUT_MS, limits.connectSeconds * 1_000)
        am_curl_set_long(easy, CURLOPT_MAXAGE_CONN, limits.idleSeconds)
        // As Go: keeps a firewall from forgetting a connection, and detects one that it has forgotten.
        am_curl_set_long(easy, CURLOPT_TCP_KEEPALIVE, 1)
        am_curl_set_long(easy, CURLOPT_TCP_KEEPIDLE, 15)
        am_curl_set_long(easy, CURLOPT_TCP_KEEPINTVL, 15)
        // The environment is passed as a value; libcurl must not read that of the process.
        am_curl_set_str(easy, CURLOPT_PROXY, "")
        am_curl_set_str(easy, CURLOPT_NOPROXY, "")
        am_curl_set_ptr(easy, CURLOPT_ERRORBUFFER, errorText)
        let unixSocket = profile.options.unixSocket
        if !unixSocket.isEmpty { am_curl_set_str(easy, CURLOPT_UNIX_SOCKET_PATH, unixSocket) }
        setCallbacks(me)
        setVersion()
        setTLS()
    }

    private func setCallbacks(_ me: UnsafeMutableRawPointer) {
        let onHeader: am_curl_data_cb = { bytes, size, count, user in
            guard let user else { return 0 }
            let transfer = Unmanaged<Transfer>.fromOpaque(user).takeUnretainedValue()
            return transfer.receiveHeader(UnsafeRawBufferPointer(start: bytes, count: size * count))
        }
        let onBody: am_curl_data_cb = { bytes, size, count, user in
            guard let user else { return 0 }
            let transfer = Unmanaged<Transfer>.fromOpaque(user).takeUnretainedValue()
            return transfer.receiveBody(UnsafeRawBufferPointer(start: bytes, count: size * count))
        }
        am_curl_set_data_cb(easy, CURLOPT_HEADERFUNCTION, onHeader)
        am_curl_set_ptr(easy, CURLOPT_HEADERDATA, me)
        am_curl_set_data_cb(easy, CURLOPT_WRITEFUNCTION, onBody)
        am_curl_set_ptr(easy, CURLOPT_WRITEDATA, me)
        am_curl_set_open_cb(easy) { user, _, address in
            guard let user else { return -1 }
            return Unmanaged<Transfer>.fromOpaque(user).takeUnretainedValue().openSocket(address)
        }
        am_curl_set_ptr(easy, CURLOPT_OPENSOCKETDATA, me)
        am_curl_set_prereq_cb(easy) { user, _, _, _, _ in
            guard let user else { return Int32(CURL_PREREQFUNC_ABORT) }
            let transfer = Unmanaged<Transfer>.fromOpaque(user).takeUnretainedValue()
            transfer.sendings += 1
            transfer.dial?.connected()
            return Int32(CURL_PREREQFUNC_OK)
        }
        am_curl_set_ptr(easy, CURLOPT_PREREQDATA, me)
        // A connection outlives the handle that opened it, but not the table.
        am_curl_set_close_cb(easy) { user, fd in
            guard let user else { return -1 }
            return Unmanaged<SocketTable>.fromOpaque(user).takeUnretainedValue().close(fd)
        }
        am_curl_set_ptr(easy, CURLOPT_CLOSESOCKETDATA, Unmanaged.passUnretained(sockets).toOpaque())
    }

    private func openSocket(_ address: UnsafePointer<curl_sockaddr>) -> Int32 {
        if dialled.isEmpty, let offset = MemoryLayout<curl_sockaddr>.offset(of: \.addr) {
            // An IPv6 address is longer than the declared field.
            let start = UnsafeRawPointer(address) + offset
            let count = min(Int(address.pointee.addrlen), MemoryLayout<sockaddr_storage>.size)
            dialled.append(contentsOf: UnsafeRawBufferPointer(start: start, count: count))
        }
        let dial = self.dial ?? ClientDial(job?.request.dialer ?? "", dials ?? DialTally())
        self.dial = dial
        return sockets.open(address.pointee, for: dial)
    }

    private func setVersion() {
        let isTwo = profile.options.enableHTTP2
        am_curl_set_long(
            easy, CURLOPT_HTTP_VERSION, Int(isTwo ? CURL_HTTP_VERSION_2TLS : CURL_HTTP_VERSION_1_1))
        am_curl_set_long(easy, CURLOPT_SSL_ENABLE_ALPN, isTwo ? 1 : 0)
        guard profile.options.requiresHTTP2 else { return }
        am_curl_set_long(easy, CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE))
        // libcurl 7.88 fails the second request on a connection that began this way.
        am_curl_set_long(easy, CURLOPT_FORBID_REUSE, 1)
    }
}

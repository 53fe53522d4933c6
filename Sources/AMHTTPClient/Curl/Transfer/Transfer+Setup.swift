import AMMessages
import AMText
import CCurl
import Glibc

extension Transfer {
    /// Whether a request has a body, and its method.
    enum Form: Equatable {
        case withBody(String)
        case withoutBody(String)
    }

    /// What the header lines depend on. If the next request has an equal key, it reuses the lines.
    struct LinesKey: Equatable {
        var headers: HTTPFields
        var carriesOptions: Bool
        var user: GoURL.User?
        var hasLeftFirstHost: Bool
        var host: String?
        var hasBody: Bool
        var generation: Int
    }

    /// Sets the options that never change for this handle.
    func configure() {
        let me = Unmanaged.passUnretained(self).toOpaque()
        set(CURLOPT_PRIVATE, pointer: me)
        set(CURLOPT_NOSIGNAL, 1)
        if am_curl_set_str(easy, AM_CURLOPT_PROTOCOLS_STR, "http,https") != CURLE_OK {
            set(AM_CURLOPT_PROTOCOLS, Int(CURLPROTO_HTTP | CURLPROTO_HTTPS))
        }
        set(CURLOPT_FOLLOWLOCATION, 0)
        set(CURLOPT_PATH_AS_IS, 1)
        set(CURLOPT_BUFFERSIZE, 16_384)
        set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1)
        set(CURLOPT_HEADEROPT, Int(CURLHEADER_SEPARATE))
        set(CURLOPT_CONNECTTIMEOUT_MS, limits.connectSeconds * 1_000)
        // The preferred IP family has already had `familyMilliseconds`. Together that is Go's 300 ms.
        set(CURLOPT_HAPPY_EYEBALLS_TIMEOUT_MS, 50)
        // As in Go, keepalives stop a firewall from dropping an idle connection, and detect a dropped one.
        set(CURLOPT_TCP_KEEPALIVE, 1)
        set(CURLOPT_TCP_KEEPIDLE, 15)
        set(CURLOPT_TCP_KEEPINTVL, 15)
        // `ProxyChoice` picks the proxy, so libcurl must not read the environment variables.
        set(CURLOPT_PROXY, text: "")
        set(CURLOPT_NOPROXY, text: "")
        set(CURLOPT_ERRORBUFFER, pointer: errorText)
        let unixSocket = profile.options.unixSocket
        if !unixSocket.isEmpty { set(CURLOPT_UNIX_SOCKET_PATH, text: unixSocket) }
        configureCaches()
        setDataCallbacks(me)
        setSocketCallbacks(me)
        setSendingCallback(me)
    }

    /// The transfer whose address libcurl passes to a callback.
    static func of(_ user: UnsafeMutableRawPointer?) -> Transfer? {
        user.map { Unmanaged<Transfer>.fromOpaque($0).takeUnretainedValue() }
    }

    private func setDataCallbacks(_ me: UnsafeMutableRawPointer) {
        let onHeader: am_curl_data_cb = { bytes, size, count, user in
            Transfer.of(user)?.receiveHeader(UnsafeRawBufferPointer(start: bytes, count: size * count)) ?? 0
        }
        let onBody: am_curl_data_cb = { bytes, size, count, user in
            Transfer.of(user)?.receiveBody(UnsafeRawBufferPointer(start: bytes, count: size * count)) ?? 0
        }
        require(am_curl_set_data_cb(easy, CURLOPT_HEADERFUNCTION, onHeader), of: CURLOPT_HEADERFUNCTION)
        set(CURLOPT_HEADERDATA, pointer: me)
        require(am_curl_set_data_cb(easy, CURLOPT_WRITEFUNCTION, onBody), of: CURLOPT_WRITEFUNCTION)
        set(CURLOPT_WRITEDATA, pointer: me)
    }

    private func setSocketCallbacks(_ me: UnsafeMutableRawPointer) {
        let onLookup: am_curl_lookup_cb = { _, _, user in Transfer.of(user)?.unresolvedName == nil ? 0 : 1 }
        let onOpen: am_curl_open_cb = { user, _, address in Transfer.of(user)?.openSocket(address) ?? -1 }
        // This callback gets the `SocketTable` instead of the transfer, because a connection may outlive the
        // handle that opened it.
        let onClose: am_curl_close_cb = { user, fd in
            guard let user else { return -1 }
            return Unmanaged<SocketTable>.fromOpaque(user).takeUnretainedValue().close(fd)
        }
        require(am_curl_set_lookup_cb(easy, onLookup), of: CURLOPT_RESOLVER_START_FUNCTION)
        set(CURLOPT_RESOLVER_START_DATA, pointer: me)
        require(am_curl_set_open_cb(easy, onOpen), of: CURLOPT_OPENSOCKETFUNCTION)
        set(CURLOPT_OPENSOCKETDATA, pointer: me)
        require(am_curl_set_close_cb(easy, onClose), of: CURLOPT_CLOSESOCKETFUNCTION)
        set(CURLOPT_CLOSESOCKETDATA, pointer: Unmanaged.passUnretained(loop.sockets).toOpaque())
    }

    /// Makes libcurl call `beginSending` whenever the request has a connection. A result other than 0
    /// aborts the transfer.
    private func setSendingCallback(_ me: UnsafeMutableRawPointer) {
        let onRequest: am_curl_prereq_cb = { user, _, _, _, _ in
            guard let transfer = Transfer.of(user) else { return 0 }
            if transfer.rejectsConnection() { return 1 }
            transfer.beginSending()
            return 0
        }
        if am_curl_set_prereq_cb(easy, onRequest) == CURLE_OK {
            return set(AM_CURLOPT_PREREQDATA, pointer: me)
        }
        // libcurl before 7.80 lacks that callback, so detect the connection in the progress callback. That is
        // also called between the choice of a connection and the first byte that is sent.
        let onProgress: am_curl_progress_cb = { user, _, _, _, _ in
            guard let transfer = Transfer.of(user) else { return 0 }
            if transfer.rejectsConnection() { return 1 }
            var time: curl_off_t = 0
            am_curl_get_off(transfer.easy, CURLINFO_PRETRANSFER_TIME_T, &time)
            if time > exchange(&transfer.timeUntilSending, with: time) { transfer.beginSending() }
            return 0
        }
        require(am_curl_set_progress_cb(easy, onProgress), of: CURLOPT_XFERINFOFUNCTION)
        set(CURLOPT_XFERINFODATA, pointer: me)
        set(CURLOPT_NOPROGRESS, 0)
    }

    private func beginSending() {
        sendCount += 1
        if let dial { dial.connected() } else { prepareRetry() }
        guard let job else { return }
        claimConnection(for: job)
        if let ticket = job.gateTicket { loop.gate.remove(ticket) }
        if let dial { loop.recordConnection(dial, of: job) }
        loop.throttle.recordConnection(of: job.id, to: job.destination(with: profile))
        loop.endHandshake(of: job)
    }

    private func openSocket(_ address: UnsafePointer<curl_sockaddr>) -> Int32 {
        // All requests share libcurl's DNS cache, so this address is one step of another request's plan.
        if unresolvedName != nil {
            wasDeniedSocket = true
            return -1
        }
        if self.dial == nil, let job { loop.beginDial(of: job) }
        if dialled.isEmpty, let offset = MemoryLayout<curl_sockaddr>.offset(of: \.addr) {
            // Copy through a raw pointer, because an IPv6 address is longer than the `sockaddr` that `addr`
            // is declared as.
            let start = UnsafeRawPointer(address) + offset
            let count = min(Int(address.pointee.addrlen), MemoryLayout<sockaddr_storage>.size)
            dialled.append(contentsOf: UnsafeRawBufferPointer(start: start, count: count))
        }
        let dial = self.dial ?? job?.plan?.dial ?? ClientDial(job?.request.dialer ?? "", loop.dials)
        self.dial = dial
        return loop.sockets.open(address.pointee, for: dial)
    }
}

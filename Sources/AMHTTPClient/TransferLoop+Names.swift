import AMBytes
import AMSystem
import AMText
import CCurl
import Glibc

/// Resolves host names, so that libcurl does not have to. libcurl would start a resolver thread for each
/// connection. Versions before 7.87 wait for that thread when a request is aborted, so one hanging lookup
/// would block all notifications.
///
/// If a transfer has neither a connection to reuse nor cached addresses, it is aborted at once. Its request
/// waits for a lookup, which all requests for that name share, and then restarts with the addresses.
extension TransferLoop {
    func lookUp(_ name: String) {
        SystemThread.detached(name: "NameLookup", isBrief: true) { [inbox] in
            let addresses = TransferLoop.addresses(of: String(name.prefix { $0 != ":" })).joined(
                separator: ",")
            _ = inbox.post(.read(.name(name), .success(Array(addresses.utf8))))
        }
    }

    /// Counts a connection attempt whose lookup has failed, and returns the failure of its request.
    func failLookup(of name: String, for job: QueuedRequest, _ reason: DialCounts.Reason) -> TransportFailure
    {
        ClientDial(job.request.dialer, dials).failed(reason)
        if reason == .timeout, job.deadline == job.end { return job.deadlineFailure }
        let host = name.prefix { $0 != ":" }
        let verb = host == job.hop.url.host ? "dial tcp" : "proxyconnect tcp: dial tcp"
        let cause = reason == .timeout ? "i/o timeout" : "no such host"
        return job.failure(.connection, "\(verb): lookup \(host): \(cause)")
    }

    /// Resolves a host to addresses of the form `1.2.3.4` or `[::1]`.
    private static func addresses(of host: String) -> [String] {
        // Resolve `localhost` and its subdomains without DNS: RFC 6761 reserves them for loopback, and a
        // container may have no /etc/hosts.
        if ".\(host.lowercased())".hasSuffix(".localhost") { return ["127.0.0.1", "[::1]"] }
        var hints = addrinfo()
        hints.ai_socktype = CInt(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, nil, &hints, &list) == 0, let list else { return [] }
        defer { freeaddrinfo(list) }
        return sequence(first: list) { $0.pointee.ai_next }.map { entry in
            let bytes = UnsafeRawBufferPointer(
                start: entry.pointee.ai_addr, count: Int(entry.pointee.ai_addrlen))
            return String(SocketAddress.text(Array(bytes)).dropLast(":0".count))
        }
    }
}

extension Transfer {
    /// The server or proxy to resolve, as `HOST:PORT`, or nil if it is an IP address or already resolved.
    var unresolvedName: String? {
        guard let job, job.addresses == nil else { return nil }
        var (host, port) = (job.hop.url.host, job.hop.url.effectivePort)
        if case .proxy(let url) = profile.proxy.route(to: job.hop.url) {
            (host, port) = (url.host, Self.port(ofProxy: url))
        }
        return host.contains(":") || IPAddress(host) != nil ? nil : "\(host):\(port)"
    }

    /// Whether the transfer was aborted because the host is not resolved yet. Which error code reports that
    /// depends on libcurl's version.
    var lacksAddresses: Bool {
        [CURLE_COULDNT_RESOLVE_HOST, CURLE_COULDNT_RESOLVE_PROXY, CURLE_ABORTED_BY_CALLBACK].contains(result)
    }

    /// Puts addresses into libcurl's DNS cache, for the time that `configureCaches` sets. `entry` has the
    /// form `HOST:PORT:ADDRESS,ADDRESS`.
    func setAddresses(_ entry: String?) {
        guard entry != nil || addresses != nil else { return }
        let old = addresses
        addresses = entry.flatMap { curl_slist_append(nil, "+" + $0) }
        set(CURLOPT_RESOLVE, pointer: addresses)
        curl_slist_free_all(old)
    }
}

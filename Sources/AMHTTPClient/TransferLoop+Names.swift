import AMBytes
import AMSystem
import AMText
import CCurl
import Glibc

/// libcurl starts a thread for each name that it looks up. When it cannot, a spare thread looks the name up, and
/// the request begins again with the addresses.
extension TransferLoop {
    /// What a request would have connected to, if it has failed for lack of a thread. Shape: `HOST:PORT`.
    func nameWithoutThread(of transfer: Transfer, _ job: QueuedRequest) -> String? {
        let words = String(cString: transfer.errorText)
        guard job.addresses == nil, words.hasSuffix("thread failed to start") else { return nil }
        guard transfer.proxy.isEmpty else {
            return transfer.proxy.prefix { $0 != " " }.split(separator: "/").last.map(String.init)
        }
        return "\(job.hop.url.host):\(job.hop.url.effectivePort)"
    }

    func lookUp(_ name: String) {
        SystemThread.detached(name: "NameLookup", isBrief: true) { [inbox] in
            let addresses = TransferLoop.addresses(of: String(name.prefix { $0 != ":" })).joined(
                separator: ",")
            _ = inbox.post(.read(.name(name), .success(Array(addresses.utf8))))
        }
    }

    static func lookupFailure(of job: QueuedRequest, _ name: String, _ cause: String) -> TransportFailure {
        job.failure(.connection, "dial tcp: lookup \(name.prefix { $0 != ":" }): \(cause)")
    }

    /// Shape: `1.2.3.4` or `[::1]` each.
    private static func addresses(of host: String) -> [String] {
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
    /// Puts addresses into libcurl's cache, for as long as it keeps those that it has looked up itself.
    /// Shape: `HOST:PORT:ADDRESS,ADDRESS`.
    func setAddresses(_ entry: String?) {
        guard entry != nil || addresses != nil else { return }
        let old = addresses
        addresses = entry.flatMap { curl_slist_append(nil, "+" + $0) }
        am_curl_set_slist(easy, CURLOPT_RESOLVE, addresses)
        curl_slist_free_all(old)
    }
}

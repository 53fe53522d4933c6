import AMMessages
import CCurl
import Glibc

extension TransferLoop {
    /// Collects libcurl's details of a failed transfer.
    func failure(of transfer: Transfer, _ code: CURLcode, _ job: QueuedRequest) -> TransportFailure {
        if transfer.overflow == .header {
            return job.failure(
                .connection,
                "net/http: server response headers exceeded \(limits.headerBytes) bytes; aborted")
        }
        let easy = transfer.easy
        let options = transfer.profile.options
        var outcome = CurlOutcome(code: code)
        outcome.detail = String(cString: transfer.errorText)
        outcome.systemError = Int32(truncatingIfNeeded: number(easy, CURLINFO_OS_ERRNO))
        outcome.result = number(easy, CURLINFO_SSL_VERIFYRESULT)
        // If the server's chain has no error, the chain of an HTTPS proxy may have one.
        if outcome.result <= 1 { outcome.result = number(easy, CURLINFO_PROXY_SSL_VERIFYRESULT) }
        outcome.connectStatus = number(easy, CURLINFO_HTTP_CONNECTCODE)
        outcome.local = address(easy, CURLINFO_LOCAL_IP, CURLINFO_LOCAL_PORT)
        outcome.remote = address(easy, CURLINFO_PRIMARY_IP, CURLINFO_PRIMARY_PORT)
        outcome.dialled = job.plan?.endpoint ?? SocketAddress.text(transfer.dialled)
        outcome.host = job.hop.url.host
        outcome.expectedName = options.tls.serverName.isEmpty ? job.hop.url.host : options.tls.serverName
        if case .proxy(let url) = transfer.profile.proxy.route(to: job.hop.url) { outcome.proxy = url }
        var connected: curl_off_t = 0
        am_curl_get_off(easy, CURLINFO_CONNECT_TIME_T, &connected)
        outcome.isConnected = connected > 0
        outcome.isTLS = job.hop.url.scheme == "https"
        switch options.tls.ca {
        case nil: break
        case .inline: outcome.caSource = "inline"
        case .file(let path): outcome.caSource = "file \(path)"
        }
        if code == CURLE_PEER_FAILED_VERIFICATION {
            outcome.certificateNames = job.lastHandshake?.certificateNames ?? ""
        }
        return job.failure(outcome.kind, outcome.cause)
    }

    func number(_ easy: UnsafeMutableRawPointer, _ what: CURLINFO) -> Int {
        var value = 0
        am_curl_get_long(easy, what, &value)
        return value
    }

    func address(_ easy: UnsafeMutableRawPointer, _ ip: CURLINFO, _ port: CURLINFO) -> String {
        guard let text = am_curl_get_str(easy, ip), text.pointee != 0 else { return "" }
        let host = String(cString: text)
        return (host.utf8.contains(UInt8(ascii: ":")) ? "[\(host)]" : host) + ":\(number(easy, port))"
    }
}

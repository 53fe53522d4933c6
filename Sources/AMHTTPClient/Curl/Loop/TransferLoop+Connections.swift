import AMBytes
import AMSystem
import CCurl
import Glibc

/// Decides what happens to a connection after a request on it has ended.
///
/// If a request ends without a response, its connection may be dead: a firewall may have dropped its state,
/// or the server may have stalled. libcurl closes such a connection for HTTP/1.1, but keeps it for HTTP/2,
/// where every later request would time out as well. So the connection is marked as *distrusted*, and is shut
/// down as soon as no other request is in progress on it. Until then, each new request to that host opens a
/// new connection.
extension TransferLoop {
    /// Removes a transfer from libcurl and checks its connection.
    func detachTransfer(_ transfer: Transfer, from host: HostConnections) {
        countDial(of: transfer)
        if let dial = transfer.dial, usedHTTP1(transfer) {
            for socket in dial.sockets { sockets.markHTTP1(socket) }
        }
        let doubtful = transfer.result == nil ? sockets(of: transfer) : []
        curl_multi_remove_handle(multi, transfer.easy)
        if let at = host.transfers.firstIndex(where: { $0 === transfer }) { host.transfers.remove(at: at) }
        // Removing the handle may have closed some of these sockets already.
        for socket in doubtful where sockets.isOpen(socket) {
            sockets.distrust(socket)
            host.distrusted.insert(socket)
        }
        if !host.distrusted.isEmpty { dropDistrusted(of: host) }
    }

    private func usedHTTP1(_ transfer: Transfer) -> Bool {
        let version = number(transfer.easy, CURLINFO_HTTP_VERSION)
        return transfer.result == CURLE_OK && version < Int(CURL_HTTP_VERSION_2_0)
    }

    private func dropDistrusted(of host: HostConnections) {
        let busy = Set(host.transfers.flatMap(sockets))
        // The order does not matter: each socket is checked by itself.
        for socket in host.distrusted where !busy.contains(socket) || !sockets.isDistrusted(socket) {
            sockets.end(socket)
            host.distrusted.remove(socket)
        }
    }

    /// The sockets that a transfer has opened, or the socket of the connection that it reuses.
    private func sockets(of transfer: Transfer) -> [Int32] {
        if let dial = transfer.dial { return dial.sockets }
        let localAddress = address(transfer.easy, CURLINFO_LOCAL_IP, CURLINFO_LOCAL_PORT)
        guard localAddress.isEmpty else { return sockets.find(local: localAddress).map { [$0] } ?? [] }
        // libcurl 7.76 forgets the local address of a connection when it reuses it.
        let socket = am_tls_socket(transfer.easy)
        return socket < 0 ? [] : [socket]
    }

    /// Counts whether the connection that a transfer needed was established.
    private func countDial(of transfer: Transfer) {
        let code = transfer.result
        guard let dial = transfer.dial else { return }
        var connected: curl_off_t = 0
        am_curl_get_off(transfer.easy, CURLINFO_CONNECT_TIME_T, &connected)
        if connected > 0 || code == CURLE_OK { return dial.connected() }
        switch code {
        case CURLE_OPERATION_TIMEDOUT: dial.failed(.timeout)
        case nil:
            let deadline = transfer.job?.deadline ?? 0
            dial.failed(deadline != 0 && deadline <= SystemClock.uptime() ? .timeout : .unknown)
        default:
            let error = Int32(truncatingIfNeeded: number(transfer.easy, CURLINFO_OS_ERRNO))
            dial.failed(error == ECONNREFUSED ? .refused : .unknown)
        }
    }
}

import AMMessages
import CCurl
import Glibc

/// Decides what happens to a connection after a request on it has ended.
extension TransferLoop {
    /// Removes a transfer from libcurl and checks its connection.
    func detachTransfer(_ transfer: Transfer, from destination: ConnectionDestination) {
        countDial(of: transfer)
        let isHTTP1: Bool = usedHTTP1(transfer)
        if transfer.awaitsSilentConnection, let generation = transfer.generation {
            generations.retire(generation, of: destination.origin, at: clock())
        }
        curl_multi_remove_handle(multi, transfer.easy)
        for socket in transfer.dial?.sockets ?? [] {
            sockets.watchWhileIdle(socket, to: destination, isHTTP1: isHTTP1)
        }
    }

    private func usedHTTP1(_ transfer: Transfer) -> Bool {
        let version = number(transfer.easy, CURLINFO_HTTP_VERSION)
        return transfer.result == CURLE_OK && version < Int(CURL_HTTP_VERSION_2_0)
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
            dial.failed(deadline != 0 && deadline <= uptime ? .timeout : .unknown)
        default:
            let error = Int32(truncatingIfNeeded: number(transfer.easy, CURLINFO_OS_ERRNO))
            dial.failed(error == ECONNREFUSED ? .refused : .unknown)
        }
    }
}

import AMSystem
import CCurl
import Glibc

/// The sockets that libcurl waits for, and the epoll set that waits for them.
///
/// The socket of an idle connection stays in the epoll set, so that the next request on it costs no system
/// call. If the server closes the connection meanwhile, or sends data on an HTTP/1.1 connection, the socket
/// is shut down and removed from the set.
///
/// This works only for sockets that libcurl opens and closes through this table. Other sockets, such as those
/// of its resolver, are removed as soon as libcurl stops waiting for them.
final class SocketTable {
    private struct Slot {
        /// Set from `open` until `close`.
        var own: OpenedSocket?
        /// The events registered with epoll, or 0 if the socket is not in the set.
        var registered: UInt32 = 0
        /// The events that libcurl waits for now.
        var wanted: UInt32 = 0
        /// The connection attempt that it was opened for.
        var dial: ClientDial?
        /// Whether new requests must not use it.
        var isDistrusted = false
        /// Whether it has carried an HTTP/1.x response.
        var isHTTP1 = false
        /// Its local address; empty until it is looked up.
        var local = ""
    }

    let epoll: Int32
    private var slots: [Slot] = []
    /// How long sent bytes may stay unacknowledged, in milliseconds.
    private var unacknowledgedLimit: Int32 = 30_000
    private var events = [epoll_event](repeating: epoll_event(), count: 256)

    init(wakeEvent: Int32) {
        epoll = epoll_create1(Int32(EPOLL_CLOEXEC))
        if epoll < 0 { SystemError.exit("cannot create an epoll set", errno) }
        control(EPOLL_CTL_ADD, wakeEvent, EPOLLIN.rawValue)
    }

    deinit { _ = Glibc.close(epoll) }

    /// Sets the events that libcurl waits for on a socket. `what` is CURL_POLL_IN, CURL_POLL_OUT,
    /// CURL_POLL_INOUT or CURL_POLL_REMOVE.
    func want(_ what: Int32, on fd: Int32) {
        grow(to: fd)
        var mask: UInt32 = 0
        if what & CURL_POLL_IN != 0, what != CURL_POLL_REMOVE {
            mask |= EPOLLIN.rawValue | EPOLLRDHUP.rawValue
        }
        if what & CURL_POLL_OUT != 0, what != CURL_POLL_REMOVE { mask |= EPOLLOUT.rawValue }
        slots[Int(fd)].wanted = mask
        if mask != 0 {
            register(mask, on: fd)
        } else if slots[Int(fd)].own == nil {
            register(0, on: fd)
        }
    }

    /// Opens a socket for libcurl. Source: CURLOPT_OPENSOCKETFUNCTION.
    func open(_ address: curl_sockaddr, for dial: ClientDial) -> Int32 {
        let fd = am_socket(
            address.family, address.socktype | Int32(SOCK_CLOEXEC.rawValue), address.`protocol`)
        if fd >= 0 {
            grow(to: fd)
            let socket: OpenedSocket = OpenedSocket(fd)
            slots[Int(fd)] = Slot(own: socket, dial: dial)
            dial.opened(socket)
            // Without this limit, a connection to a server that has vanished would stay open for a quarter of
            // an hour.
            setsockopt(
                fd, Int32(IPPROTO_TCP), TCP_USER_TIMEOUT, &unacknowledgedLimit,
                socklen_t(MemoryLayout<Int32>.size))
        }
        return fd
    }

    /// Closes a socket of libcurl; the kernel removes it from the epoll set.
    func close(_ fd: Int32) -> Int32 {
        grow(to: fd)
        slots[Int(fd)].dial?.closed(fd)
        slots[Int(fd)] = Slot()
        return Glibc.close(fd)
    }

    /// Whether this table opened the socket and it is still open.
    func isOpen(_ fd: Int32) -> Bool { Int(fd) < slots.count && slots[Int(fd)].own?.isOpen == true }

    func markHTTP1(_ fd: Int32) { slots[Int(fd)].isHTTP1 = true }

    /// Marks a socket that new requests must not use.
    func distrust(_ fd: Int32) { slots[Int(fd)].isDistrusted = true }

    /// Whether `distrust` has marked the socket. False if it was closed since, even if a new socket has the
    /// same number.
    func isDistrusted(_ fd: Int32) -> Bool { slots[Int(fd)].isDistrusted && isOpen(fd) }

    /// Shuts a socket down if `distrust` has marked it.
    func end(_ fd: Int32) {
        if isDistrusted(fd) { shutDown(fd) }
    }

    /// Shuts down an idle connection. libcurl detects that before reusing it, and closes the socket.
    private func shutDown(_ fd: Int32) {
        _ = shutdown(fd, Int32(SHUT_RDWR))
        // Drain the socket: libcurl 7.88 considers a connection with unread bytes open, even if they are a
        // TLS close_notify or a 408 response.
        withUnsafeTemporaryAllocation(byteCount: 1_024, alignment: 1) { buffer in
            while recv(fd, buffer.baseAddress, buffer.count, Int32(MSG_DONTWAIT)) > 0 {}
        }
    }

    /// Handles an event on a socket that libcurl does not wait for. The socket is idle, or it was closed
    /// while an earlier event of the same `epoll_wait` was handled.
    private func handleIdle(_ fd: Int32, events: UInt32) {
        guard isOpen(fd) else { return register(0, on: fd) }
        // With HTTP/1.1, any data ends the connection, because libcurl 7.88 would read it as the next
        // response. With HTTP/2, data such as a PING is left for libcurl to read later.
        let endings = EPOLLRDHUP.rawValue | (slots[Int(fd)].isHTTP1 ? EPOLLIN.rawValue : 0)
        guard events & (endings | EPOLLHUP.rawValue | EPOLLERR.rawValue) != 0 else {
            return register(endings, on: fd)
        }
        register(0, on: fd)
        shutDown(fd)
    }

    /// The socket with this local address, `ip:port`.
    func find(local: String) -> Int32? {
        for fd in slots.indices where slots[fd].own != nil {
            if slots[fd].local.isEmpty { slots[fd].local = SocketAddress.local(of: Int32(fd)) }
            if slots[fd].local == local, isOpen(Int32(fd)) { return Int32(fd) }
        }
        return nil
    }

    /// Waits for events and passes each socket with its events, as CURL_CSELECT bits. For `wakeEvent` the
    /// events are 0.
    func wait(milliseconds: Int32, wakeEvent: Int32, _ handle: (_ fd: Int32, _ events: Int32) -> Void) {
        let count = epoll_wait(epoll, &events, Int32(events.count), milliseconds)
        for index in 0..<max(0, Int(count)) {
            let fd = events[index].data.fd
            let got = events[index].events
            if fd == wakeEvent {
                handle(fd, 0)
                continue
            }
            let wanted = slots[Int(fd)].wanted
            if wanted == 0 {
                handleIdle(fd, events: got)
                continue
            }
            var bits: Int32 = 0
            if got & EPOLLIN.rawValue != 0 { bits |= CURL_CSELECT_IN }
            if got & EPOLLOUT.rawValue != 0 { bits |= CURL_CSELECT_OUT }
            if got & (EPOLLERR.rawValue | EPOLLHUP.rawValue) != 0 {
                bits |= CURL_CSELECT_ERR
                bits |= wanted & EPOLLIN.rawValue != 0 ? CURL_CSELECT_IN : CURL_CSELECT_OUT
            }
            handle(fd, bits)
        }
    }

    private func register(_ mask: UInt32, on fd: Int32) {
        let now = slots[Int(fd)].registered
        if now == mask { return }
        slots[Int(fd)].registered = mask
        control(mask == 0 ? EPOLL_CTL_DEL : now == 0 ? EPOLL_CTL_ADD : EPOLL_CTL_MOD, fd, mask)
    }

    private func control(_ verb: Int32, _ fd: Int32, _ mask: UInt32) {
        var event = epoll_event()
        event.events = mask
        event.data.fd = fd
        // A DEL fails if the socket is closed already, which does no harm.
        _ = epoll_ctl(epoll, verb, fd, &event)
    }

    private func grow(to fd: Int32) {
        while slots.count <= Int(fd) { slots.append(Slot()) }
    }
}

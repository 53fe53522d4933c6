import AMSystem
import AMText
import CCurl
import Glibc

/// The sockets that libcurl waits for, and the epoll set that waits for them.
///
/// The socket of an idle connection stays in the epoll set, so that the next request on it costs no system
/// call. If the server closes the connection meanwhile, or sends data on an HTTP/1.1 connection, the socket
/// is shut down and removed from the set. So is one that stays idle for `ClientLimits.idleSeconds`, because
/// libcurl checks the age of its connections only when a request starts. An idle connection is *surplus*, and
/// is shut down much sooner, if `ClientLimits.idlePerDestination` others of its destination became idle later.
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
        /// Whether it has carried an HTTP/1.x response.
        var isHTTP1 = false
        /// Nil until the transfer that opened it has ended.
        var destination: ConnectionDestination?
        /// Nil if it is in use, or has been shut down.
        var idleSince: SteadyTime?

        /// The events that end the connection while it is idle. With HTTP/1.1, any data does, because
        /// libcurl 7.88 would read it as the next response. With HTTP/2, data such as a PING is left for
        /// libcurl to read later.
        var idleEndings: UInt32 { EPOLLRDHUP.rawValue | (isHTTP1 ? EPOLLIN.rawValue : 0) }
    }

    let epoll: Int32
    private var slots: [Slot] = []
    /// How long sent bytes may stay unacknowledged, in milliseconds.
    private var unacknowledgedLimit: Int32 = 30_000
    private var events = [epoll_event](repeating: epoll_event(), count: 256)
    private let idleTime: GoDuration
    private let surplusIdleTime: GoDuration
    private let idlePerDestination: Int
    private let clock: HTTPClient.Clock
    /// When `shutDownExpired` must be called next.
    private(set) var nextExpiry: SteadyTime?

    init(wakeEvent: Int32, limits: ClientLimits, clock: @escaping HTTPClient.Clock) throws(ResourceFailure) {
        let epoll: Int32 = epoll_create1(Int32(EPOLL_CLOEXEC))
        if epoll < 0 { throw ResourceFailure("cannot create an epoll set", errno) }
        self.epoll = epoll
        idleTime = .seconds(Int64(limits.idleSeconds))
        surplusIdleTime = min(limits.surplusIdleTime, idleTime)
        idlePerDestination = limits.idlePerDestination
        self.clock = clock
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
            slots[Int(fd)].idleSince = nil
            register(mask, on: fd)
        } else if slots[Int(fd)].own == nil {
            register(0, on: fd)
        } else {
            beginIdleTime(of: fd)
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

    /// Sets the idle events of a new connection, once its first transfer has revealed the protocol.
    ///
    /// The events that are registered by then may lack data: `handleIdle` may have run in between, or the
    /// response came so soon that libcurl never waited for it.
    func watchWhileIdle(_ fd: Int32, to destination: ConnectionDestination, isHTTP1: Bool) {
        slots[Int(fd)].destination = destination
        slots[Int(fd)].isHTTP1 = isHTTP1
        guard slots[Int(fd)].wanted == 0 else { return }
        register(slots[Int(fd)].idleEndings, on: fd)
        beginIdleTime(of: fd)
    }

    private func beginIdleTime(of fd: Int32) {
        let now: SteadyTime = clock()
        slots[Int(fd)].idleSince = now
        // Whether this connection or an older one is surplus by then depends on the requests in between.
        scheduleExpiry(at: now + surplusIdleTime)
    }

    private func scheduleExpiry(at time: SteadyTime) { nextExpiry = min(nextExpiry ?? time, time) }

    /// Shuts down the connections that have been idle for too long.
    func shutDownExpired() {
        guard let due = nextExpiry else { return }
        let now: SteadyTime = clock()
        guard due <= now else { return }
        nextExpiry = nil
        for (fd, expiry) in idleExpiries() {
            if expiry <= now { shutDown(fd) } else { scheduleExpiry(at: expiry) }
        }
    }

    /// When each idle connection expires, if no other one becomes idle or busy.
    private func idleExpiries() -> [(fd: Int32, expiry: SteadyTime)] {
        let idle: [(index: Int, since: SteadyTime)] = slots.indices.compactMap { index in
            slots[index].idleSince.map { (index, $0) }
        }
        var counts: [ConnectionDestination: Int] = [:]
        return idle.sorted { $0.since > $1.since }.map { index, since in
            guard let destination = slots[index].destination else { return (Int32(index), since + idleTime) }
            let newer: Int = counts[destination] ?? 0
            counts[destination] = newer + 1
            return (Int32(index), since + (newer < idlePerDestination ? idleTime : surplusIdleTime))
        }
    }

    /// Shuts down an idle connection. libcurl detects that before reusing it, and closes the socket.
    private func shutDown(_ fd: Int32) {
        slots[Int(fd)].idleSince = nil
        register(0, on: fd)
        guard slots[Int(fd)].own?.isOpen == true else { return }
        _ = shutdown(fd, Int32(SHUT_RDWR))
        // Drain the socket: libcurl 7.88 considers a connection with unread bytes open, even if they are a
        // TLS close_notify or a 408 response.
        withUnsafeTemporaryAllocation(byteCount: 1_024, alignment: 1) { buffer in
            while recv(fd, buffer.baseAddress, buffer.count, Int32(MSG_DONTWAIT)) > 0 {}
        }
    }

    /// Handles an event on a socket that libcurl does not wait for.
    ///
    /// The event may be out of date: while an earlier one of the same `epoll_wait` was handled, libcurl may
    /// have read this socket's response, or closed it. So only the current state of the socket counts.
    private func handleIdle(_ fd: Int32) {
        guard slots[Int(fd)].own?.isOpen == true else { return register(0, on: fd) }
        let endings: UInt32 = slots[Int(fd)].idleEndings
        // poll has the same event bits as epoll, and always reports errors and hang-ups.
        var state: pollfd = pollfd(fd: fd, events: Int16(endings), revents: 0)
        guard poll(&state, 1, 0) > 0 else { return register(endings, on: fd) }
        shutDown(fd)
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
                handleIdle(fd)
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

import AMBytes
import AMMessages
import AMSystem
import AMText
import CCurl
import Glibc

/// Sends requests on one thread that drives libcurl's multi interface. Other threads reach it through the
/// `TransferQueue` only.
///
/// Each iteration takes the new commands, lets libcurl work on ready sockets, completes what has ended,
/// starts requests, and sleeps until the next event, command or deadline.
final class TransferLoop {
    let multi: UnsafeMutableRawPointer
    let sockets: SocketTable
    let inbox: TransferQueue
    let limits: ClientLimits
    let clock: HTTPClient.Clock
    let environment: [String: String]
    /// The system's CAs, which are trusted if the options name none.
    let roots: SystemRoots
    /// The certificates of `roots` in PEM, once a request has needed them.
    var rootsText: [UInt8]?
    var trustStores = TrustStores()
    let dials: DialTally
    let files: SecretFiles
    let names: NameResolver
    var recentLookups: ExpiringTable<String, [IPAddress]>
    var failedAddresses: FailedAddresses
    /// The file reads and DNS lookups in progress on other threads, each with the requests that wait for it.
    var pendingFetches: [BackgroundFetch: Set<SendID>] = [:]
    var profiles: [HTTPClientOptions: ClientProfile] = [:]
    /// The profile of the last request, which the next one often shares.
    var lastProfile: ClientProfile?
    let queue: FairQueue<QueuedRequest>
    var gate: ConnectionGate
    /// The destinations that have declined HTTP/2.
    var http1Destinations: ExpiringTable<ConnectionDestination, Void>
    var handshakes: HandshakeQueue<QueuedRequest>
    var throttle: HandshakeThrottle
    var generations: ConnectionGenerations
    var jobs: [SendID: QueuedRequest] = [:]
    var deadlines = DeadlineHeap()
    var targets: [String: QueuedRequest.ParsedURL] = [:]
    var idleHandles = 0
    private var commands: [TransferCommand] = []
    /// When libcurl wants to be called again, in nanoseconds of `SystemClock`, which libcurl follows.
    private var curlDue: UInt64?
    /// After `stop`: when the remaining requests are cancelled.
    private var end: UInt64?

    init(
        inbox: TransferQueue, limits: ClientLimits, environment: [String: String], dials: DialTally,
        files: SecretFiles, names: NameResolver, clock: @escaping HTTPClient.Clock
    ) throws(ResourceFailure) {
        sockets = try SocketTable(wakeEvent: inbox.wakeEvent, limits: limits, clock: clock)
        guard let multi = curl_multi_init() else { throw ResourceFailure("cannot start libcurl", errno) }
        self.multi = multi
        self.inbox = inbox
        self.limits = limits
        self.clock = clock
        self.environment = environment
        roots = SystemRoots(environment: environment)
        self.dials = dials
        self.files = files
        self.names = names
        recentLookups = ExpiringTable(lifetime: limits.lookupLifetime)
        failedAddresses = FailedAddresses(lifetime: limits.failedAddressLifetime)
        queue = FairQueue(
            total: limits.total, perHost: limits.perHost, maxWaiting: limits.waiting,
            patience: limits.patience, hungAfter: limits.hungAfter)
        gate = ConnectionGate(limits)
        http1Destinations = ExpiringTable(lifetime: limits.http1Lifetime)
        handshakes = HandshakeQueue(limits)
        throttle = HandshakeThrottle(limits)
        generations = ConnectionGenerations(limits)
        require(am_curlm_set_long(multi, CURLMOPT_PIPELINING, Int(CURLPIPE_MULTIPLEX)))
        // libcurl closes an unused connection if a new one would exceed this limit.
        require(am_curlm_set_long(multi, CURLMOPT_MAX_TOTAL_CONNECTIONS, limits.total))
        let me = Unmanaged.passUnretained(self).toOpaque()
        require(am_curlm_set_ptr(multi, CURLMOPT_SOCKETDATA, me))
        require(am_curlm_set_ptr(multi, CURLMOPT_TIMERDATA, me))
        let onSocket: am_curl_socket_cb = { _, fd, what, user, _ in
            guard let user else { return -1 }
            Unmanaged<TransferLoop>.fromOpaque(user).takeUnretainedValue().sockets.want(what, on: fd)
            return 0
        }
        let onTimer: am_curl_timer_cb = { _, milliseconds, user in
            guard let user else { return -1 }
            let loop = Unmanaged<TransferLoop>.fromOpaque(user).takeUnretainedValue()
            loop.curlDue = milliseconds < 0 ? nil : SystemClock.uptime() + UInt64(milliseconds) * 1_000_000
            return 0
        }
        require(am_curlm_set_socket_cb(multi, onSocket))
        require(am_curlm_set_timer_cb(multi, onTimer))
    }

    /// `clock` in nanoseconds.
    var uptime: UInt64 { UInt64(clock().nanoseconds) }

    private func require(_ code: CURLMcode) {
        precondition(code == CURLM_OK, "Each build of libcurl since 7.76 has the options of the loop.")
    }

    deinit {
        precondition(jobs.isEmpty, "The loop must end after its requests.")
        // The handles must be released before the connections, and both before the table that closes the
        // sockets.
        lastProfile = nil
        profiles.removeAll()
        curl_multi_cleanup(multi)
    }

    /// Runs until `stop`, when all requests have ended or are cancelled.
    func run() {
        while true {
            takeCommands()
            runDueTimer()
            collectDone()
            expire()
            sockets.shutDownExpired()
            resumeThrottled()
            resumeGated()
            startAdmitted()
            startOverdue()
            if let end, jobs.isEmpty || uptime >= end { break }
            sleep()
        }
        takeCommands()
        for job in jobs.values.sorted(by: { $0.id.number < $1.id.number }) {
            finish(job, .failure(job.failure(.cancelled, "context canceled")))
        }
    }

    private func takeCommands() {
        inbox.take(into: &commands)
        for command in commands {
            switch command {
            case .send(let sending): accept(sending)
            case .cancel(let id):
                if let job = jobs[id] { finish(job, .failure(job.failure(.cancelled, "context canceled"))) }
            case .read(let reading, let content): finishFetch(reading, content)
            case .resolved(let host, let found): finishLookup(of: host, found)
            case .stop(let moment): end = moment
            }
        }
        commands.removeAll(keepingCapacity: true)
    }

    private func runDueTimer() {
        guard let due = curlDue, due <= SystemClock.uptime() else { return }
        curlDue = nil
        notifyCurl(CURL_SOCKET_TIMEOUT, 0)
    }

    private func notifyCurl(_ fd: Int32, _ events: Int32) {
        // Raise the size of the connection cache by the number of requests, because libcurl counts busy
        // connections against it too. With a fixed size, an alert storm would close each connection after one
        // response, and each next request would need a new handshake.
        require(am_curlm_set_long(multi, CURLMOPT_MAXCONNECTS, limits.idleConnections + jobs.count))
        var stillRunning: Int32 = 0
        curl_multi_socket_action(multi, fd, events, &stillRunning)
    }

    private func sleep() {
        let mayWait = inbox.prepareToSleep()
        sockets.wait(milliseconds: mayWait ? sleepLimit() : 0, wakeEvent: inbox.wakeEvent) { fd, events in
            if fd == inbox.wakeEvent { inbox.sleep() } else { notifyCurl(fd, events) }
        }
        collectDone()
    }

    /// How long the loop may sleep, in milliseconds, or -1 for no limit.
    private func sleepLimit() -> Int32 {
        let now: UInt64 = uptime
        var nearest: UInt64? = curlDue.map { now + $0 - min($0, SystemClock.uptime()) }
        let queues = [
            queue.dueAt, queue.displacementDueAt, gate.dueAt, handshakes.dueAt, throttle.dueAt,
            sockets.nextExpiry,
        ]
        let overdue = queues.compactMap { $0 }.min().map { UInt64($0.nanoseconds) }
        for moment in [deadlines.nearest, overdue, end].lazy.compactMap({ $0 }) {
            nearest = min(nearest ?? moment, moment)
        }
        guard let nearest else { return -1 }
        if nearest <= now { return 0 }
        return Int32(min((nearest - now + 999_999) / 1_000_000, 60_000))
    }

    private func collectDone() {
        var code = CURLE_OK
        while let easy = am_curlm_next_done(multi, &code) {
            guard let raw = am_curl_get_private(easy) else { continue }
            ended(Unmanaged<Transfer>.fromOpaque(raw).takeUnretainedValue(), code)
        }
    }

    private func expire() {
        guard deadlines.nearest != nil else { return }
        let now = uptime
        while let job = deadlines.popExpired(at: now) {
            if hasMetHandshakeDeadline(job) {
                endHandshake(of: job)
            } else if !expireDial(of: job) {
                abortRequest(job, fetchFailure(of: job) ?? handshakeFailure(of: job) ?? job.deadlineFailure)
            }
        }
    }
}

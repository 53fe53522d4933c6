import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMNet
import AMSystem
import AMText
import AMWeb
import Glibc

/// Applies the file of `--web.config.file`: TLS for the server, and users, headers and the rate limit for
/// each request. The file is read again whenever it changes. While its volume hangs, the last version read
/// applies.
/// Also holds the rules of `--web.access-file`, which change only on reload.
final class WebAccessControl: @unchecked Sendable {
    // Safe: all mutable state is accessed only under the lock.

    /// Whether a request is allowed.
    enum Decision {
        /// The request is allowed; its response gets the headers of these settings.
        case allowed(Caller, WebSecurity)
        case denied(HTTPResponse)
        /// A password has to be checked, which is slow: `check` does it.
        case slow(WebGate, WebSecurity.PasswordCheck)
    }

    private let lock = ConditionLock()
    private let path: String
    private let files = BoundedCalls()
    private let log: @Sendable (LogLine) -> Void
    private var stamp = FileStamp()
    private var loaded: Result<WebConfiguration, ConfigError>
    private var gate: WebGate
    private var cache = BasicAuthCache()
    private var rejectedOrigins = RejectedOrigins()
    private var bucket: TokenBucket?
    private var loginObserver: (@Sendable (WebLock) -> Void)?
    /// The cached TLS configuration, with the settings and file stamps from which it was built.
    private var cachedTLS: CachedTLS?

    private struct CachedTLS {
        var settings: ServerTLSSettings
        /// The stamps of the files that the settings name.
        var stamps: [FileStamp]
        var tls: ServerTLS
    }

    /// Reads the file for the first time. `path` is empty if there is no file.
    /// - Throws: `ConfigError` with Alertmanager's error message.
    init(
        path: String, userHeader: String = "", origins: OriginRule = OriginRule(),
        log: @escaping @Sendable (LogLine) -> Void
    )
        throws(ConfigError)
    {
        gate = WebGate(userHeader: userHeader) { IPAddress($0) }
        gate.origins = origins
        self.path = path
        self.log = log
        guard !path.isEmpty else {
            loaded = .success(WebConfiguration())
            return
        }
        stamp = FileStamp(path)
        let configuration = try WebConfiguration(
            path: path, files: .system)
        try configuration.checkUsers()
        loaded = .success(configuration)
        adopt(configuration)
    }

    /// Creates the access control from the flags.
    static func start(
        _ options: ServerOptions, log: @escaping @Sendable (LogLine) -> Void
    ) throws(StartFailure) -> WebAccessControl {
        do throws(ConfigError) {
            return try WebAccessControl(
                path: options.webConfigFile, userHeader: options.interface.userHeader,
                origins: OriginRule(pattern: options.corsOrigin, externalURL: options.externalURL), log: log)
        } catch {
            log(LogLine(.error, "Listen error", [LogField("err", error.text)]))
            throw StartFailure("alertmanager: HTTP listener failed: \(error.text)")
        }
    }

    /// Whether TLS is configured. The listeners use this only at startup.
    var usesTLS: Bool {
        lock.inside {
            if case .success(let configuration) = loaded { return configuration.tls.isPresent }
            return false
        }
    }

    var hasFile: Bool { !path.isEmpty }

    /// The login that the file requires, or nil. Its content decides, because prometheus-operator always passes a
    /// file.
    var login: WebLock? { lock.inside { loadedLogin } }

    private var loadedLogin: WebLock? {
        guard case .success(let configuration) = loaded else { return nil }
        if !configuration.users.isEmpty { return .users }
        return configuration.tls.requiresCertificate ? .clientCertificates : nil
    }

    /// Calls `observer` once, as soon as the file is found to have a login. It must not call this object.
    func whenLoginIsAdded(_ observer: @escaping @Sendable (WebLock) -> Void) {
        lock.inside {
            loginObserver = observer
            reportLogin()
        }
    }

    /// Reads the file again if it has changed, and an observer still waits for a login.
    func checkForLogin() { lock.inside { if loginObserver != nil { refresh() } } }

    private func reportLogin() {
        if let login = loadedLogin { loginObserver.take()?(login) }
    }

    /// The log lines of a server that has begun to listen.
    func startLines(addresses: [String]) -> [LogLine] {
        let usesTLS = usesTLS
        let offersHTTP2 = usesTLS && (try? tls().get().offersHTTP2) == true
        var lines = rateLimitLine.map { [$0] } ?? []
        for address in addresses {
            lines.append(LogLine(.info, "Listening on", [LogField("address", address)]))
            lines.append(
                LogLine(
                    .info, usesTLS ? "TLS is enabled." : "TLS is disabled.",
                    [LogField("http2", .bool(offersHTTP2)), LogField("address", address)]))
        }
        return lines
    }

    private var rateLimitLine: LogLine? {
        lock.inside {
            guard let limit = gate.security.rateLimit, limit.interval > .zero else { return nil }
            return LogLine(
                .info, "Rate Limiter is enabled.",
                [LogField("burst", .int(limit.burst)), LogField("interval", .duration(limit.interval))])
        }
    }

    /// The TLS settings for a new connection.
    func tls() -> Result<ServerTLS, HTTPServerError> {
        lock.inside {
            refresh()
            switch loaded {
            case .failure(let error): return .failure(HTTPServerError(.tls, error.text))
            case .success(let configuration):
                return server(configuration.tls).map { tls in
                    var tls = tls
                    tls.allowsHTTP2 = configuration.http.http2
                    return tls
                }
            }
        }
    }

    private func server(_ settings: ServerTLSSettings) -> Result<ServerTLS, HTTPServerError> {
        // Get the stamps before reading the files, so that a file that changes in between is read again.
        let paths = [settings.certificateFile, settings.keyFile, settings.clientCAFile]
        guard let stamps = files.result(of: { paths.map(FileStamp.init) }) else { return lastLoadedTLS }
        if let cachedTLS, cachedTLS.settings == settings, cachedTLS.stamps == stamps,
            stamps.allSatisfy(\.isSettled)
        {
            return .success(cachedTLS.tls)
        }
        let read = files.result { Result { () throws(ConfigError) in try settings.material(.system) } }
        guard let read else { return lastLoadedTLS }
        do throws(ConfigError) {
            guard let material = try read.get() else {
                return .failure(HTTPServerError(.tls, "TLS is not configured any more"))
            }
            let tls = ServerTLS(settings, material)
            cachedTLS = CachedTLS(settings: settings, stamps: stamps, tls: tls)
            return .success(tls)
        } catch {
            return .failure(HTTPServerError(.tls, error.text))
        }
    }

    /// The last loaded TLS settings, for use while the volume of their files hangs.
    private var lastLoadedTLS: Result<ServerTLS, HTTPServerError> {
        cachedTLS.map { .success($0.tls) }
            ?? .failure(HTTPServerError(.tls, "timed out reading the TLS files"))
    }

    /// Applies the rules of the access file.
    func use(_ rules: AccessRules?) { lock.inside { gate.rules = rules } }

    /// The problems in the access rules, as complete sentences.
    var problems: [String] { lock.inside { gate.rules }?.problems.map(\.sentence) ?? [] }

    /// Whether a request is allowed.
    func decide(_ request: HTTPRequest, needing access: Access, at now: SteadyTime) -> Decision {
        lock.inside {
            refresh()
            if case .failure(let error) = loaded {
                log(LogLine(.error, "Unable to parse configuration", [LogField("err", error.text)]))
                return .denied(ServerResponses.misconfigured)
            }
            if bucket?.allow(at: now) == false { return .denied(WebSecurity.tooManyRequests) }
            let decision = Self.decide(request, access, gate, cache)
            if case .denied = decision, let cause = gate.originRejection(of: request, needing: access),
                let line = rejectedOrigins.line(about: request, cause: cause, at: now)
            {
                log(line)
            }
            return decision
        }
    }

    /// Returns whether the caller of a request in progress is still authorized. While a file is invalid, its
    /// last valid version applies.
    func stillAllows(_ request: HTTPRequest, needing access: Access, of caller: Caller) -> Bool {
        lock.inside {
            refresh()
            return gate.stillAllows(request, needing: access, of: caller)
        }
    }

    /// Checks a password, and decides with the result. This is slow by design, so it must not run on the
    /// event loop.
    func check(
        _ question: WebSecurity.PasswordCheck, of request: HTTPRequest, needing access: Access,
        _ gate: WebGate
    ) -> Decision {
        let isMatch = Bcrypt.matches(password: question.password, hash: question.hash)
        return lock.inside {
            cache.remember(question.key, isMatch: isMatch)
            return Self.decide(request, access, gate, cache)
        }
    }

    private static func decide(
        _ request: HTTPRequest, _ access: Access, _ gate: WebGate, _ cache: BasicAuthCache
    ) -> Decision {
        switch gate.decide(request, needing: access, cache) {
        case .allowed(let caller): .allowed(caller, gate.security)
        case .denied(let response): .denied(response)
        case .needsBcrypt(let question): .slow(gate, question)
        }
    }

    private func refresh() {
        guard !path.isEmpty, let current = files.result(of: { [path] in FileStamp(path) }),
            current != stamp || !stamp.isSettled
        else { return }
        let read = files.result { [path] in
            Result { () throws(ConfigError) in try WebConfiguration(path: path, files: .system) }
        }
        guard let read else { return }
        stamp = current
        do throws(ConfigError) {
            let configuration = try read.get()
            if case .success(configuration) = loaded { return }
            loaded = .success(configuration)
            adopt(configuration)
            reportLogin()
        } catch {
            loaded = .failure(error)
        }
    }

    private func adopt(_ configuration: WebConfiguration) {
        let limit = configuration.rateLimit
        let fields = configuration.http.headers.sorted { $0.key < $1.key }
        let hasLimit = limit.interval > .zero
        let before = gate.security.rateLimit
        gate.security = WebSecurity(
            users: configuration.users.mapValues(\.revealed),
            headers: fields.map { HTTPFields.Field($0.key, $0.value) },
            rateLimit: hasLimit ? .init(interval: limit.interval, burst: Int(limit.burst)) : nil)
        if gate.security.rateLimit != before {
            bucket = gate.security.rateLimit.map { TokenBucket($0, at: SystemClock.now().steady) }
        }
    }
}

/// The result of `stat` for a file. Comparing two stamps shows whether the file has changed.
struct FileStamp: Equatable {
    private var device: UInt64 = 0
    private var inode: UInt64 = 0
    private var size: Int64 = -1
    /// In nanoseconds since 1970.
    private var modified: Int64 = 0
    private var changed: Int64 = 0
    /// Whether the last change is old enough for the stamp to be reliable. A file that has just changed may
    /// change again within the same tick of the file system's clock, and keep the same stamp.
    private(set) var isSettled = true

    private static let settling: Int64 = 2_000_000_000

    /// The stamp of a file that does not exist.
    init() {}

    /// The current stamp of a file.
    init(_ path: String) {
        var status = stat()
        guard stat(path, &status) == 0 else { return }
        device = UInt64(status.st_dev)
        inode = UInt64(status.st_ino)
        size = Int64(status.st_size)
        modified = Self.nanoseconds(status.st_mtim)
        changed = Self.nanoseconds(status.st_ctim)
        let now = (SystemClock.wall() - .epoch).nanoseconds
        isSettled = now - max(modified, changed) > Self.settling
    }

    private static func nanoseconds(_ moment: timespec) -> Int64 {
        Int64(moment.tv_sec) * 1_000_000_000 + Int64(moment.tv_nsec)
    }

    /// Compares all but `isSettled`.
    static func == (a: FileStamp, b: FileStamp) -> Bool {
        a.device == b.device && a.inode == b.inode && a.size == b.size && a.modified == b.modified
            && a.changed == b.changed
    }
}

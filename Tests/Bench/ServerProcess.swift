import CEpoll
import Glibc

/// A server process: AMServer, Alertmanager, or another program with the same flags.
final class ServerProcess {
    let port: UInt16
    /// The time from the start of the program until it was ready, in nanoseconds.
    private(set) var startTime: UInt64 = 0
    /// When the program was started, in nanoseconds of `Clock.now`.
    private(set) var startedAt: UInt64 = 0
    private(set) var id: pid_t = 0
    private let arguments: [String]
    private let directory: String
    private var isRunning = false
    private var isStopped = false

    /// Starts a server with a new directory and waits until it is ready.
    /// - Parameters:
    ///   - command: The program, optionally with flags.
    ///   - isGuarded: Whether the server ends with this process, even if that is killed.
    init(
        command: String, configuration: String, flags: [String] = [], below parent: String,
        isGuarded: Bool = true
    ) throws(BenchError) {
        directory = try Self.makeDirectory(below: parent)
        port = try Loopback.freePort()
        let file = directory + "/alertmanager.yml"
        try Self.write(configuration, to: file)
        let launcher = command.split(separator: " ").map(String.init)
        let defaults = [("--storage.path=", directory + "/data"), ("--cluster.listen-address=", "")]
            .filter { name, _ in !flags.contains { $0.hasPrefix(name) } }.map { $0 + $1 }
        let fixed = ["--config.file=\(file)", "--web.listen-address=127.0.0.1:\(port)"]
        arguments = (isGuarded ? Self.killWithParent : []) + launcher + fixed + defaults + flags
        try start()
    }

    /// Shuts the server down gracefully, and starts it again with the same directory.
    func restart() throws(BenchError) {
        terminate()
        try start()
    }

    /// Replaces the configuration file, which the server reads at its next reload.
    func replaceConfiguration(with text: String) throws(BenchError) {
        try Self.write(text, to: directory + "/alertmanager.yml")
    }

    private func start() throws(BenchError) {
        startedAt = Clock.now()
        id = try Self.spawn(arguments, log: directory + "/log")
        isRunning = true
        do throws(BenchError) {
            try waitUntilReady(began: startedAt)
        } catch {
            stop()
            throw error
        }
    }

    /// Describes how the process exited, with the end of its log. Empty if it is still running.
    func exitReport() -> String {
        var status: Int32 = 0
        guard isRunning, waitpid(id, &status, WNOHANG) == id else { return "" }
        isRunning = false
        let cause = status & 0x7F == 0 ? "status \(status >> 8 & 0xFF)" : "signal \(status & 0x7F)"
        return "; it ended with \(cause): " + TextFile.read(directory + "/log").suffix(600)
    }

    /// Stops the process and removes its directory.
    func stop() {
        guard !isStopped else { return }
        isStopped = true
        terminate()
        Self.remove(directory)
    }

    /// Removes a directory of `makeDirectory`.
    static func remove(_ directory: String) {
        if let remover = try? spawn(["/bin/rm", "-rf", directory], log: "/dev/null") {
            // The directory is a temporary one, so a failure does no harm.
            waitpid(remover, nil, 0)
        }
    }

    private func terminate() {
        guard isRunning else { return }
        isRunning = false
        kill(id, SIGTERM)
        let deadline = Clock.now() + 60_000_000_000
        while waitpid(id, nil, WNOHANG) == 0 {
            if Clock.now() > deadline { kill(id, SIGKILL) }
            Clock.pause(milliseconds: 5)
        }
    }

    deinit {
        stop()
    }

    /// The command prefix that makes a program exit when this process does.
    static let killWithParent = ["/usr/bin/setpriv", "--pdeathsig", "KILL", "--"]

    private func waitUntilReady(began: UInt64) throws(BenchError) {
        let request = Array("GET /-/ready HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n".utf8)
        while Clock.now() - began < 60_000_000_000 {
            try Interruption.check()
            var status: Int32 = 0
            if waitpid(id, &status, WNOHANG) == id {
                isRunning = false
                throw BenchError(
                    "the server ended at its start: " + TextFile.read(directory + "/log").suffix(1500))
            }
            if let socket = try Loopback.connect(port: port) {
                let isReady = Self.isReady(socket, request)
                close(socket)
                if isReady {
                    startTime = Clock.now() - began
                    return
                }
            }
            usleep(200)
        }
        throw BenchError("the server was not ready within a minute")
    }

    private static func isReady(_ socket: Int32, _ request: [UInt8]) -> Bool {
        _ = request.withUnsafeBytes { send(socket, $0.baseAddress, $0.count, 0) }
        var response = [UInt8](repeating: 0, count: 256)
        for _ in 0..<20_000 {
            let count = recv(socket, &response, response.count, 0)
            if count > 0 { return response.starts(with: "HTTP/1.1 200".utf8) }
            if count == 0 || errno != EAGAIN { return false }
            usleep(50)
        }
        return false
    }

    /// Creates a temporary directory. Returns an absolute path, so that a configuration elsewhere can refer
    /// to it.
    static func makeDirectory(below parent: String) throws(BenchError) -> String {
        guard let absolute = realpath(parent, nil) else { throw BenchError("\(parent): \(LastError.text())") }
        defer { free(absolute) }
        var name = Array((String(cString: absolute) + "/ambench-XXXXXX").utf8CString)
        guard mkdtemp(&name) != nil else { throw BenchError("cannot make a folder below \(parent)") }
        return String(decoding: name.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    static func write(_ text: String, to path: String) throws(BenchError) {
        guard let file = fopen(path, "w") else {
            throw BenchError("cannot write \(path): \(LastError.text())")
        }
        fputs(text, file)
        fclose(file)
    }

    /// Starts a program that writes its output to a file.
    static func spawn(_ arguments: [String], log: String) throws(BenchError) -> pid_t {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
        posix_spawn_file_actions_addopen(&actions, 1, log, O_WRONLY | O_CREAT | O_APPEND, 0o644)
        posix_spawn_file_actions_adddup2(&actions, 1, 2)
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        var none = sigset_t()
        sigemptyset(&none)
        posix_spawnattr_setsigmask(&attributes, &none)
        var ignored = sigset_t()
        sigemptyset(&ignored)
        sigaddset(&ignored, SIGPIPE)
        posix_spawnattr_setsigdefault(&attributes, &ignored)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))
        defer {
            posix_spawn_file_actions_destroy(&actions)
            posix_spawnattr_destroy(&attributes)
        }
        var environment = ["PATH=/usr/bin:/bin", "TZ=UTC", "HOME=/tmp"]
        if let path = getenv("LD_LIBRARY_PATH") {
            environment.append("LD_LIBRARY_PATH=" + String(cString: path))
        }
        var argv = arguments.map { strdup($0) } + [nil]
        var settings = environment.map { strdup($0) } + [nil]
        defer {
            for argument in argv { free(argument) }
            for setting in settings { free(setting) }
        }
        var id: pid_t = 0
        let result = posix_spawn(&id, arguments[0], &actions, &attributes, &argv, &settings)
        guard result == 0 else {
            throw BenchError("cannot start \(arguments[0]): \(String(cString: strerror(result)))")
        }
        return id
    }
}

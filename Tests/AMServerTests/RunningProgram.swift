import Glibc

@testable import AMServer

/// The server as a separate process, on a free port of the loopback interface. Its log comes through a pipe.
final class RunningProgram {
    struct Failure: Error { var text: String }

    /// The address on which it listens.
    private(set) var address = ""
    /// The status with which it ended.
    private(set) var status: Int32 = -1
    private let directory = TestDirectory()
    private let process: pid_t
    private let log: Int32
    private var isOver = false

    /// Starts the program and returns when it listens. The log is read no further. `largestFile` limits the
    /// size of its files, in KiB.
    init(
        _ configuration: String, flags: [String] = [], descriptors: Int? = nil, largestFile: Int? = nil
    ) throws {
        directory.write("alertmanager.yml", configuration)
        var command = [
            "amserver", "--config.file=\(directory.path)/alertmanager.yml",
            "--storage.path=\(directory.path)/data",
            "--web.listen-address=127.0.0.1:0", "--cluster.listen-address=",
        ]
        command += flags
        command[0] = Self.path("amserver")
        // This sets the hard limits, too: the program raises soft ones.
        let limits =
            (descriptors.map { "ulimit -n \($0);" } ?? "")
            + (largestFile.map { "ulimit -f \($0 * 2);" } ?? "")
        command = ["sh", "-c", "ulimit -c 0; \(limits) exec \"$@\"", "sh"] + command
        guard let (process, log) = Self.spawn(command) else { throw Failure(text: "spawn: \(errno)") }
        self.process = process
        self.log = log
        let text = readLog(until: "Listening on")
        guard let found = text.firstRange(of: "address=") else { throw Failure(text: text) }
        address = String(text[found.upperBound...].prefix { $0 != "\n" && $0 != " " })
    }

    deinit {
        // The program must end although its log is not read any more.
        close(log)
        if !isOver { end() }
    }

    private func end() {
        isOver = true
        kill(process, SIGTERM)
        waitpid(process, &status, 0)
    }

    /// Stops the program.
    /// - Returns: The rest of the log.
    func stop() -> String {
        kill(process, SIGTERM)
        let text = Self.everything(log)
        end()
        return text
    }

    /// Reads the log up to the end of the first line with these words.
    func readLog(until expected: String) -> String {
        var text: [UInt8] = []
        var byte: UInt8 = 0
        while read(log, &byte, 1) == 1 {
            text.append(byte)
            if byte == 0x0A, String(decoding: text, as: UTF8.self).contains(expected) { break }
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// Sets the limit on descriptors of the running program.
    /// - Returns: The previous limit.
    func limitDescriptors(to count: Int) -> Int {
        let command = ["prlimit", "--pid=\(process)"]
        let old = Self.output(command + ["--nofile", "--output=SOFT", "--noheadings"]).filter(\.isNumber)
        _ = Self.output(command + ["--nofile=\(count):"])
        return Int(old) ?? 0
    }

    /// Connects and sends nothing.
    static func connect(to address: String) -> Int32 {
        let parts = address.split(separator: ":").map(String.init)
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var hints = addrinfo()
        hints.ai_family = AF_INET
        var list: UnsafeMutablePointer<addrinfo>?
        getaddrinfo(parts[0], parts[1], &hints, &list)
        defer { freeaddrinfo(list) }
        if let entry = list { _ = Glibc.connect(descriptor, entry.pointee.ai_addr, entry.pointee.ai_addrlen) }
        return descriptor
    }

    /// The path of a program of the package: it is in the same directory as the tests.
    static func path(_ name: String) -> String {
        guard let real = realpath("/proc/self/exe", nil) else { return name }
        defer { free(real) }
        let own = String(cString: real)
        return own.split(separator: "/", omittingEmptySubsequences: false).dropLast().joined(separator: "/")
            + "/" + name
    }

    /// Runs a program to its end.
    /// - Returns: Its output and errors.
    static func output(_ command: [String]) -> String {
        guard let (process, output) = spawn(command) else { return "" }
        defer { close(output) }
        let text = everything(output)
        waitpid(process, nil, 0)
        return text
    }

    private static func everything(_ descriptor: Int32) -> String {
        var all: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 65_536)
        while true {
            let count = read(descriptor, &chunk, chunk.count)
            guard count > 0 else { return String(decoding: all, as: UTF8.self) }
            all += chunk[..<count]
        }
    }

    private static func spawn(_ command: [String]) -> (pid_t, Int32)? {
        var ends: [Int32] = [0, 0]
        guard pipe(&ends) == 0 else { return nil }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        defer { close(ends[1]) }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
        posix_spawn_file_actions_adddup2(&actions, ends[1], 1)
        posix_spawn_file_actions_adddup2(&actions, ends[1], 2)
        var arguments = command.map { strdup($0) } + [nil]
        defer { for argument in arguments { free(argument) } }
        let file = command[0].hasPrefix("am") ? path(command[0]) : command[0]
        var process = pid_t()
        guard posix_spawnp(&process, file, &actions, nil, &arguments, environ) == 0 else { return nil }
        return (process, ends[0])
    }
}

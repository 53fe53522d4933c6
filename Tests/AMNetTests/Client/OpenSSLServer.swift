import Glibc

/// A TLS server for tests: `openssl s_server`, which answers GET requests with a page. Also makes
/// certificates with `openssl`.
final class OpenSSLServer: Sendable {
    /// A certificate and its key in files of a temporary directory.
    struct Identity {
        var certificate: String
        var key: String
    }

    let port: UInt16
    private let process: pid_t
    /// The pipes from and to the process. `input` is -1 unless `isTalking` is set.
    let output: Int32
    let input: Int32

    /// Starts a server; it listens when this returns.
    /// - Parameter isTalking: Whether the test writes the responses.
    init?(_ identity: Identity, mode: String = "-www", _ more: [String] = [], isTalking: Bool = false) {
        let arguments = [
            "s_server", "-accept", "127.0.0.1:0", "-cert", identity.certificate, "-key", identity.key,
        ]
        guard let (process, output, input) = Self.spawn(arguments + [mode] + more, isTalking: isTalking)
        else {
            return nil
        }
        self.process = process
        self.output = output
        self.input = input
        // `ACCEPT 127.0.0.1:PORT`
        var text = ""
        var byte: UInt8 = 0
        while read(output, &byte, 1) == 1 {
            text.unicodeScalars.append(Unicode.Scalar(byte))
            if byte == 0x0A, text.contains("ACCEPT ") { break }
        }
        let digits = text.split(separator: ":").last?.filter(\.isNumber) ?? ""
        port = UInt16(digits) ?? 0
        // The server prints little more. The pipe need not be read, but must stay open.
    }

    func stop() {
        kill(process, SIGKILL)
        waitpid(process, nil, 0)
    }

    /// A self-signed certificate for these names, e.g. `DNS:a.test,IP:127.0.0.1`.
    static func identity(in directory: TestDirectory, _ name: String, names: String) -> Identity {
        let made = Identity(
            certificate: "\(directory.path)/\(name).pem", key: "\(directory.path)/\(name).key")
        run([
            "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
            "-subj", "/CN=\(name)", "-addext", "subjectAltName=\(names)", "-keyout", made.key, "-out",
            made.certificate,
        ])
        return made
    }

    /// Runs `openssl` and returns what it printed.
    @discardableResult
    static func run(_ arguments: [String]) -> String {
        guard let (process, output, _) = spawn(arguments, isTalking: false) else { return "" }
        var printed: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 4_096)
        while true {
            let count = read(output, &chunk, chunk.count)
            if count <= 0 { break }
            printed += chunk[..<count]
        }
        close(output)
        waitpid(process, nil, 0)
        return String(decoding: printed, as: UTF8.self)
    }

    /// Starts `openssl` with both outputs in one pipe. Its input is another pipe or empty.
    private static func spawn(
        _ options: [String], isTalking: Bool
    ) -> (process: pid_t, output: Int32, input: Int32)? {
        var ends: [Int32] = [0, 0]
        var inward: [Int32] = [-1, -1]
        guard pipe(&ends) == 0, !isTalking || pipe(&inward) == 0 else { return nil }
        for end in ends + inward where end >= 0 { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        if isTalking {
            posix_spawn_file_actions_adddup2(&actions, inward[0], 0)
        } else {
            posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
        }
        posix_spawn_file_actions_adddup2(&actions, ends[1], 1)
        posix_spawn_file_actions_adddup2(&actions, ends[1], 2)
        var arguments = (["openssl"] + options).map { strdup($0) } + [nil]
        var process = pid_t()
        let code = posix_spawnp(&process, "openssl", &actions, nil, &arguments, environ)
        posix_spawn_file_actions_destroy(&actions)
        for argument in arguments { free(argument) }
        close(ends[1])
        if isTalking { close(inward[0]) }
        guard code == 0 else { return nil }
        return (process, ends[0], inward[1])
    }
}

/// A new directory under /tmp, deleted with this object.
final class TestDirectory {
    let path: String

    init() {
        var template = Array("/tmp/amnet-XXXXXX".utf8CString)
        path = template.withUnsafeMutableBufferPointer { buffer in
            guard let start = buffer.baseAddress, let made = mkdtemp(start) else { return "/nonexistent" }
            return String(cString: made)
        }
    }

    deinit {
        guard let directory = opendir(path) else { return }
        while let entry = readdir(directory) {
            let name = withUnsafeBytes(of: entry.pointee.d_name) {
                String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self)
            }
            unlink("\(path)/\(name)")
        }
        closedir(directory)
        rmdir(path)
    }
}

/// Reads and writes complete files.
enum TestFile {
    static func write(_ text: String, to path: String) { write(Array(text.utf8), to: path) }

    static func write(_ bytes: [UInt8], to path: String) {
        let fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0o600)
        _ = Glibc.write(fd, bytes, bytes.count)
        close(fd)
    }

    static func read(_ path: String) -> String {
        let fd = open(path, O_RDONLY)
        defer { close(fd) }
        var all: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 65_536)
        while true {
            let count = Glibc.read(fd, &chunk, chunk.count)
            if count <= 0 { break }
            all += chunk[..<count]
        }
        return String(decoding: all, as: UTF8.self)
    }
}

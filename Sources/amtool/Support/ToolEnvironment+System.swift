import AMClient
import AMConfig
import AMHTTPClient
import AMMessages
import AMSystem
import AMText
import Glibc

extension ToolEnvironment {
    /// The environment of this process.
    static func system() -> ToolEnvironment {
        let environment = variables()
        let output = StandardOutput()
        let whole = WholeFiles()
        let files = FileAccess(
            read: { (path) throws(FileAccess.Failure) in
                try whole.read(path, limit: ConfigLimits.documentBytes) {
                    (limit) throws(FileAccess.Failure) in
                    try SystemFile.read(path, limit: limit)
                }
            }, glob: FileAccess.system(limit: ConfigLimits.documentBytes).glob)
        return ToolEnvironment(
            environment: environment, files: files,
            readWhole: { path in
                do throws(FileAccess.Failure) {
                    return .success(
                        try whole.read(path, limit: wholeFileLimit) { (limit) throws(FileAccess.Failure) in
                            if path == standardInputPath {
                                return try SystemFile.readStandardInput(limit: limit)
                            }
                            return try SystemFile.read(path, limit: limit)
                        })
                } catch {
                    return .failure(ToolError(error.text))
                }
            },
            isDirectory: SystemFile.isDirectory, writeFile: { writeFile($0, $1) },
            hasInput: {
                var status = stat()
                return fstat(0, &status) == 0 && status.st_mode & S_IFMT != S_IFCHR
            },
            inputStatus: { SystemFile.standardInputStatus(besides: $0) },
            zones: { ZoneFiles.database() }, userName: userName, now: { SystemClock.wall() },
            steady: { SystemClock.uptime() },
            isTerminal: { isatty($0) == 1 }, isShellJob: { getpgrp() != getsid(0) },
            width: { columns(environment) },
            out: { output.write($0) }, outputFailure: { output.failure },
            errors: { Descriptor.write($0, on: 2) },
            makeTransport: {
                let client = HTTPClient(environment: environment)
                return { request in
                    do throws(TransportFailure) {
                        return .success(try await client.send(request))
                    } catch {
                        return .failure(error)
                    }
                }
            }, runWithin: { await Main.run(within: $0, $1) })
    }

    /// The maximum size of a file or of standard input, in bytes.
    private static let wholeFileLimit = 1 << 30

    private static func variables() -> [String: String] {
        var found: [String: String] = [:]
        var at = environ
        while let entry = at.pointee {
            let text = String(cString: entry)
            if let equals = text.firstIndex(of: "=") {
                found[String(text[..<equals])] = String(text[text.index(after: equals)...])
            }
            at += 1
        }
        return found
    }

    /// Source: Go os/user Current.
    @Sendable private static func userName() -> String {
        guard let entry = getpwuid(getuid()), let name = entry.pointee.pw_name else {
            return getenv("USER").map { String(cString: $0) } ?? ""
        }
        return String(cString: name)
    }

    /// The width of the output: COLUMNS, or else the width of the terminal, or else 80.
    private static func columns(_ environment: [String: String]) -> Int {
        if let columns = environment["COLUMNS"].flatMap({ Int($0) }), columns > 0 { return columns }
        var size = winsize()
        if ioctl(1, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0 { return Int(size.ws_col) }
        return 80
    }

    private static func writeFile(_ path: String, _ bytes: [UInt8]) -> Result<Void, ToolError> {
        guard let file = fopen(path, "w") else {
            return .failure(ToolError("open \(path): \(SystemError.text(errno))"))
        }
        let count = fwrite(bytes, 1, bytes.count, file)
        guard fclose(file) == 0, count == bytes.count else {
            return .failure(ToolError("write \(path): \(SystemError.text(errno))"))
        }
        return .success(())
    }
}

import AMClient
import AMConfig
import AMText

/// What the program needs from the operating system. Tests replace it.
struct ToolEnvironment: Sendable {
    var environment: [String: String]
    var files: FileAccess
    /// Reads a file or standard input, with a larger size limit than that of `files`.
    var readWhole: @Sendable (String) -> Result<[UInt8], ToolError>
    /// Whether the path is a directory, or nil if it does not exist.
    var isDirectory: @Sendable (String) -> Bool?
    /// Creates or replaces a file.
    var writeFile: @Sendable (String, [UInt8]) -> Result<Void, ToolError>
    /// Whether standard input can be read to its end: not a terminal, and not `/dev/null`.
    var hasInput: @Sendable () -> Bool
    /// See `SystemFile.standardInputStatus`.
    var inputStatus: @Sendable (String) -> (isPresent: Bool, isUnreadFile: Bool)
    var zones: @Sendable () -> ZoneDatabase
    /// The name of the current user.
    var userName: @Sendable () -> String
    var now: @Sendable () -> Timestamp
    /// A monotonic clock, in nanoseconds.
    var steady: @Sendable () -> UInt64
    /// Whether standard output (1) or standard error (2) is a terminal.
    var isTerminal: @Sendable (Int32) -> Bool
    /// Whether the process is outside the process group of its session's leader, as under an interactive shell.
    var isShellJob: @Sendable () -> Bool
    /// The width of the terminal, in columns.
    var width: @Sendable () -> Int
    var out: @Sendable ([UInt8]) -> Void
    /// Why `out` could not write everything, or nil if it could.
    var outputFailure: @Sendable () -> ToolError?
    var errors: @Sendable ([UInt8]) -> Void
    /// Creates the transport for requests; called once for each client.
    var makeTransport: @Sendable () -> AlertmanagerClient.Carry
    /// Runs work, and returns when it has ended or the time has passed. The work may then still be running.
    var runWithin: @Sendable (GoDuration, @escaping @Sendable () async -> Void) async -> Void

    /// Reports a problem that does not affect the exit code.
    func warn(_ text: String) { errors(Array("amtool: warning: \(VisibleText.shown(text))\n".utf8)) }

    /// The text of a file, converted to UTF-8 with line feeds.
    func text(of path: String) throws(ToolError) -> [UInt8] {
        let bytes = try readWhole(path).get()
        do throws(FileText.InvalidEncoding) {
            return try FileText.lines(bytes)
        } catch {
            throw ToolError(error.message(in: path))
        }
    }

    /// The name under which standard input is read.
    static let standardInputPath = "/dev/stdin"
}

import AMStore
import AMText
import Glibc

/// `amserver backup`: copies the state and the history of a server, which may be running.
struct BackupCommand {
    struct Options {
        var storagePath = ""
        var target = ""
        var writesArchive = false
        var temporaryPath = ""
    }

    /// The exit code and the messages. They go to standard error, because standard output may carry the
    /// archive.
    struct Outcome: Equatable {
        var lines: [String]
        var code: Int32
    }

    let options: Options
    /// The file descriptor to which an archive is written.
    var output: Int32 = 1

    static func flagSet(program: String) -> FlagSet<Options> {
        var command = Command<Options>(
            "\(program) backup",
            help: """
                Copies the journal and the history of a running or stopped server into a new directory, and \
                verifies the copy. To restore it, start a server on that directory.
                """)
        command.flags = [
            .string("storage.path", \.storagePath, default: "data/", help: "The directory to back up."),
            .toggle(
                "stdout", \.writesArchive,
                help: "Write the files to standard output as a .tar.gz, instead of to a directory."),
            .string(
                "temp.path", \.temporaryPath,
                help: """
                    The directory where --stdout creates and verifies its copy. The default is $TMPDIR, or /tmp \
                    if that is not set. If the default cannot be used, the storage directory is used.
                    """
            ).placeholder("FOLDER"),
        ]
        command.arguments = [
            .one(
                "directory", \.target, isRequired: false,
                help: "The directory to create, which must not exist.")
        ]
        return FlagSet(command, version: Version.text, initial: Options())
    }

    func run() -> Outcome {
        if let usageError { return Outcome(lines: ["error: " + usageError], code: 1) }
        do throws(FileFailure) {
            let backup = try Backup(of: options.storagePath)
            let report =
                try options.writesArchive
                ? backup.write(toArchive: output, using: temporaryDirectories)
                : backup.write(toDirectory: options.target)
            let summary = """
                backed up \(report.alerts) alerts, \(report.silences) silences and \
                \(report.hasHistory ? "the" : "no") history (\(report.bytes) bytes) to \
                \(options.writesArchive ? "standard output" : options.target)
                """
            return Outcome(lines: report.warnings.map { "warning: " + $0 } + [summary], code: 0)
        } catch {
            return Outcome(lines: ["error: " + error.text], code: 1)
        }
    }

    private var usageError: String? {
        if options.target.isEmpty != options.writesArchive { return "specify either a directory or --stdout" }
        if !options.writesArchive {
            return options.temporaryPath.isEmpty ? nil : "--temp.path is only for --stdout"
        }
        return isatty(output) == 1 ? "standard output is a terminal; redirect it, and do not use -t" : nil
    }

    /// The candidate directories for the temporary copy. In a container, only the storage directory may be
    /// writable.
    private var temporaryDirectories: [String] {
        guard options.temporaryPath.isEmpty else { return [options.temporaryPath] }
        let usual = getenv("TMPDIR").map { String(cString: $0) } ?? ""
        return [usual.isEmpty ? "/tmp" : usual, options.storagePath]
    }
}

import AMConfig
import AMCore
import AMHTTPClient
import AMNet
import AMSystem
import AMText
import AMWeb
import CCrash
import Glibc

/// The program's logic. It is not in `main()`, because the compiler isolates that function to the main actor:
/// a closure defined there would crash the process when called on another thread.
enum Program {
    /// Runs the program to its end.
    /// - Returns: The exit code.
    static func run(_ arguments: [String]) -> Int32 {
        Signals.ignoreFailedWrites()
        let name = arguments.first?.split(separator: "/").last.map(String.init) ?? "amserver"
        switch arguments.dropFirst().first {
        case "check-config": return checkConfig(program: name, Array(arguments.dropFirst(2)))
        case "test-receiver": return testReceiver(program: name, Array(arguments.dropFirst(2)))
        case "export-state": return exportState(program: name, Array(arguments.dropFirst(2)))
        case "backup": return backup(program: name, Array(arguments.dropFirst(2)))
        default: break
        }
        Signals.block()
        am_require_threads(true)
        do throws(FlagError) {
            let outcome = try ServerOptions.parse(
                Array(arguments.dropFirst()), program: name, version: Version.text, readFile: argumentFile)
            switch outcome {
            case .print(let text):
                write(text, on: 1)
                return 0
            case .run(let options, _, _): return serve(options)
            }
        } catch {
            write("\(name): error: \(error.text), try --help\n", on: 2)
            return 1
        }
    }

    private static func checkConfig(program: String, _ arguments: [String]) -> Int32 {
        do throws(FlagError) {
            switch try CheckConfigCommand.flagSet(program: program).parse(arguments, readFile: argumentFile) {
            case .print(let text):
                write(text, on: 1)
                return 0
            case .run(let options, _, _):
                return finish(CheckConfigCommand(options: options, environment: .system()).run(), program)
            }
        } catch {
            write("\(program): error: \(error.text), try --help\n", on: 2)
            return 1
        }
    }

    private static func testReceiver(program: String, _ arguments: [String]) -> Int32 {
        do throws(FlagError) {
            switch try TestReceiverCommand.flagSet(program: program).parse(arguments, readFile: argumentFile)
            {
            case .print(let text):
                write(text, on: 1)
                return 0
            case .run(let options, _, _):
                return finish(TestReceiverCommand(options: options, environment: .system()).run(), program)
            }
        } catch {
            write("\(program): error: \(error.text), try --help\n", on: 2)
            return 2
        }
    }

    private static func exportState(program: String, _ arguments: [String]) -> Int32 {
        do throws(FlagError) {
            switch try ExportStateCommand.flagSet(program: program).parse(arguments, readFile: argumentFile) {
            case .print(let text):
                write(text, on: 1)
                return 0
            case .run(let options, _, _):
                let command = ExportStateCommand(
                    options: options, isThere: { access($0, F_OK) == 0 }, now: SystemClock.now().wall)
                return finish(command.run(), program)
            }
        } catch {
            write("\(program): error: \(error.text), try --help\n", on: 2)
            return 1
        }
    }

    private static func backup(program: String, _ arguments: [String]) -> Int32 {
        do throws(FlagError) {
            switch try BackupCommand.flagSet(program: program).parse(arguments, readFile: argumentFile) {
            case .print(let text):
                write(text, on: 1)
                return 0
            case .run(let options, _, _):
                let outcome = BackupCommand(options: options).run()
                for line in outcome.lines { write("\(program): \(line)\n", on: 2) }
                return outcome.code
            }
        } catch {
            write("\(program): error: \(error.text), try --help\n", on: 2)
            return 1
        }
    }

    /// Writes the result of a command.
    /// - Returns: Its exit code.
    private static func finish(_ result: CheckConfigCommand.CommandResult, _ program: String) -> Int32 {
        write(result.out, on: 1)
        for warning in result.warnings { write("\(program): warning: \(warning)\n", on: 2) }
        let end: String = result.hasBlankLine ? "\n\n" : "\n"
        if !result.problem.isEmpty { write("\(program): error: \(result.problem)\(end)", on: 2) }
        return result.code
    }

    private static func argumentFile(_ path: String) -> Result<[UInt8], FlagError> {
        do throws(FileAccess.Failure) {
            return .success(
                FileText.unmarked(try FileAccess.system.readWhole(path)))
        } catch {
            return .failure(FlagError(error.text))
        }
    }

    private static func serve(_ options: ServerOptions) -> Int32 {
        let zones = ZoneFiles.database()
        let local = zones.local
        let writer = LogWriter()
        let sink = LogSink(form: options.logForm, level: options.logLevel) { local.offset(at: $0) }
            .through(writer)
        defer { writer.flush() }
        return serve(options, sink, zones)
    }

    private static func serve(_ options: ServerOptions, _ sink: LogSink, _ zones: ZoneDatabase) -> Int32 {
        let features: FeatureFlags
        do throws(StartFailure) {
            features = try FeatureFlags(options.features)
        } catch {
            sink.write(LogLine(.error, "error parsing the feature flag list", [LogField("err", error.text)]))
            return 1
        }
        for line in features.lines { sink.write(line) }
        if options.namesUIPath { sink.write(DebianFlags.uiPathWarning) }
        if options.namesConnectAPI { sink.write(ConnectFlags.warning) }
        if features.checksMemoryRatio || options.limitsGoMemory, let fault = options.goMemoryError {
            sink.write(LogLine(.error, fault))
            return 1
        }
        let version = Version.info
        let summary = "(version=\(version.version), branch=\(version.branch), revision=\(version.revision))"
        let versions = [LogField("version", summary), LogField("amserver", ProgramVersion.own)]
        sink.write(LogLine(.info, "Starting Alertmanager", versions))
        let build =
            "(go=\(version.goVersion), platform=linux/\(version.architecture), user=, date=, tags=amserver)"
        sink.write(LogLine(.info, "Build context", [LogField("build_context", build)]))
        if let notice = Version.debugNotice { sink.write(LogLine(.info, notice)) }
        do throws(StartFailure) {
            try options.checkDescriptors()
            SpareThreads.start { thread, cause in
                let message =
                    "Failed to start a thread; using spare threads instead. Raise the process limit"
                sink.write(LogLine(.warn, message, [LogField("thread", thread), LogField("err", cause)]))
            }
            // Load libcurl in the background, because that takes as long as reading the configuration.
            SystemThread.detached { _ = HTTPClient.libraryFailure }
            let server = try Server(options, features: features, sink: sink, zones: zones)
            MemoryRelease.start()
            am_require_threads(false)
            ServiceManager.report(.ready, logging: sink)
            while true {
                switch Signals.wait() {
                case SIGHUP: server.reload()
                default:
                    ServiceManager.report(.stopping, logging: sink)
                    server.stop()
                    return 0
                }
            }
        } catch {
            if error.isShutdown {
                sink.write(Server.exitLine)
                return 0
            }
            sink.write(LogLine(.error, "alertmanager exited with error", [LogField("err", error.text)]))
            return 1
        }
    }

    private static func write(_ text: String, on descriptor: Int32) {
        write(Array(text.utf8), on: descriptor)
    }

    private static func write(_ bytes: [UInt8], on descriptor: Int32) {
        Descriptor.write(bytes, on: descriptor)
    }
}

@main struct Main {
    static func main() {
        StandardStreams.open()
        am_report_crashes()
        DescriptorLimit.raise()
        SystemThread.silenceDispatch()
        let code = Program.run(ProgramArguments.all)
        // Everything is written and closed. Use `_exit`, because `exit` would run the cleanup of C libraries
        // while other threads still use them.
        _exit(code)
    }
}

import AMCore
import AMStore
import AMSystem
import AMText

/// Stores the result of a shadow's comparison in the storage directory. It is written on a dedicated thread.
/// If several results arrive during a write, only the latest is written next.
final class ShadowStorage: Sendable {
    private struct State {
        var waiting: ShadowResult?
        var isRunning = false
        var isClosed = false
    }

    /// The pause after a write, and after one that has failed.
    private static let pauses = (success: GoDuration.milliseconds(200), failure: GoDuration.seconds(5))
    private static let shutdownTimeout = GoDuration.seconds(5)

    private let state = ConditionLock(State())
    private let file: ShadowFile
    private let log: @Sendable (LogLine) -> Void

    init(directory: String, log: @escaping @Sendable (LogLine) -> Void) {
        (file, self.log) = (ShadowFile(directory: directory), log)
    }

    /// Sets in the engine's options whether this server is a shadow, or was one in its previous run.
    /// - Parameter hangs: Whether the volume does not respond.
    func prepare(_ engine: inout EngineOptions, _ options: ServerOptions, hangs: Bool) {
        if options.isShadow {
            engine.shadow = ShadowOptions(warmUp: options.shadowWarmUp, earlier: hangs ? nil : read())
            note(.info, "This server is a shadow: it sends nothing")
        } else if !hangs, file.exists {
            engine.isPromoted = true
            note(.info, "This server was a shadow, and sends notifications from now on")
            SystemThread.detached { [self] in removeFile() }
        }
    }

    /// Writes the result in the background.
    func save(_ result: ShadowResult) {
        let isFirst = state.withLock { state in
            state.waiting = result
            return !exchange(&state.isRunning, with: true)
        }
        if isFirst { SystemThread.detached { [self] in run() } }
    }

    /// Waits for the last result to be written.
    func close() {
        state.change { $0.isClosed = true }
        if state.wait(until: SystemClock.steady() + Self.shutdownTimeout, { $0.isRunning ? nil : true })
            == nil
        {
            note(.error, "The disk is not responding; the saved shadow comparison is out of date")
        }
    }

    private func run() {
        var lastFailure: FileFailure?
        while let result = next() {
            do throws(FileFailure) {
                try file.write(result)
                lastFailure = nil
            } catch {
                if error != lastFailure {
                    note(.error, "Failed to save the shadow comparison", [LogField("err", error.text)])
                }
                lastFailure = error
                state.withLock { if !$0.isClosed { $0.waiting = $0.waiting ?? result } }
            }
            let pause = lastFailure == nil ? Self.pauses.success : Self.pauses.failure
            _ = state.wait(until: SystemClock.steady() + pause) { $0.isClosed ? true : nil }
        }
    }

    private func next() -> ShadowResult? {
        state.change { state in
            state.isRunning = state.waiting != nil
            return state.waiting.take()
        }
    }

    private func read() -> ShadowResult? {
        do throws(FileFailure) {
            return try file.read(at: SystemClock.wall())
        } catch {
            let fields = [LogField("file", ShadowFile.name), LogField("err", error.text)]
            note(.error, "Failed to read the saved shadow comparison; starting a new one", fields)
            return nil
        }
    }

    private func removeFile() {
        do throws(FileFailure) {
            try file.remove()
        } catch {
            note(.warn, "Failed to delete the saved shadow comparison", [LogField("err", error.text)])
        }
    }

    private func note(_ level: LogLevel, _ message: String, _ fields: [LogField] = []) {
        log(LogLine(level, message, component: "shadow", fields))
    }
}

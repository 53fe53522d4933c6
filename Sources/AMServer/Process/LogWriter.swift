import AMCore
import AMSystem
import AMText
import Glibc

/// Writes the log on a separate thread, so that nothing else blocks if the reader stalls or exits, or the
/// disk is full. Lines wait in a bounded queue. When the queue is full, new lines are dropped until it is
/// empty again. One line then reports how many were dropped.
final class LogWriter: Sendable {
    /// The destination of the lines.
    struct Output: Sendable {
        /// Writes some of the bytes.
        /// - Returns: The number of bytes written, or the negated error number.
        var write: @Sendable (ArraySlice<UInt8>) -> Int
        /// Pauses before a retry after a write has failed with this error number, for one second at most.
        var rest: @Sendable (Int32) -> Void

        /// Standard error. Its flags are not changed: other processes may write to the same place.
        static let standardError = Output(
            write: { bytes in
                let count = bytes.withUnsafeBytes { Glibc.write(2, $0.baseAddress, $0.count) }
                return count < 0 ? -Int(errno) : count
            },
            rest: { error in
                if error == EAGAIN {
                    Descriptor.waitUntilWritable(on: 2, milliseconds: 1_000)
                } else {
                    _ = poll(nil, 0, 1_000)
                }
            })
    }

    /// The limit of the queue, in bytes. It holds about 20,000 lines, which is more than the server logs in
    /// one burst with a large configuration.
    static let queueBytes = 4 << 20

    /// How long `flush` waits for a reader that reads nothing.
    private static let stallTimeout = GoDuration.seconds(2)
    /// How long `flush` waits for a reader that reads slowly.
    private static let flushTimeout = GoDuration.seconds(10)

    private struct State {
        var lines = FIFOQueue<[UInt8]>()
        /// The bytes of lines that are not completely written.
        var waitingBytes = 0
        /// The number of lines that were dropped since the queue became full. No line is accepted until the
        /// queue is empty again.
        var missing: UInt64 = 0
        var dropped: UInt64 = 0
        /// Incremented after each successful write.
        var progress: UInt64 = 0
        /// Whether the last write failed.
        var isFailing = false
        var isStarted = false
        /// Makes the line that says how many lines are missing.
        var notice: @Sendable (UInt64) -> [UInt8] = { _ in [] }

        var isDone: Bool { waitingBytes == 0 && missing == 0 || isFailing || !isStarted }
    }

    private let state = ConditionLock(State())
    private let output: Output

    init(to output: Output = .standardError) { self.output = output }

    /// The number of lines that were dropped since startup.
    var droppedLines: UInt64 { state.withLock { $0.dropped } }

    /// Starts the thread. `notice` makes the line that says how many lines are missing.
    func start(notice: @escaping @Sendable (UInt64) -> [UInt8]) {
        state.withLock { state in
            state.notice = notice
            state.isStarted = true
        }
        SystemThread.detached { [self] in run() }
    }

    /// Adds a line with its newline. Never waits.
    func put(_ line: [UInt8]) {
        state.change { state in
            let bytes = state.waitingBytes + line.count
            guard state.missing == 0, state.waitingBytes == 0 || bytes <= Self.queueBytes else {
                state.missing += 1
                state.dropped += 1
                return
            }
            state.lines.append(line)
            state.waitingBytes = bytes
        }
    }

    /// Waits until everything is written, for ten seconds at most, and only while the reader reads something
    /// every two seconds.
    func flush() {
        let end = SystemClock.now().steady + Self.flushTimeout
        var seen = state.withLock { $0.progress }
        while true {
            let progress = state.wait(until: min(SystemClock.now().steady + Self.stallTimeout, end)) {
                state in
                state.isDone || state.progress != seen ? state.progress : nil
            }
            guard let progress, progress != seen, !SystemClock.isDue(end) else { return }
            seen = progress
        }
    }

    private func run() {
        while true {
            let line = state.wait { Self.next(&$0) }
            var rest = line[...]
            while !rest.isEmpty {
                let count = output.write(rest)
                let isWritten = count > 0
                state.change { state in
                    state.isFailing = !isWritten && count != -Int(EINTR) && count != -Int(EAGAIN)
                    state.progress += isWritten ? 1 : 0
                }
                // The rest of a line is retried until it is written, so that no line is cut.
                if isWritten {
                    rest = rest.dropFirst(count)
                } else if count != -Int(EINTR) {
                    output.rest(Int32(-count))
                }
            }
            state.change { $0.waitingBytes -= line.count }
        }
    }

    /// The next line, or nil if none is waiting.
    private static func next(_ state: inout State) -> [UInt8]? {
        if let line = state.lines.popFirst() { return line }
        guard state.missing > 0 else { return nil }
        let line = state.notice(state.missing)
        state.missing = 0
        state.waitingBytes += line.count
        return line
    }
}

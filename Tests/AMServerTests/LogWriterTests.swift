import AMSystem
import AMTesting
import Glibc
import Testing

@testable import AMServer

/// The thread that writes the log, with readers that are slow or fail.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct LogWriterTests {
    /// A destination for the log whose writes a test controls.
    private final class Reader: Sendable {
        private struct State {
            var text: [UInt8] = []
            var results: [Int] = []
            var isOpen = true
        }
        private let state = ConditionLock(State())
        private let begun = Latch()

        /// `results` are the results of the first writes: a count of bytes or a negative error number. Later
        /// writes take everything.
        init(results: [Int] = [], isOpen: Bool = true) {
            state.withLock {
                $0.results = results.reversed()
                $0.isOpen = isOpen
            }
        }

        var lines: [Substring] {
            state.withLock { String(decoding: $0.text, as: UTF8.self) }.split(
                separator: "\n", omittingEmptySubsequences: false)
        }

        func open() { state.change { $0.isOpen = true } }

        /// Returns when the writer first writes.
        func waitForWriter() { begun.wait() }

        var output: LogWriter.Output {
            LogWriter.Output(
                write: { [self] bytes in
                    begun.open()
                    return state.wait { state in
                        guard state.isOpen else { return nil }
                        let result = state.results.popLast() ?? bytes.count
                        state.text += bytes.prefix(max(0, result))
                        return min(result, bytes.count)
                    }
                }, rest: { _ in })
        }
    }

    private static func notice(_ count: UInt64) -> [UInt8] { Array("missing \(count)\n".utf8) }

    @Test func `a blocked reader delays nothing, and a line marks the position of missing lines`() {
        let reader = Reader(isOpen: false)
        let writer = LogWriter(to: reader.output)
        writer.start(notice: Self.notice)
        let filler = String(repeating: "x", count: 1_000)
        let count = 3 * LogWriter.queueBytes / 1_000
        for number in 0..<count { writer.put(Array("\(number) \(filler)\n".utf8)) }
        reader.waitForWriter()
        let dropped = writer.droppedLines
        reader.open()
        writer.flush()
        writer.put(Array("after\n".utf8))
        writer.flush()
        let lines = reader.lines
        let kept = count - Int(dropped)
        let numbers = lines.prefix(kept).map { Int($0.prefix { $0 != " " }) }
        #expect(kept > 3_000 && dropped > 3_000 && numbers == (0..<kept).map { $0 })
        #expect(lines.dropFirst(kept) == ["missing \(dropped)", "after", ""])
        #expect(writer.droppedLines == dropped)
    }

    @Test func `no line is cut or lost by partial or failed writes`() async throws {
        let errors = [-Int(EINTR), -Int(EAGAIN), -Int(ENOSPC), -Int(EPIPE), -Int(EIO), 0]
        let results = (0..<600).map { $0 % 3 == 0 ? errors[$0 / 3 % errors.count] : $0 % 7 + 1 }
        let reader = Reader(results: results)
        let writer = LogWriter(to: reader.output)
        writer.start(notice: Self.notice)
        for number in 0..<500 { writer.put(Array("line \(number)\n".utf8)) }
        try await pollWhile { reader.lines.count <= 500 }
        #expect(reader.lines == (0..<500).map { "line \($0)" } + [""] && writer.droppedLines == 0)
    }

    @Test func `a flush waits for a slow reader, but not for one that is gone`() {
        let slow = Reader(results: .init(repeating: 1, count: 4_000))
        let writer = LogWriter(to: slow.output)
        writer.start(notice: Self.notice)
        for _ in 0..<400 { writer.put(Array("ten bytes\n".utf8)) }
        writer.flush()
        let gone = Reader(results: .init(repeating: -Int(EPIPE), count: 1 << 20))
        let other = LogWriter(to: gone.output)
        other.start(notice: Self.notice)
        other.put(Array("nobody reads this\n".utf8))
        gone.waitForWriter()
        other.flush()
        #expect(slow.lines.count == 401 && gone.lines == [""])
    }
}

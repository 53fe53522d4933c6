import AMSystem
import AMTesting
import AMText
import Testing

@Suite(.exclusive, .timeLimit(.minutes(5))) struct TasksTests {
    private static let day = GoDuration.seconds(86_400)

    private static func isOnOwnThreads() -> Bool { withUnsafeCurrentTask { $0?.unownedTaskExecutor != nil } }

    @Test func `a task and its children stay off Swift's pool after they were suspended`() {
        let found = Tasks.wait {
            await Tasks.sleep(for: .zero)
            async let child = Self.isOnOwnThreads()
            return await [child, Self.isOnOwnThreads()]
        }
        #expect(found == [true, true])
    }

    @Test func `a sleep that is due ends among long ones, which end when they are cancelled`() async {
        let ended = ConditionLock(0)
        let long = (0..<200).map { _ in
            Tasks.start {
                await Tasks.sleep(for: Self.day)
                // Now the task is cancelled before it sleeps.
                await Tasks.sleep(for: Self.day)
                ended.withLock { $0 += 1 }
            }
        }
        await Tasks.start { await Tasks.sleep(for: .zero) }.value
        #expect(ended.withLock { $0 } == 0)
        for task in long { task.cancel() }
        for task in long { await task.value }
        #expect(ended.withLock { $0 } == 200)
    }

    @Test func `the thousandth step of a job needs no more stack than the first`() {
        let threads = ThreadPool(count: 1)
        defer { threads.stop() }
        let depths = ConditionLock<[Int]>([])
        threads.runInSteps {
            var local = 0
            let address = withUnsafeMutablePointer(to: &local) { Int(bitPattern: $0) }
            return depths.change { depths in
                depths.append(address)
                return depths.count < 1000
            }
        }
        #expect(depths.wait { $0.count == 1000 ? Set($0).count : nil } == 1)
    }

    @Test func `queues of tasks are served round-robin`() async {
        let threads = ThreadPool(count: 1)
        let (gate, order) = (Latch(), ConditionLock<[String]>([]))
        threads.run { gate.wait() }
        let (busy, other) = (
            TaskQueue(threads: threads, maxThreads: 1), TaskQueue(threads: threads, maxThreads: 1)
        )
        var tasks = (0..<100).map { _ in Tasks.start(in: busy) { order.withLock { $0.append("busy") } } }
        tasks.append(Tasks.start(in: other) { order.withLock { $0.append("other") } })
        gate.open()
        for task in tasks { await task.value }
        threads.stop()
        let first = order.withLock { Array($0.prefix(2)) }
        #expect(first.contains("other"))
    }
}

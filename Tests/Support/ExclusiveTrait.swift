import AMSystem
package import Testing

/// Runs each test alone in the process, which `.serialized` does only within one suite.
///
/// A test needs it if it waits for a socket, a thread or a program, or reads the state of the process. Beside
/// other tests it would miss its deadlines, or block the few threads that all tasks share.
package struct ExclusiveTrait: SuiteTrait, TestTrait, TestScoping {
    /// Tests without this trait take no lock. They only compute, so they have ended once the process is idle.
    private static let otherTests = Task { try await ProcessActivity.waitUntilIdle() }
    private static let lock = AsyncLock()

    package var isRecursive: Bool { true }

    package func scopeProvider(for test: Test, testCase: Test.Case?) -> Self? { test.isSuite ? nil : self }

    /// Is called for the whole test, which is outside its time limit, and then for each of its cases.
    package func provideScope(
        for test: Test, testCase: Test.Case?, performing body: @Sendable () async throws -> Void
    ) async throws {
        guard testCase == nil else { return try await Watchdog.watch(test, body) }
        // The programs do this in `main`, which a server inside the test process does not run.
        DescriptorLimit.raise()
        try await Self.otherTests.value
        try await Self.lock.withLock {
            try await ParallelizationTrait.serialized.provideScope(for: test, testCase: nil, performing: body)
        }
    }
}

extension Trait where Self == ExclusiveTrait {
    package static var exclusive: Self { Self() }
}

/// A lock whose waiters are suspended instead of blocking a thread.
private actor AsyncLock {
    private var isLocked = false
    private var waiters: [CheckedContinuation<Void, Never>] = []

    func withLock(_ body: @Sendable () async throws -> Void) async rethrows {
        if isLocked { await withCheckedContinuation { waiters.append($0) } }
        isLocked = true
        defer { if waiters.isEmpty { isLocked = false } else { waiters.removeFirst().resume() } }
        try await body()
    }
}

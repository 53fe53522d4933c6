import Glibc

/// A closure that waits for a thread or runs on one.
final class ThreadWork: @unchecked Sendable {
    // Safe: the initializer takes ownership of the closure, and only the thread that runs it accesses `body`.
    private var body: (() -> Void)?
    private let thread = ConditionLock<pthread_t?>(nil)
    let name: String
    let isBrief: Bool
    /// Opens when the closure has returned and is released.
    let ended = Latch()

    /// - Parameter name: A name, or the `#fileID` of the file to name it after.
    init(name: String, isBrief: Bool, _ body: sending @escaping () -> Void) {
        let file = name.utf8.split(separator: UInt8(ascii: "/")).last.map(Array.init) ?? []
        // Linux limits a thread name to 15 bytes.
        self.name = String(decoding: file.prefix { !".+".utf8.contains($0) }.prefix(15), as: UTF8.self)
        self.isBrief = isBrief
        self.body = body
    }

    var isOnThisThread: Bool { thread.withLock { $0 == pthread_self() } }

    /// Runs the closure on a new thread.
    /// - Returns: 0 on success, or the error number from `pthread_create`.
    func start() -> Int32 {
        let retained = Unmanaged.passRetained(self)
        var thread = pthread_t()
        let code = pthread_create(
            &thread, nil,
            { pointer in
                if let pointer { Unmanaged<ThreadWork>.fromOpaque(pointer).takeRetainedValue().run() }
                return nil
            }, retained.toOpaque())
        if code == 0 { pthread_detach(thread) } else { retained.release() }
        return code
    }

    /// Runs the closure on the calling thread.
    func run() {
        Self.nameThisThread(name)
        thread.withLock { $0 = pthread_self() }
        body.take()?()
        thread.withLock { $0 = nil }
        ended.open()
    }

    static func nameThisThread(_ name: String) { _ = setName?(pthread_self(), name) }

    /// A GNU extension, which Swift's Glibc does not declare.
    private static let setName = unsafeBitCast(
        dlsym(nil, "pthread_setname_np"),
        to: (@Sendable @convention(c) (pthread_t, UnsafePointer<CChar>) -> Int32)?.self)
}

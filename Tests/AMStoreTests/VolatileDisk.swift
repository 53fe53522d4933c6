import AMCore
import AMSystem
import CSQLite
import Glibc

@testable import AMStore

/// Knows what a directory would hold after a loss of power, and lets one call fail. The real files are the
/// system's cache. As on Linux, a failed synchronization drops the writes that it covered: they can still be
/// read, but never reach the disk.
final class VolatileDisk: Sendable {
    /// The files after a power loss, and the last change that had been acknowledged before it.
    struct Image: Sendable {
        var files: [String: [UInt8]]
        var confirmed: Int
    }

    private enum Edit {
        case write([UInt8], at: Int)
        case truncate(Int)

        func apply(to bytes: inout [UInt8]) {
            switch self {
            case .write(let new, let offset):
                bytes += Self.zeros(offset + new.count - bytes.count)
                bytes.replaceSubrange(offset..<offset + new.count, with: new)
            case .truncate(let size):
                bytes = Array(bytes.prefix(size)) + Self.zeros(size - bytes.count)
            }
        }

        /// `repeatElement` would take most of a test's time in a debug build.
        private static func zeros(_ count: Int) -> [UInt8] {
            Array(unsafeUninitializedCapacity: max(0, count)) { buffer, filled in
                filled = max(0, count)
                if let start = buffer.baseAddress { memset(start, 0, filled) }
            }
        }
    }

    /// A change of names: each gets the number of a file, or none.
    private typealias Naming = [(name: String, file: Int?)]

    private struct State {
        var files: [(durable: [UInt8], waiting: [Edit])] = []
        var names: [String: Int] = [:]
        var durableNames: [String: Int] = [:]
        var waitingNames: [Naming] = []
        var random: SeededRandom
        /// The number of calls that succeed before one fails. Negative after that failure, and nil if none fails.
        var callsLeft: Int?
        var failedCall: String?
        var confirmed = 0
        var images: [Image] = []

        mutating func change(_ naming: Naming) {
            for (name, file) in naming { names[name] = file }
            waitingNames.append(naming)
        }

        mutating func file(_ name: String) -> Int {
            if let file = names[name] { return file }
            files.append(([], []))
            change([(name, files.count - 1)])
            return files.count - 1
        }

        /// Counts a call. Power is lost before the one that fails, and now and then after it.
        mutating func fails(_ call: String) -> Bool {
            guard let left = callsLeft else {
                if call != "write" { takeImages() }
                return false
            }
            callsLeft = left - 1
            if left == 0 { failedCall = call }
            if left == 0 || (left < 0 && random.next() % 150 == 0) { takeImages() }
            return left == 0
        }

        /// Any subset of the waiting changes of names may reach the disk. Takes an image for each result. Of
        /// those that differ only in unfinished files, which no startup reads, it takes a random one.
        mutating func takeImages() {
            func finished(_ names: [String: Int]) -> [String: Int] {
                names.filter { !$0.key.contains(".part") }
            }
            var results = [durableNames]
            for naming in waitingNames {
                for var names in results {
                    for (name, file) in naming { names[name] = file }
                    let wanted = finished(names)
                    if let index = results.firstIndex(where: { finished($0) == wanted }) {
                        if random.next() % 2 == 0 { results[index] = names }
                    } else {
                        results.append(names)
                    }
                }
            }
            for names in results { takeImage(of: names) }
        }

        /// Half of the images have no write that was not synchronized, the others any part of them.
        private mutating func takeImage(of names: [String: Int]) {
            let keepsSome = random.next() % 2 == 0
            var image = Image(files: [:], confirmed: confirmed)
            for (name, file) in names.sorted(by: { $0.key < $1.key }) {
                var bytes = files[file].durable
                for edit in files[file].waiting where keepsSome && random.next() % 2 == 0 {
                    edit.apply(to: &bytes)
                }
                image.files[name] = bytes
            }
            images.append(image)
        }
    }

    private let state: ConditionLock<State>

    init(failingCall: Int, seed: UInt64) {
        state = ConditionLock(State(random: SeededRandom(seed: seed), callsLeft: failingCall))
    }

    /// A disk on which no call fails, and on which power is lost before each call other than a write.
    /// - Parameter files: What the directory holds at first. All of it is durable.
    init(files: [String: [UInt8]]) {
        var first = State(random: SeededRandom(seed: 1), callsLeft: nil)
        for (name, bytes) in files.sorted(by: { $0.key < $1.key }) {
            first.names[name] = first.files.count
            first.files.append((bytes, []))
        }
        first.durableNames = first.names
        state = ConditionLock(first)
    }

    /// The kind of the call that failed, or nil if there were fewer calls.
    var failedCall: String? { state.withLock { $0.failedCall } }
    var images: [Image] { state.withLock { $0.images } }

    func recordConfirmed(_ number: Int) { state.withLock { $0.confirmed = number } }
    func takeImages() { state.withLock { $0.takeImages() } }

    private static func name(_ path: String) -> String { String(path.split(separator: "/").last ?? "") }

    /// Follows a call of SQLite.
    func take(_ call: FaultLayer.Call, _ path: String) -> Int32? {
        let name = Self.name(path)
        return state.withLock { state -> Int32? in
            switch call {
            case .read, .lock, .map: break
            case .open: _ = state.file(name)
            case .write(let bytes, let offset):
                if state.fails("write") {
                    return state.random.next() % 2 == 0 ? SQLITE_FULL : SQLITE_IOERR | 3 << 8
                }
                let file = state.file(name)
                state.files[file].waiting.append(.write(bytes, at: offset))
            case .truncate(let size):
                if state.fails("truncate") { return SQLITE_IOERR | 6 << 8 }
                let file = state.file(name)
                state.files[file].waiting.append(.truncate(size))
            case .synchronize:
                let fails = state.fails("sync")
                let file = state.file(name)
                let edits = exchange(&state.files[file].waiting, with: [])
                if fails { return SQLITE_IOERR | 4 << 8 }
                for edit in edits { edit.apply(to: &state.files[file].durable) }
                return SQLITE_OK
            case .delete:
                if state.fails("remove") { return SQLITE_IOERR | 10 << 8 }
                state.change([(name, nil)])
            }
            return nil
        }
    }

    /// The journal's own calls.
    var calls: SystemCalls {
        var calls = SystemCalls()
        calls.rename = { [state] old, new in
            state.withLock { state in
                if state.fails("rename") { return EIO }
                state.change([(Self.name(new), state.names[Self.name(old)]), (Self.name(old), nil)])
                return SystemCalls().rename(old, new)
            }
        }
        calls.remove = { [state] path in
            state.withLock { state in
                if state.fails("remove") { return EIO }
                state.change([(Self.name(path), nil)])
                return SystemCalls().remove(path)
            }
        }
        calls.synchronize = { [state] descriptor in
            var status = stat()
            let isDirectory = fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
            return state.withLock { state in
                if state.fails(isDirectory ? "sync of the folder" : "sync") { return EIO }
                if isDirectory { (state.durableNames, state.waitingNames) = (state.names, []) }
                return 0
            }
        }
        return calls
    }
}

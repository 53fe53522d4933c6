import AMSystem
import AMText
import CSQLite
import Glibc
import Synchronization

@testable import AMStore

/// A disk that fails on demand: a file layer (VFS) of SQLite that wraps the default one and has its own name.
final class FaultLayer: Sendable {
    /// What SQLite asks of a file.
    enum Call {
        case open
        case read
        case write([UInt8], at: Int)
        case truncate(Int)
        case synchronize
        case delete
        case lock
        case map
    }

    /// Intercepts each call with the path of its file. Returns the result, or nil to carry the call out. An
    /// interceptor that fails a read or an open sets `errno`, as the system would.
    typealias Interceptor = @Sendable (Call, _ path: String) -> Int32?

    /// The settings of the layer, used by its C functions.
    final class Control: Sendable {
        /// The number of writes and fsyncs that still succeed. If it is negative, all succeed.
        let budget = Atomic<Int>(-1)
        /// The result of the others.
        let code = Atomic<Int32>(SQLITE_IOERR | 3 << 8)

        /// Blocks threads that open a database while it is shut.
        struct OpeningBlock: Sendable {
            var isBlocked = false
            /// The number of blocked threads.
            var waiting = 0
        }
        let openings = ConditionLock(OpeningBlock())

        /// Called with the path of a database before it is opened, and again when it is open.
        typealias Watch = @Sendable (_ path: String, _ isOpen: Bool) -> Void
        let watch = ConditionLock<Watch?>(nil)

        /// A lock that held the function itself would wrap it in one more call at each access.
        struct Interception: Sendable { var function: Interceptor? }
        let interceptor = ConditionLock(Interception())

        /// Waits while opening is blocked.
        func enter() {
            openings.change { $0.waiting += 1 }
            _ = openings.wait { $0.isBlocked ? nil : true }
            openings.change { $0.waiting -= 1 }
        }

        /// The error to return instead of writing, or nil to write.
        func fault() -> Int32? {
            let left = budget.load(ordering: .relaxed)
            if left < 0 { return nil }
            if left == 0 { return code.load(ordering: .relaxed) }
            budget.store(left - 1, ordering: .relaxed)
            return nil
        }
    }

    let name: String
    let control = Control()
    /// The offset of the wrapped file in SQLite's file object.
    private static let offset = 32
    /// The offset of the error number of the last read that was made to fail.
    private static let errorOffset = 24

    init(_ name: String) {
        self.name = name
        guard let usual = sqlite3_vfs_find(nil) else { return }
        // SQLite uses the layer until the process exits, so it is never freed.
        let layer = UnsafeMutablePointer<sqlite3_vfs>.allocate(capacity: 1)
        layer.initialize(to: usual.pointee)
        layer.pointee.szOsFile += Int32(Self.offset)
        layer.pointee.pNext = nil
        let text = UnsafeMutablePointer<CChar>.allocate(capacity: name.utf8.count + 1)
        for (index, character) in name.utf8CString.enumerated() { text[index] = character }
        layer.pointee.zName = UnsafePointer(text)
        layer.pointee.pAppData = Unmanaged.passRetained(control).toOpaque()
        layer.pointee.xOpen = { layer, path, file, flags, out in
            guard let layer, let file, let usual = sqlite3_vfs_find(nil) else { return SQLITE_MISUSE }
            let raw = UnsafeMutableRawPointer(file)
            let inner = FaultLayer.inner(file)
            var control: Control?
            if flags & SQLITE_OPEN_MAIN_DB != 0, let context = layer.pointee.pAppData {
                control = Unmanaged<Control>.fromOpaque(context).takeUnretainedValue()
            }
            let watch = control?.watch.withLock { $0 }
            let name = path.map { String(cString: $0) } ?? ""
            control?.enter()
            watch?(name, false)
            raw.storeBytes(of: layer.pointee.pAppData, toByteOffset: 8, as: UnsafeMutableRawPointer?.self)
            raw.storeBytes(of: path, toByteOffset: 16, as: UnsafePointer<CChar>?.self)
            raw.storeBytes(of: 0, toByteOffset: FaultLayer.errorOffset, as: Int32.self)
            if let result = FaultLayer.intercept(.open, file) {
                file.pointee.pMethods = nil
                return result
            }
            let code = usual.pointee.xOpen(usual, path, inner, flags, out)
            watch?(name, true)
            file.pointee.pMethods = inner?.pointee.pMethods == nil ? nil : FaultLayer.methods()
            return code
        }
        layer.pointee.xDelete = { layer, path, synchronizes in
            guard let context = layer?.pointee.pAppData, let path, let usual = sqlite3_vfs_find(nil) else {
                return SQLITE_MISUSE
            }
            let control = Unmanaged<Control>.fromOpaque(context).takeUnretainedValue()
            let interceptor = control.interceptor.withLock { $0 }.function
            return interceptor?(.delete, String(cString: path))
                ?? usual.pointee.xDelete(usual, path, synchronizes)
        }
        sqlite3_vfs_register(layer, 0)
    }

    /// Options of a journal that uses the layer.
    var options: JournalOptions {
        var options = JournalOptions()
        options.fileLayer = name
        return options
    }

    func intercept(_ interceptor: Interceptor?) { control.interceptor.withLock { $0.function = interceptor } }

    /// Lets `count` more writes and synchronizations succeed, and then none.
    func failWrites(after count: Int, with code: Int32 = SQLITE_IOERR | 3 << 8) {
        control.code.store(code, ordering: .relaxed)
        control.budget.store(count, ordering: .relaxed)
    }

    /// Lets all writes succeed again.
    func allowWrites() { control.budget.store(-1, ordering: .relaxed) }

    /// Blocks or unblocks threads that open a database.
    func setOpeningsBlocked(_ isBlocked: Bool) { control.openings.change { $0.isBlocked = isBlocked } }

    /// Waits until a thread is blocked while it opens a database.
    /// - Returns: False if none was within half a minute.
    func waitForOpening() -> Bool {
        control.openings.wait(until: SystemClock.steady() + .seconds(30)) { $0.waiting > 0 ? true : nil }
            ?? false
    }

    private static func inner(_ file: UnsafeMutablePointer<sqlite3_file>?) -> UnsafeMutablePointer<
        sqlite3_file
    >? {
        guard let file else { return nil }
        return (UnsafeMutableRawPointer(file) + offset).assumingMemoryBound(to: sqlite3_file.self)
    }

    private static func control(of file: UnsafeMutablePointer<sqlite3_file>?) -> Control? {
        guard let file,
            let context = UnsafeMutableRawPointer(file).load(
                fromByteOffset: 8, as: UnsafeMutableRawPointer?.self)
        else { return nil }
        return Unmanaged<Control>.fromOpaque(context).takeUnretainedValue()
    }

    private static func fault(_ file: UnsafeMutablePointer<sqlite3_file>?) -> Int32? {
        control(of: file)?.fault()
    }

    private static func intercept(
        _ call: @autoclosure () -> Call, _ file: UnsafeMutablePointer<sqlite3_file>?
    ) -> Int32? {
        guard let file, let interceptor = control(of: file)?.interceptor.withLock({ $0 }).function,
            let path = UnsafeMutableRawPointer(file).load(fromByteOffset: 16, as: UnsafePointer<CChar>?.self)
        else { return nil }
        return interceptor(call(), String(cString: path))
    }

    private static func methods() -> UnsafePointer<sqlite3_io_methods> {
        let methods = UnsafeMutablePointer<sqlite3_io_methods>.allocate(capacity: 1)
        var all = sqlite3_io_methods()
        all.iVersion = 2
        all.xClose = { file in
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xClose(inner) ?? SQLITE_OK
        }
        all.xRead = { file, bytes, count, at in
            if let result = FaultLayer.intercept(.read, file) {
                UnsafeMutableRawPointer(file)?.storeBytes(
                    of: errno, toByteOffset: FaultLayer.errorOffset, as: Int32.self)
                return result
            }
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xRead(inner, bytes, count, at) ?? SQLITE_MISUSE
        }
        all.xWrite = { file, bytes, count, at in
            let written = UnsafeRawBufferPointer(start: bytes, count: Int(count))
            if let result = FaultLayer.intercept(.write(Array(written), at: Int(at)), file) { return result }
            if let fault = FaultLayer.fault(file) { return fault }
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xWrite(inner, bytes, count, at) ?? SQLITE_MISUSE
        }
        all.xTruncate = { file, size in
            if let result = FaultLayer.intercept(.truncate(Int(size)), file) { return result }
            if let fault = FaultLayer.fault(file) { return fault }
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xTruncate(inner, size) ?? SQLITE_MISUSE
        }
        all.xSync = { file, flags in
            if let result = FaultLayer.intercept(.synchronize, file) { return result }
            if let fault = FaultLayer.fault(file) {
                return fault & 0xFF == SQLITE_IOERR ? SQLITE_IOERR | 4 << 8 : fault
            }
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xSync(inner, flags) ?? SQLITE_MISUSE
        }
        all.xFileSize = { file, size in
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xFileSize(inner, size) ?? SQLITE_MISUSE
        }
        addLocks(&all)
        methods.initialize(to: all)
        return UnsafePointer(methods)
    }

    private static func addLocks(_ all: inout sqlite3_io_methods) {
        all.xLock = { file, level in
            if let result = FaultLayer.intercept(.lock, file) { return result }
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xLock(inner, level) ?? SQLITE_MISUSE
        }
        all.xUnlock = { file, level in
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xUnlock(inner, level) ?? SQLITE_MISUSE
        }
        all.xCheckReservedLock = { file, out in
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xCheckReservedLock(inner, out) ?? SQLITE_MISUSE
        }
        all.xFileControl = { file, code, argument in
            let error = UnsafeRawPointer(file)?.load(fromByteOffset: FaultLayer.errorOffset, as: Int32.self)
            if code == SQLITE_FCNTL_LAST_ERRNO, let error, error != 0 {
                argument?.storeBytes(of: error, as: Int32.self)
                return SQLITE_OK
            }
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xFileControl(inner, code, argument) ?? SQLITE_MISUSE
        }
        all.xSectorSize = { file in
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xSectorSize(inner) ?? 4096
        }
        all.xDeviceCharacteristics = { file in
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xDeviceCharacteristics(inner) ?? 0
        }
        all.xShmMap = { file, page, size, extends, out in
            if let result = FaultLayer.intercept(.map, file) { return result }
            // The first pages of the shared memory are created on disk, too.
            if extends != 0, page == 0, let fault = FaultLayer.fault(file) { return fault }
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xShmMap(inner, page, size, extends, out) ?? SQLITE_MISUSE
        }
        all.xShmLock = { file, offset, count, flags in
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xShmLock(inner, offset, count, flags) ?? SQLITE_MISUSE
        }
        all.xShmBarrier = { file in
            let inner = FaultLayer.inner(file)
            inner?.pointee.pMethods?.pointee.xShmBarrier(inner)
        }
        all.xShmUnmap = { file, deletes in
            let inner = FaultLayer.inner(file)
            return inner?.pointee.pMethods?.pointee.xShmUnmap(inner, deletes) ?? SQLITE_MISUSE
        }
    }
}

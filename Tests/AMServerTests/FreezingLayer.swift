import AMSystem
import CSQLite
import Glibc

/// A volume that can be frozen: a file layer (VFS) of SQLite whose writes then wait without an error.
enum FreezingLayer {
    private static let isFrozen = ConditionLock(false)
    /// The usual function, which is the same for all files.
    private typealias Write =
        @convention(c) (
            UnsafeMutablePointer<sqlite3_file>?, UnsafeRawPointer?, Int32, sqlite3_int64
        ) -> Int32
    private struct Usual: Sendable { var write: Write? }
    private static let usual = ConditionLock(Usual())

    static func freeze() { isFrozen.change { $0 = true } }
    static func thaw() { isFrozen.change { $0 = false } }
    /// For calls beside SQLite's.
    static func waitForThaw() { isFrozen.wait { $0 ? nil : () } }

    static let name: String = {
        guard let usual = sqlite3_vfs_find(nil) else { return "" }
        // SQLite uses the layer and its methods until the process exits, so they are never freed.
        let layer = UnsafeMutablePointer<sqlite3_vfs>.allocate(capacity: 1)
        layer.initialize(to: usual.pointee)
        layer.pointee.zName = UnsafePointer(strdup("freezing"))
        layer.pointee.xOpen = { _, path, file, flags, out in
            guard let usual = sqlite3_vfs_find(nil) else { return SQLITE_MISUSE }
            let code = usual.pointee.xOpen(usual, path, file, flags, out)
            guard let known = file?.pointee.pMethods?.pointee else { return code }
            FreezingLayer.usual.withLock { $0.write = known.xWrite }
            let methods = UnsafeMutablePointer<sqlite3_io_methods>.allocate(capacity: 1)
            methods.initialize(to: known)
            methods.pointee.xWrite = { file, bytes, count, at in
                FreezingLayer.waitForThaw()
                return FreezingLayer.usual.withLock { $0 }.write?(file, bytes, count, at) ?? SQLITE_MISUSE
            }
            file?.pointee.pMethods = UnsafePointer(methods)
            return code
        }
        sqlite3_vfs_register(layer, 0)
        return "freezing"
    }()
}

import AMCore
import Glibc

/// A placeholder file that reserves disk space. When the journal has filled the volume, a smaller journal is
/// written into this space, so that the old one does not have to be deleted first.
struct Reserve {
    static let name = "amserver.reserve"

    let directory: StorageDirectory
    private var path: String { directory.path + "/" + Self.name }

    /// In bytes.
    var size: Int { directory.size(of: Self.name) ?? 0 }

    /// Grows or shrinks the reserve, as far as space allows. Errors are ignored, because commits report a
    /// failing volume.
    func resize(to bytes: Int) {
        guard bytes > 0 else { return directory.remove([Self.name]) }
        let file = directory.calls.createScratchFile(path)
        guard file >= 0 else { return }
        defer { close(file) }
        var held = size
        if held > bytes { _ = ftruncate(file, bytes) }
        var step = bytes - held
        while held < bytes, step >= 4096 {
            step = min(step, bytes - held)
            if posix_fallocate(file, held, step) == 0 { held += step } else { step /= 2 }
        }
    }

    /// Measures the available space by writing and fsyncing up to `bytes` bytes. The free space that a volume
    /// reports ignores quotas and the pool behind a thin-provisioned volume.
    /// - Returns: The number of bytes written.
    func fill(upTo bytes: Int) throws(JournalFailure) -> Int {
        let file = directory.calls.createScratchFile(path)
        guard file >= 0 else {
            let code = errno
            throw JournalFailure(call: "open \(path)", code)
        }
        defer { close(file) }
        let piece = [UInt8](repeating: 0, count: 256 << 10)
        var written = 0
        while written < bytes {
            let count = write(file, piece, min(piece.count, bytes - written))
            let code = count == 0 ? ENOSPC : errno
            if count > 0 {
                written += count
            } else if code == ENOSPC || code == EDQUOT {
                break
            } else if code != EINTR {
                throw JournalFailure(call: "write \(path)", code)
            }
        }
        let code = directory.calls.synchronize(file)
        guard code == 0 else { throw JournalFailure(call: "sync \(path)", code) }
        return written
    }
}

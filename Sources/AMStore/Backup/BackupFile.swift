import AMSystem
import Glibc

/// An open file that a backup reads or writes.
final class BackupFile {
    /// In bytes.
    private static let pieceSize = 1 << 20

    let path: String
    /// The `stat` from when the file was opened.
    let status: stat
    private let descriptor: CInt

    private init(_ descriptor: CInt, _ path: String) throws(FileFailure) {
        var status = stat()
        guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
            close(descriptor)
            throw FileFailure("\(path) is not a regular file")
        }
        (self.descriptor, self.path, self.status) = (descriptor, path, status)
    }

    deinit { close(descriptor) }

    /// Returns nil if there is no such file.
    static func existing(_ path: String) throws(FileFailure) -> BackupFile? {
        let descriptor = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
        if descriptor >= 0 { return try BackupFile(descriptor, path) }
        guard errno == ENOENT else { throw FileFailure("open", path) }
        return nil
    }

    /// An empty file that only this user can read.
    static func new(_ path: String) throws(FileFailure) -> BackupFile {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw FileFailure("open", path) }
        return try BackupFile(descriptor, path)
    }

    var size: Int { Int(status.st_size) }

    /// Reads `count` bytes, or fewer at the end of the file.
    func read(_ count: Int, at offset: Int) throws(FileFailure) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        var filled = 0
        while filled < count {
            let got = bytes[filled...].withUnsafeMutableBytes {
                pread(descriptor, $0.baseAddress, $0.count, offset + filled)
            }
            if got == 0 { break }
            guard got > 0 || errno == EINTR else { throw FileFailure("read", path) }
            filled += max(0, got)
        }
        bytes.removeLast(count - filled)
        return bytes
    }

    /// Passes the file to `take` in chunks, up to its size when it was opened, until `take` returns false.
    /// - Returns: The number of bytes that `take` accepted.
    @discardableResult
    func readPieces(_ take: ([UInt8]) throws(FileFailure) -> Bool) throws(FileFailure) -> Int {
        var offset = 0
        while offset < size {
            let piece = try read(min(Self.pieceSize, size - offset), at: offset)
            guard !piece.isEmpty, try take(piece) else { break }
            offset += piece.count
        }
        return offset
    }

    func append(_ bytes: [UInt8]) throws(FileFailure) {
        guard Descriptor.write(bytes, on: descriptor) else { throw FileFailure("write", path) }
    }

    func synchronize() throws(FileFailure) { try FileCalls.synchronize(descriptor, named: path) }
}

import Glibc

/// A socket that was opened for libcurl, and may have been closed since.
///
/// libcurl 7.88 closes a socket that has not connected without calling the close callback. Any thread may
/// then get the same descriptor for another connection, so only the inode identifies the socket.
struct OpenedSocket {
    let fd: Int32
    private let inode: ino_t?

    init(_ fd: Int32) {
        self.fd = fd
        inode = Self.inode(ofSocket: fd)
    }

    /// Whether `fd` still refers to this socket. Costs a system call.
    var isOpen: Bool { Self.inode(ofSocket: fd) == inode }

    private static func inode(ofSocket fd: Int32) -> ino_t? {
        var status: stat = stat()
        return fstat(fd, &status) == 0 && status.st_mode & S_IFMT == S_IFSOCK ? status.st_ino : nil
    }
}

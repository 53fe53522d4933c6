import Glibc

/// Standard input, output and error, descriptors 0 to 2.
package enum StandardStreams {
    /// Opens /dev/null for each stream that the process was started without. Otherwise the next file that is
    /// opened gets its number, and messages are written into that file. Call this before any file is opened.
    package static func open() {
        for descriptor: Int32 in 0...2 where fcntl(descriptor, F_GETFD) < 0 && errno == EBADF {
            // `open` takes the lowest free number, which is this one. Without /dev/null nothing can be done.
            _ = Glibc.open("/dev/null", O_RDWR)
        }
    }
}

import AMCore
import AMSystem
import Glibc

/// What an operator can do about an error of the storage directory.
enum Remedy {
    /// The remedy for an error number, or nil if none is known.
    static func text(for code: CInt) -> String? {
        switch code {
        case ENOSPC, EDQUOT: "the volume is full: free space on it or enlarge it"
        case EROFS:
            "the volume is read-only: mount it for writing, and look for disk errors in the kernel's log"
        case EACCES, EPERM:
            "user \(geteuid()) may not write there: give it the folder and its files; in Kubernetes, "
                + "a volume that root owns needs securityContext.fsGroup"
        case EIO: "the disk fails: look at the kernel's log, and at the free space behind a thin volume"
        case ESTALE, ETIMEDOUT, ENOTCONN, EHOSTDOWN:
            "the volume has lost its server: check the network, or mount it again"
        case EMFILE, ENFILE: "raise the limit of open files"
        case EFBIG: "raise the limit of a file's size"
        case EWOULDBLOCK: "another program holds the journal locked: stop it"
        default: nil
        }
    }
}

extension JournalFailure {
    /// A failure with the remedy for its cause, an error number.
    init(_ text: String, cause: CInt) {
        self.init(text: Remedy.text(for: cause).map { "\(text); \($0)" } ?? text)
    }

    /// The failure of a system call, such as `open PATH`.
    init(call: String, _ code: CInt) { self.init("\(call): \(SystemError.text(code))", cause: code) }
}

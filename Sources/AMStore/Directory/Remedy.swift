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
            "user \(geteuid()) has no write permission: make it the owner of the directory and its files; "
                + "in Kubernetes, a volume that root owns needs securityContext.fsGroup"
        case EIO:
            "the disk is failing: check the kernel's log, "
                + "and the pool's free space if the volume is thin-provisioned"
        case ESTALE, ETIMEDOUT, ENOTCONN, EHOSTDOWN:
            "the volume's file server is unreachable: check the network, or mount it again"
        case EMFILE, ENFILE: "raise the limit of open files"
        case EFBIG: "raise the file size limit"
        case EWOULDBLOCK: "another program has locked the journal: stop it"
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

import AMConfig
import Glibc

extension ConfigAdditions {
    /// No additions yet, and the environment variables of this process.
    static let ofProcess = ConfigAdditions { name in getenv(name).map { String(cString: $0) } }
}

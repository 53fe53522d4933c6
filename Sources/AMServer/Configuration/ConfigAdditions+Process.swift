import AMConfig
import Glibc

extension ConfigAdditions {
    /// The initial value, before flags are applied. It looks up variables in this process's environment.
    static let ofProcess = ConfigAdditions { name in getenv(name).map { String(cString: $0) } }
}

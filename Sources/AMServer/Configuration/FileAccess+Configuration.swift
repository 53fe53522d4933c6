import AMConfig
import AMSystem
import AMText

extension FileAccess {
    /// Reads the real file system. Files are limited to the maximum size of a configuration.
    static let system = FileAccess.system(limit: ConfigLimits.documentBytes)
}

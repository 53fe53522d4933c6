package import AMText

extension FileAccess {
    /// The bytes of a file that the configuration names.
    /// - Throws: The message of the I/O error.
    package func bytes(of path: String) throws(ConfigError) -> [UInt8] {
        do throws(Failure) {
            return try read(path)
        } catch {
            throw ConfigError(error.text)
        }
    }
}

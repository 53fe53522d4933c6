import AMCore
import AMSystem
import AMText

/// The file `amserver.installation`. It lets peers recognize a node as part of their deployment even if it
/// restarts with another configuration.
///
/// It holds the ID of the installation as a decimal number, and a line feed.
package struct InstallationFile: Sendable {
    package static let name = "amserver.installation"

    private let directory: String

    package init(directory: String) { self.directory = directory }

    /// Returns nil if there is no such file.
    package func read() throws(FileFailure) -> UInt64? {
        guard StorageDirectory(directory).has(Self.name) else { return nil }
        let bytes: [UInt8]
        do { bytes = try FileAccess.system(limit: 32).read(directory + "/" + Self.name) } catch {
            throw FileFailure(error.text)
        }
        guard bytes.last == 0x0A, let id = UInt64(String(decoding: bytes.dropLast(), as: UTF8.self)), id > 0
        else { throw FileFailure("it does not hold an ID") }
        return id
    }

    package func write(_ id: UInt64) throws(FileFailure) {
        do throws(SnapshotFiles.Failure) {
            _ = try SnapshotFiles(directory: directory).replace(Self.name, with: Array("\(id)\n".utf8))
        } catch {
            throw FileFailure(error.text)
        }
    }
}

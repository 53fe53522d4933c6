package import AMCore
import AMSystem
package import AMText

/// The file `shadow.json` in the storage directory, which holds the result of a shadow's comparison. If it
/// exists at a startup without `--shadow`, the server knows that it was a shadow in its previous run.
package struct ShadowFile: Sendable {
    package static let name = "shadow.json"
    /// The maximum file size in bytes. The largest result fits, even if all its strings are escaped.
    private static let maxFileBytes = 64 << 20

    private let directory: String

    package init(directory: String) { self.directory = directory }

    package var exists: Bool { StorageDirectory(directory).has(Self.name) }

    /// Returns nil if there is no such file.
    /// - Throws: If the file is unreadable or damaged. It is then set aside, if possible.
    package func read(at now: Timestamp) throws(FileFailure) -> ShadowResult? {
        guard exists else { return nil }
        let cause: String
        do {
            let bytes = try FileAccess.system(limit: Self.maxFileBytes).read(directory + "/" + Self.name)
            if let result = ShadowResultCodec.decode(try JSONValue(parsing: bytes)) { return result }
            cause = "not a shadow comparison that this version can read"
        } catch {
            cause = (error as? FileAccess.Failure)?.text ?? "\(error)"
        }
        let aside: String?
        do throws(JournalFailure) {
            aside = try StorageDirectory(directory).setAside(Self.name, at: now)
        } catch {
            throw FileFailure("\(cause); \(error.text)")
        }
        throw FileFailure(cause + (aside.map { "; it is kept as \($0)" } ?? ""))
    }

    /// Replaces the file atomically and durably.
    package func write(_ result: ShadowResult) throws(FileFailure) {
        var files = SnapshotFiles(directory: directory)
        files.calls.create = { SystemCalls.createPrivate($0) }
        do throws(SnapshotFiles.Failure) {
            _ = try files.replace(Self.name, with: ShadowResultCodec.encode(result))
        } catch {
            throw FileFailure(error.text)
        }
    }

    package func remove() throws(FileFailure) {
        do throws(JournalFailure) {
            try StorageDirectory(directory).delete(Self.name)
        } catch {
            throw FileFailure(error.text)
        }
    }
}

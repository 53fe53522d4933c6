import AMText
import Synchronization

/// Reads each file completely or not at all.
final class WholeFiles: Sendable {
    /// A file that was too large stays so, because a second read of a pipe would return only the rest.
    private let rejections: Mutex<[String: FileAccess.Failure]> = Mutex([:])

    /// - Parameters:
    ///   - limit: The maximum size, in bytes.
    ///   - source: Reads the file. It may stop once it has more bytes than the limit that it is given.
    func read(
        _ path: String, limit: Int, from source: (Int) throws(FileAccess.Failure) -> [UInt8]
    ) throws(FileAccess.Failure) -> [UInt8] {
        if let rejection = rejections.withLock({ $0[path] }) { throw rejection }
        let bytes: [UInt8] = try source(limit)
        if bytes.count <= limit { return bytes }
        let rejection = FileAccess.Failure(tooLarge: path, limit: limit)
        rejections.withLock { $0[path] = rejection }
        throw rejection
    }
}

extension FileAccess.Failure {
    private static let tooLargeMarker: String = ": file too large: the limit is "

    fileprivate init(tooLarge path: String, limit: Int) {
        self.init("read \(path)\(Self.tooLargeMarker)\(CountTable.grouped(limit)) bytes")
    }

    /// Whether `WholeFiles` has rejected the file.
    var isTooLarge: Bool { text.contains(Self.tooLargeMarker) }
}

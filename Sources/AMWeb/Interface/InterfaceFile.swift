internal import AMBytes
internal import AMCore
internal import CWebUI

/// A file of the web interface as it is sent.
struct InterfaceFile: Sendable {
    let mediaType: String
    let bytes: [UInt8]
    /// The gzipped bytes, or nil if the file is compressed for each request.
    private(set) var compressed: [UInt8]?
    private(set) var digest = ContentDigest()

    init(mediaType: String, bytes: [UInt8]) {
        (self.mediaType, self.bytes) = (mediaType, bytes)
        bytes.withUnsafeBytes { digest.add(bytes: $0) }
    }

    /// The file with this path below `Sources/CWebUI/ui`, or nil if there is none.
    init?(embedded path: String) {
        guard let file = am_webui_find(path, path.utf8.count)?.pointee else { return nil }
        self.init(
            mediaType: String(cString: file.media_type),
            bytes: Array(UnsafeRawBufferPointer(start: file.bytes, count: file.count)))
    }

    /// A text file that stays in memory, and is therefore compressed only once.
    init(_ kind: String, lines: [Substring]) {
        self.init(mediaType: "text/\(kind); charset=utf-8", bytes: Array(lines.joined(separator: "\n").utf8))
        compressed = Gzip.compressWell(bytes)
    }

    /// The lines of an embedded file.
    static func lines(of path: String) -> [Substring] {
        guard let file = InterfaceFile(embedded: path) else {
            preconditionFailure("the web interface refers to \(path), which is not embedded")
        }
        return String(decoding: file.bytes, as: UTF8.self).utf8
            .split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map(Substring.init)
    }
}

import Glibc

/// Reads small files, also in /proc.
enum TextFile {
    /// Returns the contents of a file, or an empty string if it cannot be read.
    static func read(_ path: String) -> String {
        guard let file = fopen(path, "r") else { return "" }
        defer { fclose(file) }
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 16_384)
        while true {
            let count = fread(&buffer, 1, buffer.count, file)
            guard count > 0 else { break }
            bytes += buffer[..<count]
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Returns the number after a name at the start of a line, as in /proc, or 0 if there is none.
    static func number(of name: String, in text: String) -> Int {
        ("\n" + text).withCString { start in
            strstr(start, "\n" + name).map { strtol($0 + 1 + name.utf8.count, nil, 10) } ?? 0
        }
    }
}

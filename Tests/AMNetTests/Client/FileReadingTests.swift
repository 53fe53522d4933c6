import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMHTTPClient

/// Secret files are read anew for each notification, and the configuration at each reload.
@Suite(.exclusive) struct FileReadingTests {
    private let directory: TestDirectory = TestDirectory()

    init() {
        TestFile.write("secret", to: directory.path + "/small")
        TestFile.write(
            String(repeating: "x", count: SecretFiles.maxFileBytes + 1), to: directory.path + "/large")
        mkdir(directory.path + "/directory", 0o700)
    }

    private func isOpen(_ path: String) throws -> Bool {
        var file = stat()
        try #require(stat(path, &file) == 0)
        return SystemFile.names(in: "/proc/self/fd").compactMap { Int32($0) }.contains { descriptor in
            var other = stat()
            return fstat(descriptor, &other) == 0 && other.st_dev == file.st_dev
                && other.st_ino == file.st_ino
        }
    }

    @Test(arguments: ["small", "large", "directory"])
    func `a file is closed however its read ends`(name: String) throws {
        let path = directory.path + "/" + name
        _ = SecretFiles.readNow(path)
        _ = try? SystemFile.read(path, limit: 100)
        #expect(try !isOpen(path))
    }

    @Test(arguments: [("none", true), ("none/small", true), ("small/small", false), ("directory", false)])
    func `only a file that does not exist is missing`(name: String, isMissing: Bool) {
        let path = directory.path + "/" + name
        let secret = #expect(throws: SecretFiles.Unreadable.self) { try SecretFiles.readNow(path).get() }
        let other = #expect(throws: FileAccess.Failure.self) { try SystemFile.read(path, limit: 100) }
        #expect(secret?.isMissing == isMissing && other?.isMissing == isMissing)
    }
}

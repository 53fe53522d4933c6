package import AMMessages
internal import AMText
import Glibc

/// The files of a set of options as they were read for one request or connection.
package struct FileContents: Equatable {
    private var contents: [String: SecretFiles.Content] = [:]

    package init() {}

    /// Reads files on the calling thread.
    package init(readingNow paths: [String]) {
        for path in paths where !has(path) { add(SecretFiles.readNow(path), of: path) }
    }

    package static func == (left: FileContents, right: FileContents) -> Bool {
        left.contents.count == right.contents.count
            && left.contents.allSatisfy { path, content in
                guard case .success(let bytes) = content, case .success(let others) = right.contents[path]
                else { return content == right.contents[path] }
                return bytes.hasSameBytes(as: others)
            }
    }

    package func has(_ path: String) -> Bool { contents[path] != nil }

    package mutating func add(_ content: SecretFiles.Content, of path: String) { contents[path] = content }

    func bytes(of path: String) throws(SecretFiles.Unreadable) -> [UInt8] {
        guard let content = contents[path] else { preconditionFailure("A file must be read before its use.") }
        return try content.get()
    }

    /// The content as a secret: text without surrounding whitespace.
    func secret(in path: String) throws(SecretFiles.Unreadable) -> String {
        try SecretFileText.secret(in: try bytes(of: path), of: path)
            .mapError { SecretFiles.Unreadable(text: $0.text) }.get()
    }
}

extension [UInt8] {
    /// Compares with `memcmp`. `==` compares byte by byte, which for a CA bundle takes longer than sending
    /// the request.
    func hasSameBytes(as other: [UInt8]) -> Bool { count == other.count && memcmp(self, other, count) == 0 }
}

extension HTTPClientOptions.TLS {
    /// The files that these options name.
    package var paths: [String] {
        [ca, certificate, key].compactMap { pem -> String? in
            guard case .file(let path) = pem else { return nil }
            return path
        }
    }
}

extension HTTPClientOptions {
    /// The files that these options name, without those for fetching a token.
    var paths: [String] {
        var secrets = (headers + proxyConnectHeaders).flatMap(\.values)
        switch authorization {
        case .none, .oauth2: break
        case .basic(let username, let password): secrets += [username] + (password.map { [$0] } ?? [])
        case .credentials(_, let secret): secrets += secret.map { [$0] } ?? []
        }
        var paths = tls.paths
        for case .file(let path) in secrets { paths.append(path) }
        return paths
    }
}

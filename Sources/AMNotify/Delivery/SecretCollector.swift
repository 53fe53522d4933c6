internal import AMBytes
package import AMConfig
internal import AMMessages
internal import AMModel
package import AMText
internal import Synchronization

/// Collects the secrets that one attempt uses, so that none of them reaches the log: a service may repeat
/// what it was sent, and an error may quote it.
final class SecretCollector: Sendable {
    private struct Content: Sendable {
        var texts: [String] = []
        /// Searched for secrets lazily, only when there is a string to redact.
        var requests: [OutgoingRequest] = []
    }

    private let content = Mutex(Content())
    private let known: LazyValue<SecretRedactor>
    private let readFile: @Sendable (String) async -> Result<[UInt8], TextFailure>

    /// - Parameter known: Hides the secrets that are known before the attempt.
    init(_ known: LazyValue<SecretRedactor>, over context: borrowing IntegrationContext) {
        self.known = known
        readFile = context.readFile
    }

    /// Wraps the callbacks of `context` to record secrets as they are read and to redact them in log output.
    func observe(_ context: inout IntegrationContext) {
        context.readFile = { [self, read = context.readFile] path in
            let found = await read(path)
            if case .success(let bytes) = found { note(String(decoding: bytes, as: UTF8.self)) }
            return found
        }
        context.recordSecret = { [self, report = context.recordSecret] text in
            note(text)
            report(text)
        }
        context.log = { [self, log = context.log] line in log(hide(line)) }
        context.reportRejectedRecipient = { [self, report = context.reportRejectedRecipient] in
            report($0, $1, hide($2))
        }
        context.reportTemplateFailure = {
            [self, report = context.reportTemplateFailure] notification, failure in
            var failure = failure
            failure.error = hide(failure.error)
            report(notification, failure)
        }
    }

    private func note(_ text: String) { content.withLock { $0.texts.append(text) } }

    /// Records the secrets in a request and in the files that the HTTP client reads for it.
    /// - Returns: The error if a file read times out, otherwise nil. The client reports other read errors
    ///   itself.
    @inline(never)
    func note(_ request: OutgoingRequest) async -> TextFailure? {
        content.withLock { $0.requests.append(request) }
        for path in request.options.carriedSecrets.files {
            switch await readFile(path) {
            case .success(let bytes): note(String(decoding: bytes, as: UTF8.self))
            case .failure(let failure): if failure.isTimeout { return failure }
            }
        }
        return nil
    }

    /// The secrets in a request.
    private static func secrets(of request: OutgoingRequest) -> [String] {
        var texts = Self.password(of: request.url)
        texts += (try? GoURL(parsing: request.url))?.query.filter { Secret.isName($0.0) }.map(\.1) ?? []
        for header in request.headers.all where Secret.isName(header.name) {
            texts.append(header.value)
            // In a value such as `Bearer TOKEN`, the part after the space is also a secret on its own.
            if let space = header.value.firstIndex(of: " ") {
                texts.append(String(header.value[header.value.index(after: space)...]))
            }
        }
        return texts + request.options.carriedSecrets.texts
    }

    /// The text with the secrets hidden.
    func hide(_ text: String) -> String { redactor.hide(text) }

    private func hide(_ line: LogLine) -> LogLine {
        let redactor = redactor
        var line = line
        line.message = redactor.hide(line.message)
        line.fields = line.fields.map { field in
            switch field.value {
            case .text(let text): LogField(field.key, redactor.hide(text))
            case .list(let texts): LogField(field.key, .list(texts.map(redactor.hide)))
            case .int, .bool, .duration: field
            }
        }
        return line
    }

    private var redactor: SecretRedactor {
        let content = content.withLock { $0 }
        let texts = content.texts + content.requests.flatMap(Self.secrets)
        let whole = known.value.hiding(SecretRedactor.traces(of: texts))
        // So far only the long parts of secret URLs are redacted, because a short part may be an ordinary
        // word. If this attempt requested a secret URL, the response may echo it. So redact the short parts
        // of that URL too.
        let secretURLs = content.requests.map(\.url).filter { whole.hide($0).hasPrefix(SecretRedactor.mask) }
        return whole.hiding(secretURLs.flatMap(SecretURL.traces))
    }

    /// Returns the password in a URL, or an empty array if there is none.
    fileprivate static func password(of address: String) -> [String] {
        guard address.utf8.contains(UInt8(ascii: "@")), let url = try? GoURL(parsing: address) else {
            return []
        }
        return url.user?.password.map { [$0] } ?? []
    }
}

extension SecretRedactor {
    /// The minimum length, in bytes, of a part of a secret URL that is always redacted. Shorter parts are
    /// redacted only in attempts that request the URL.
    private static let minPartBytes = 16

    /// Creates a redactor for every form in which a service may echo these secrets. Create it only once per
    /// configuration, which may have thousands of secrets.
    package init(tracesOf secrets: [Secret]) { self.init(hiding: Self.traces(of: secrets.map(\.revealed))) }

    /// Returns the strings to redact: the secrets, the long parts of secret URLs, and the substrings by which
    /// a secret can be recognized inside Base64 data.
    fileprivate static func traces(of secrets: [String]) -> [String] {
        let texts = secrets.map { $0.trimmingWhiteSpace() }.filter {
            $0.utf8.count >= Secret.minRedactedLength
        }
        return texts + texts.flatMap(parts) + texts.flatMap(Base64.standard.certainParts)
    }

    /// The parts of a secret URL that may be the secret: its user, and long parts of its path and query.
    private static func parts(of text: String) -> [String] {
        guard text.contains("://"), let url = try? GoURL(parsing: text) else { return [] }
        let user = [url.user?.password ?? url.user?.name ?? ""].filter {
            $0.utf8.count >= Secret.minRedactedLength
        }
        let path = url.path.split(separator: "/").map(String.init)
        return user + (path + url.query.map(\.1)).filter { $0.utf8.count >= minPartBytes }
    }
}

extension HTTPClientOptions {
    /// The secrets that the client adds to requests: inline values and the paths of secret files.
    var carriedSecrets: (texts: [String], files: [String]) {
        var secrets = (headers + proxyConnectHeaders).flatMap(\.values).filter(\.isInFile)
        var texts: [String] = []
        switch authorization {
        case .none: break
        case .basic(_, let password): secrets += password.map { [$0] } ?? []
        case .credentials(_, let credentials): secrets += credentials.map { [$0] } ?? []
        case .oauth2(let tokens):
            if case .clientCredentials(let secret?) = tokens.grant { secrets.append(secret) }
            texts += tokens.parameters.filter { AMConfig.Secret.isName($0.name) }.map(\.value)
            texts += [tokens.tokenURL] + tokens.proxy.password
        }
        texts += proxy.password
        var files: [String] = []
        for secret in secrets {
            switch secret {
            case .inline(let text): texts.append(text)
            case .file(let path): files.append(path)
            }
        }
        return (texts, files)
    }
}

extension HTTPClientOptions.Secret {
    fileprivate var isInFile: Bool { if case .file = self { true } else { false } }
}

extension HTTPClientOptions.Proxy {
    /// The password in the proxy's URL, or an empty array if there is none.
    fileprivate var password: [String] {
        guard case .url(let text, _) = self else { return [] }
        return SecretCollector.password(of: text)
    }
}

import AMMessages
import AMText

/// Caches what all requests with equal `HTTPClientOptions` need: the secrets from files, the parsed proxy
/// rules, and libcurl handles that are already configured. Used only on the client's thread.
final class ClientProfile {
    let options: HTTPClientOptions
    let proxy: ProxyChoice
    /// Why no request can be sent with these options at the moment, such as a file that cannot be read.
    private(set) var problem: String?
    private(set) var authorization: String?
    private(set) var fields: [HTTPFields.Field] = []
    private(set) var connectLines: [String] = []
    private(set) var material = TLSMaterial()
    /// The CAs of `material` or of the system, once a request has needed them.
    var trusted: TrustStore?
    /// `headerGeneration` counts changes of `authorization`, `fields` and `connectLines`.
    /// `materialGeneration` counts changes of `material`.
    private(set) var headerGeneration = 0
    private(set) var materialGeneration = 0
    /// A hash of everything that a TLS connection depends on, apart from its host. Only profiles with equal
    /// keys share connections. Tokens and request headers are not part of the key.
    private(set) var connectionKey: Int = 0
    /// Unused handles that are set up for these options.
    var idle: [Transfer] = []
    /// Requests in progress with these options.
    var running = 0

    /// The files that a request needs.
    let paths: [String]
    /// The contents of `paths` at the last request.
    private var lastFiles: FileContents?

    init(_ options: HTTPClientOptions, environment: [String: String]) {
        self.options = options
        proxy = ProxyChoice(options.proxy, environment: environment)
        paths = options.paths
    }

    /// Whether a certificate is checked against the system's CAs.
    var needsRoots: Bool { options.tls.ca == nil && !options.tls.insecureSkipVerify }

    /// Updates the credentials, headers and certificates from `files`, the current contents of `paths`. Call
    /// it before each request.
    ///
    /// If no file has changed, `files` is replaced by the profile's equal copy. A thousand requests then
    /// share one CA bundle in memory instead of holding one each.
    func refresh(_ files: inout FileContents) {
        if let lastFiles, lastFiles == files {
            files = lastFiles
            return
        }
        lastFiles = files
        do {
            let newMaterial = try TLSMaterial.load(options.tls, from: files)
            if newMaterial != material {
                material = newMaterial
                materialGeneration += 1
                trusted = nil
            }
            let newAuthorization = try readAuthorization(files)
            let newFields = try Self.read(options.headers, from: files)
            let connect = try Self.read(options.proxyConnectHeaders, from: files)
            let newConnectLines = try connect.map(Self.connectLine)
            if newAuthorization != authorization || newFields != fields || newConnectLines != connectLines {
                authorization = newAuthorization
                fields = newFields
                connectLines = newConnectLines
                headerGeneration += 1
            }
            connectionKey = makeConnectionKey()
            problem = nil
        } catch {
            problem = error.text
        }
    }

    private func makeConnectionKey() -> Int {
        var hasher: Hasher = Hasher()
        hasher.combine(options.tls)
        for pem in [material.ca, material.certificate, material.key] {
            hasher.combine(pem?.count)
            pem?.withUnsafeBytes { hasher.combine(bytes: $0) }
        }
        hasher.combine(options.proxy)
        hasher.combine(connectLines)
        hasher.combine([options.enableHTTP2, options.requiresHTTP2])
        return hasher.finalize()
    }

    private func readAuthorization(_ files: FileContents) throws(SecretFiles.Unreadable) -> String? {
        switch options.authorization {
        case .none, .oauth2:
            return nil
        case .basic(let username, let password):
            let name = try Self.read(username, as: "basic auth username", from: files)
            let text = try password.map { (secret) throws(SecretFiles.Unreadable) in
                try Self.read(secret, as: "basic auth password", from: files)
            }
            return RequestLines.basic(name, text ?? "")
        case .credentials(let type, let secret):
            let text = try secret.map { (secret) throws(SecretFiles.Unreadable) in
                try Self.read(secret, as: "authorization credentials", from: files)
            }
            return "\(type) \(text ?? "")"
        }
    }

    private static func read(
        _ secret: HTTPClientOptions.Secret, as what: String, from files: FileContents
    ) throws(SecretFiles.Unreadable) -> String {
        switch secret {
        case .inline(let text): return text
        case .file(let path):
            do {
                return try files.secret(in: path)
            } catch {
                throw .init(text: "unable to read \(what): unable to read file \(path): \(error.text)")
            }
        }
    }

    private static func read(
        _ settings: [HTTPHeaderSetting], from files: FileContents
    ) throws(SecretFiles.Unreadable) -> [HTTPFields.Field] {
        var fields: [HTTPFields.Field] = []
        for setting in settings {
            let name = HeaderName.canonical(setting.name)
            for value in setting.values {
                switch value {
                case .inline(let text): fields.append(.init(name, text))
                case .file(let path):
                    do {
                        fields.append(.init(name, try files.secret(in: path)))
                    } catch {
                        throw .init(text: "unable to read headers file \(path): \(error.text)")
                    }
                }
            }
        }
        return fields
    }

    private static func connectLine(_ field: HTTPFields.Field) throws(SecretFiles.Unreadable) -> String {
        do throws(RequestLines.Invalid) {
            return try RequestLines.line(field.name, field.value)
        } catch {
            throw SecretFiles.Unreadable(text: error.text)
        }
    }
}

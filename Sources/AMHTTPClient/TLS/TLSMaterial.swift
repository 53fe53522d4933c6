package import AMMessages
internal import AMText

/// The certificates and the key of TLS options, read and checked. Requests with equal material may share
/// connections.
package struct TLSMaterial: Equatable, Sendable {
    package private(set) var ca: [UInt8]?
    package private(set) var certificate: [UInt8]?
    package private(set) var key: [UInt8]?

    /// The current CA, certificate and key. Source: prometheus/common config.NewTLSConfigWithContext.
    /// - Throws: Alertmanager's error message, for example if a file is missing or has no certificate.
    package static func load(
        _ tls: HTTPClientOptions.TLS, from files: FileContents
    ) throws(SecretFiles.Unreadable) -> TLSMaterial {
        var material = TLSMaterial()
        if let ca = tls.ca {
            material.ca = try read(ca, as: "CA cert", from: files)
            guard hasBlock(material.ca ?? [], ending: "CERTIFICATE") else {
                throw .init(text: "unable to use specified CA cert \(source(ca))")
            }
        }
        if let certificate = tls.certificate, let key = tls.key {
            material.certificate = try read(certificate, as: "specified client cert", from: files)
            material.key = try read(key, as: "specified client key", from: files)
            let pair = "unable to use specified client cert (\(source(certificate))) & key (\(source(key)))"
            guard hasBlock(material.certificate ?? [], ending: "CERTIFICATE") else {
                throw .init(text: "\(pair): tls: failed to find any PEM data in certificate input")
            }
            guard hasBlock(material.key ?? [], ending: "PRIVATE KEY") else {
                throw .init(text: "\(pair): tls: failed to find any PEM data in key input")
            }
        }
        return material
    }

    private static func read(
        _ pem: HTTPClientOptions.PEM, as what: String, from files: FileContents
    ) throws(SecretFiles.Unreadable) -> [UInt8] {
        switch pem {
        case .inline(let text): return Array(text.utf8)
        case .file(let path):
            do {
                return try files.bytes(of: path)
            } catch {
                throw .init(text: "unable to read \(what): unable to read file \(path): \(error.text)")
            }
        }
    }

    static func source(_ pem: HTTPClientOptions.PEM) -> String {
        switch pem {
        case .inline: "inline"
        case .file(let path): "file \(path)"
        }
    }

    /// Whether the text has a complete PEM block whose label ends with `label`: `RSA PRIVATE KEY` counts as
    /// `PRIVATE KEY`.
    private static func hasBlock(_ bytes: [UInt8], ending label: String) -> Bool {
        var begun: Substring?
        var content = 0
        var rest = bytes[...]
        while !rest.isEmpty {
            let line = rest.prefix { $0 != 0x0A && $0 != 0x0D }
            rest = rest.dropFirst(line.count + 1)
            let bare = String(decoding: line, as: UTF8.self).trimmingWhiteSpace()
            if bare.hasPrefix("-----BEGIN "), bare.hasSuffix("\(label)-----") {
                begun = bare.dropFirst("-----BEGIN ".count)
                content = 0
            } else if let name = begun, bare == "-----END \(name)" {
                if content > 0 { return true }
                begun = nil
            } else {
                content += bare.utf8.count
            }
        }
        return false
    }
}

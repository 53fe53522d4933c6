internal import AMBytes
internal import AMConfig
internal import AMMessages
internal import AMTemplate

extension Email {
    var from: MessageTemplate { MessageTemplate(section.from, as: .text, in: templates) }
    var to: MessageTemplate { MessageTemplate(section.to, as: .text, in: templates) }
    var text: MessageTemplate { MessageTemplate(section.text, as: .text, in: templates) }
    var html: MessageTemplate { MessageTemplate(section.html, as: .html, in: templates) }

    /// Sorted by name.
    var headers: [Header] {
        section.allHeaders.map {
            Header(name: $0.key, value: MessageTemplate($0.value, as: .text, in: templates))
        }
    }

    var threading: Threading {
        !section.threading.isEnabled ? .none : section.threading.byDate == "daily" ? .daily : .perGroup
    }

    var smtp: SMTPSettings { section.smtp }
    // `smarthost` is never nil here: loading fails if neither the integration nor `global` sets it.
    var host: String { smtp.smarthost?.host ?? "" }
    var port: String { smtp.smarthost?.port ?? "" }
    var smarthost: String { smtp.smarthost?.description ?? "" }
    var isImplicitTLS: Bool { smtp.forceImplicitTLS ?? (MailServer.portNumber(of: port) == 465) }
    var requiresTLS: Bool { smtp.requireTLS ?? true }
    /// `password` is for PLAIN and LOGIN, and `secret` is for CRAM-MD5. A password from a file is trimmed of
    /// all surrounding whitespace. A secret from a file loses only its trailing line endings.
    var password: HTTPClientOptions.Secret { Self.secret(smtp.authPassword, smtp.authPasswordFile) }
    var secret: HTTPClientOptions.Secret { Self.secret(smtp.authSecret, smtp.authSecretFile) }

    /// The file wins if both are given.
    private static func secret(_ text: Secret, _ file: String) -> HTTPClientOptions.Secret {
        file.isEmpty ? .inline(text.revealed) : .file(file)
    }
}

import AMText

@testable import AMNotify

/// Untrusted text in output for people and services.
enum Shown {
    /// Output for terminals.
    static func terminal(_ input: [UInt8]) {
        let shown = VisibleText.shown(input)
        must(String(validating: shown, as: UTF8.self) != nil, "the output is UTF-8")
        must(
            !shown.contains { $0 < 0x20 && !"\t\n\r".utf8.contains($0) },
            "the output has no control characters")
        must(VisibleText.shown(shown) == shown, "visible text does not change")
        let line = VisibleText.line(String(decoding: input, as: UTF8.self))
        must(!line.utf8.contains { $0 < 0x20 || $0 == 0x7F }, "a line has no line breaks")
        if let value = try? JSONValue(parsing: input) {
            must((try? JSONValue(parsing: VisibleText.json(input))) == value, "JSON values do not change")
        }
    }

    /// - Parameter input: A line with a secret, then a string in which it must be hidden.
    static func secret(_ input: [UInt8]) {
        let lines = input.split(separator: 0x0A, maxSplits: 1, omittingEmptySubsequences: false)
        let secret = String(decoding: lines[0], as: UTF8.self)
        let text = lines.count > 1 ? Array(lines[1]) : []
        let screen = SecretRedactor(hiding: [secret])
        if !secret.isEmpty {
            let wanted = Array(secret.utf8)
            for piece in screen.hide(text + wanted + text).split(separator: Array(SecretRedactor.mask.utf8)) {
                must(!piece.contains(wanted), "a secret is hidden everywhere")
            }
        }
        _ = AddressMask.withoutUser(secret)
        _ = AddressMask.withoutQuotes(String(decoding: text, as: UTF8.self))
        do throws(URLError) { _ = try GoURL(parsing: secret) } catch {
            _ = AddressMask.errorText(of: secret, error) + AddressMask.errorText(ofSecret: error)
        }
    }

    /// Escapes a string for each markup language of the services.
    static func markup(_ input: [UInt8]) {
        let all: [TextMarkup] = [
            .slack, .markdown, .telegramMarkdown, .telegramMarkdownV2, .jira, .inert, .entities,
        ]
        for markup in all {
            let escaped = markup.escape(input)
            must(escaped.count <= 8 * input.count, "escaped text is limited")
            if markup == .inert {
                let pairs = zip(escaped, escaped.dropFirst())
                must(!pairs.contains { $0 == (0x5D, 0x28) || $0 == (0x3C, 0x40) }, "no `](` and no `<@`")
            }
            if markup == .slack {
                must(!escaped.contains { "<>".utf8.contains($0) }, "escaped text has no links")
            }
        }
    }

    /// Lists of email addresses, and mails of a dry run.
    static func mail(_ input: [UInt8]) {
        let text = String(decoding: input, as: UTF8.self)
        if let found = try? MailAddressList.addresses(in: text) {
            // Before a combining mark, the @ is no `Character` of its own.
            must(found.allSatisfy { $0.unicodeScalars.contains("@") }, "an address has an @")
        }
        _ = ParsedMail(input).part(ofType: "text/plain")
    }
}

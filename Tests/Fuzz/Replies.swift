import AMMessages
import AMText

@testable import AMHTTPClient
@testable import AMNotify

/// Responses of receivers, token endpoints and mail servers.
enum Replies {
    /// - Parameter input: An HTTP response: headers, an empty line, the body.
    static func http(_ input: [UInt8]) {
        let end = input.firstRange(of: [0x0A, 0x0A])
        let header = Array(input[..<(end?.lowerBound ?? input.endIndex)])
        let body = end.map { Array(input[$0.upperBound...]) } ?? []
        let fields = HeaderBlock.fields(header)
        must(fields.all.allSatisfy { !$0.value.utf8.contains(0x0A) }, "a header value is one line")
        let response = IncomingResponse(status: HeaderBlock.status(header), headers: fields, body: body)
        for readsErrorCode in [true, false] {
            if let token = try? TokenResponse.token(response, body, readsErrorCode: readsErrorCode) {
                must(!token.authorization.isEmpty, "a token is not empty")
            }
        }
        _ = try? SlackResponse.message(response)
        _ = try? TelegramResponse.check(body)
        for name in ["Message", "AccessKeyId", "Code"] { _ = AWSResponse.text(of: name, in: body) }
    }

    /// - Parameter input: Replies of a mail server. They are parsed byte by byte.
    static func mail(_ input: [UInt8]) {
        var reader = MailReplyReader()
        for byte in input {
            guard let reply = try? reader.take(byte) else { continue }
            must((0...999).contains(reply.code), "the code of a reply has three digits")
            must(!reader.isInside, "a returned reply is complete")
        }
    }
}

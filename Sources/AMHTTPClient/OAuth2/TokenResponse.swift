import AMMessages
import AMText

/// Reads the response of a token endpoint.
struct TokenResponse {
    struct Token: Sendable, Equatable {
        /// The value of the Authorization header.
        var authorization: String
        /// How long the token is valid, in seconds, or nil if it does not expire.
        var lifetime: Int64?
    }

    /// Why there is no token. In the final error message, the text follows `Post "URL": `.
    struct TokenError: Error, Equatable {
        var text: String
    }

    /// The token in a response.
    /// Source: golang.org/x/oauth2 internal/token.go doTokenRoundTrip; RFC 6749 §5.
    /// - Parameter readsErrorCode: Whether to report the `error` field of the response. Go does so for
    ///   clients with a secret, but not for those with a signed assertion.
    static func token(
        _ response: IncomingResponse, _ body: [UInt8], readsErrorCode: Bool
    ) throws(TokenError) -> Token {
        let failed = !(200..<300).contains(response.status)
        let general = TokenError(
            text: """
                oauth2: cannot fetch token: \(response.status) \(StatusText.of(response.status))
                Response: \(String(decoding: body, as: UTF8.self))
                """)
        if failed && !readsErrorCode { throw general }
        let members: [String: Member]
        if isForm(response), readsErrorCode {
            members = form(body)
        } else {
            do throws(JSONError) {
                members = try json(body)
            } catch {
                if failed { throw general }
                throw TokenError(
                    text: readsErrorCode
                        ? "oauth2: cannot parse json: \(error.text)"
                        : "oauth2: cannot fetch token: \(error.text)")
            }
        }
        let code = members["error"]?.text ?? ""
        if readsErrorCode, failed || !code.isEmpty {
            throw code.isEmpty ? general : named(code, members)
        }
        guard let token = members["access_token"]?.text, !token.isEmpty else {
            throw TokenError(text: "oauth2: server response missing access_token")
        }
        let seconds = members["expires_in"].flatMap { Int64($0.text) } ?? 0
        return Token(
            authorization: "\(type(members["token_type"]?.text ?? "")) \(token)",
            lifetime: seconds > 0 ? seconds : nil)
    }

    /// A string or number of the response, as text.
    private struct Member {
        var text: String
    }

    private static func named(_ code: String, _ members: [String: Member]) -> TokenError {
        var text = "oauth2: \(Quote.quote(code))"
        for key in ["error_description", "error_uri"] {
            if let more = members[key]?.text, !more.isEmpty { text += " \(Quote.quote(more))" }
        }
        return TokenError(text: text)
    }

    private static func isForm(_ response: IncomingResponse) -> Bool {
        let type = (response.headers["Content-Type"] ?? "").split(separator: ";").first ?? ""
        let name = type.trimmingPrefix { $0 == " " }.lowercased()
        return name.hasPrefix("application/x-www-form-urlencoded") || name.hasPrefix("text/plain")
    }

    private static func form(_ body: [UInt8]) -> [String: Member] {
        let (parameters, _) = URLQuery.parse(String(decoding: body, as: UTF8.self))
        return Dictionary(
            parameters.map { ($0.0, Member(text: $0.1)) }, uniquingKeysWith: { first, _ in first })
    }

    private static func json(_ body: [UInt8]) throws(JSONError) -> [String: Member] {
        guard case .object(let members) = try JSONValue(parsing: body, maximumDepth: 64) else {
            throw JSONError(
                text: "json: cannot unmarshal into Go value of type internal.tokenJSON", offset: 0)
        }
        var found: [String: Member] = [:]
        for (key, value) in members {
            switch value {
            case .string(let text), .number(let text): found[key] = Member(text: text)
            default: break
            }
        }
        return found
    }

    /// The scheme of the Authorization header. Source: golang.org/x/oauth2 Token.Type.
    private static func type(_ given: String) -> String {
        switch given.lowercased() {
        case "", "bearer": "Bearer"
        case "mac": "MAC"
        case "basic": "Basic"
        default: given
        }
    }
}

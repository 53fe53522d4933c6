import AMBytes
import AMClient
import AMConfig
import AMMessages
import AMText

extension ToolCommand {
    static var token: ToolCommand {
        leaf(
            "token", "Print a new token, and then its line for --web.access-file.",
            arguments: [.one("name", \.argument, isRequired: true, help: "The name that grants call it by.")],
            action: Tool.makeToken)
    }
}

// Tokens of `--web.access-file`: `amtool token` makes one, and all commands send one.
extension Tool {
    private static let tokenVariable = "ALERTMANAGER_TOKEN"

    /// Prints a new token, and its line for the access file.
    func makeToken() throws(ToolError) {
        let name = options.argument
        guard AccessFile.isName(name) else { throw ToolError("the name must be \(AccessFile.nameRule)") }
        // The prefix lets scanners for secrets recognise it.
        let token = "amst_" + Base64.unpaddedURL.encode(SecureRandom.bytes(32))
        let hash = AccessFile.hash(of: token)
        guard options.output == .json else { return write("\(token)\n\(name): ['\(hash)']\n") }
        let json = JSONObject(sorting: [("hash", hash), ("name", name), ("token", token)])
        system.out(json.body())
    }

    /// Adds the token of `--token-file` or of the environment, if there is one.
    func addToken(to client: inout ClientOptions) throws(ToolError) {
        let path = options.tokenFile
        let text =
            path.isEmpty
            ? system.environment[Self.tokenVariable] ?? ""
            : String(decoding: try system.text(of: path), as: UTF8.self)
        let token = text.trimmingWhiteSpace()
        if token.isEmpty, path.isEmpty { return }
        let source = path.isEmpty ? Self.tokenVariable : "--token-file \(path)"
        guard !token.isEmpty, token.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw ToolError("\(source) must have one token and nothing else")
        }
        if let http = client.http, http.authorization != .none {
            throw ToolError("\(source) and the credentials of http.config.file are mutually exclusive")
        }
        if (try? APIAddress(options.url))?.user != nil {
            throw ToolError("\(source) and basic authentication in the URL are mutually exclusive")
        }
        client.bearerToken = token
        client.http?.authorization = .credentials(type: "Bearer", .inline(token))
    }
}

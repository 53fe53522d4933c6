import AMBytes
import AMMessages

/// The header section of a request, with the fields that decide how the request is handled.
struct RequestHead {
    let method: String
    /// The request target as sent.
    let target: String
    let fields: [HTTPFields.Field]
    let isHTTP10: Bool
    /// Whether the connection can be reused after this request.
    let keepsAlive: Bool
    /// The declared length of the body, or nil if there is none.
    private(set) var bodyLength: Int?
    private var expectation: String?
    private var coding: String?
    private var hosts = 0

    /// - Parameter keepsAlive: Whether the HTTP version and the `Connection` header allow reusing the
    ///   connection.
    init(
        method: String, target: String, fields: [HTTPFields.Field], isHTTP10: Bool = false,
        keepsAlive: Bool = true
    ) {
        self.method = method
        self.target = target
        self.fields = fields
        self.isHTTP10 = isHTTP10
        var endsHTTP = method == "CONNECT"
        for field in fields {
            switch field.name.utf8.count {
            case 4 where field.name.equalsIgnoringASCIICase("host"): hosts += 1
            case 6 where field.name.equalsIgnoringASCIICase("expect"): expectation = field.value
            case 7 where field.name.equalsIgnoringASCIICase("upgrade"): endsHTTP = true
            case 14 where field.name.equalsIgnoringASCIICase("content-length"):
                bodyLength = Int(field.value) ?? .max
            case 17 where field.name.equalsIgnoringASCIICase("transfer-encoding"):
                coding = coding.map { "\($0), \(field.value)" } ?? field.value
            default: break
            }
        }
        // Never reuse the connection after CONNECT or `Upgrade`, because the parser treats the following
        // bytes as another protocol.
        self.keepsAlive = keepsAlive && !endsHTTP
    }

    /// Whether the headers announce a body. Over HTTP/2, a request may have a body even if they do not.
    var declaresBody: Bool { coding != nil || bodyLength ?? 0 > 0 }

    /// Whether the client waits for a `100 Continue` before it sends the body.
    var expectsContinue: Bool { expectation?.equalsIgnoringASCIICase("100-continue") ?? false }

    /// The response if the request must be rejected before its body is read, or nil if it can be served.
    /// Source: Go net/http server.go `readRequest`, transfer.go `parseTransferEncoding`.
    func problem(bodyLimit: Int) -> ServerErrorResponse? {
        if !isHTTP10, hosts == 0 {
            return ServerErrorResponse(status: 400, detail: "missing required Host header")
        }
        if hosts > 1 { return ServerErrorResponse(status: 400, detail: "too many Host headers") }
        if let coding, isHTTP10 || !coding.equalsIgnoringASCIICase("chunked") {
            return isHTTP10
                ? ServerErrorResponse.badRequest("Transfer-Encoding with HTTP/1.0")
                : ServerErrorResponse(status: 501, detail: "Unsupported transfer encoding")
        }
        if let bodyLength, bodyLength > bodyLimit { return ServerErrorResponse(status: 413) }
        if expectation != nil, !expectsContinue { return ServerErrorResponse(status: 417) }
        return nil
    }

    /// The path and query of the target. If the client sent a complete URL, its scheme and host are removed.
    var path: String {
        guard !target.hasPrefix("/") else { return target }
        for scheme in ["http://", "https://"] where target.lowercased().hasPrefix(scheme) {
            let rest = target.dropFirst(scheme.count)
            guard let end = rest.firstIndex(where: { $0 == "/" || $0 == "?" }) else { return "/" }
            return rest[end] == "/" ? String(rest[end...]) : "/\(rest[end...])"
        }
        return target
    }
}

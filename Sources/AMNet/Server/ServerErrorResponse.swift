import AMHTTPClient
import AMMessages

/// An error response of the server itself, with the text of Go's net/http.
/// Source: Go net/http server.go, `badRequestError` and `statusError`.
struct ServerErrorResponse: Error, Equatable {
    var status: Int
    /// The text after the status text; may be empty.
    var detail = ""

    static func badRequest(_ cause: String) -> ServerErrorResponse { .init(status: 400, detail: cause) }

    var response: HTTPResponse {
        var text = "\(status) \(StatusText.of(status))"
        if !detail.isEmpty { text += ": \(detail)" }
        let fields = HTTPFields([.init("Content-Type", "text/plain; charset=utf-8")])
        return HTTPResponse(status: status, headers: fields, body: .bytes(Array(text.utf8)))
    }
}

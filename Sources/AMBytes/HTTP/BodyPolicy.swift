/// What an HTTP server does with the body of a request, once it has the header section.
package enum BodyPolicy: Sendable, Equatable {
    case read
    /// The response to a longer one is 413. Unit: bytes.
    case readAtMost(Int)
    /// The request is handled without its body, and the connection closes after the response.
    case skip
}

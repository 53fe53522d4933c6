/// What an HTTP server does with the body of a request, once it has the header section.
package enum BodyPolicy: Sendable, Equatable {
    case read
    /// Reads at most this number of bytes. A longer body is rejected with status 413.
    case readAtMost(Int)
    /// The request is handled without its body, and the connection closes after the response.
    case skip
}

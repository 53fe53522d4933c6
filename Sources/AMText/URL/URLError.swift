/// Text that is not a valid URL.
package struct URLError: Error, Sendable, Equatable, CustomStringConvertible {
    /// Go's error message, e.g. `parse "http://[::1": missing ']' in host`.
    package let text: String
    /// The text without the operation and the URL, for callers that must not show the URL.
    package let reason: String

    package var description: String { text }

    init(parsing url: String, _ reason: Reason) {
        self.reason = reason.text
        text = "parse \(Quote.quote(url)): \(reason.text)"
    }

    /// The reason, with Go's error message.
    struct Reason: Error, Equatable {
        let text: String

        static func escape(_ bytes: some Collection<UInt8>) -> Reason {
            Reason(text: "invalid URL escape " + quoted(bytes))
        }
        static func host(_ bytes: some Collection<UInt8>) -> Reason {
            Reason(text: "invalid character " + quoted(bytes) + " in host name")
        }
        static func port(_ text: some StringProtocol) -> Reason {
            Reason(text: "invalid port \(Quote.quote(String(text))) after host")
        }

        /// Quotes bytes, which may be a part of a UTF-8 sequence, like Go.
        private static func quoted(_ bytes: some Collection<UInt8>) -> String {
            var out: [UInt8] = []
            Array(bytes).withUnsafeBufferPointer { Quote.append($0, to: &out) }
            return String(decoding: out, as: UTF8.self)
        }
    }
}

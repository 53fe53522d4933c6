internal import AMText

/// The channel through which a button press arrives.
package enum AckChannel: String, Sendable, CaseIterable {
    case call, slack, telegram, pushover

    /// The kind of integration that sends the button.
    package var integration: String { self == .call ? "twilio" : rawValue }
}

/// A press of the button in a message, or of a key in a call. It has the same effect as a POST request to the
/// notification's link: `decide` returns what to submit to the engine, and `PressResult` is the response.
package struct ButtonPress: Sendable, Equatable {
    /// The token of the buttons that `test-receiver` sends. A press gets a response, but acknowledges
    /// nothing.
    package static let testToken = "test"
    /// The maximum length of the name of an author, in Unicode scalars.
    package static let maxNameLength = 100

    package var token: String
    package var channel: AckChannel
    /// Who pressed the button. If empty, the token's receiver is used.
    package var author: String

    package init(token: String, via channel: AckChannel, by author: String = "") {
        self.token = token
        self.channel = channel
        self.author = Truncate.runes(author.trimmingWhiteSpace(), Self.maxNameLength).text
    }
}

/// The result of a button press.
package struct PressResult: Error, Equatable {
    package enum Kind: Sendable {
        case acknowledged
        /// The message came from `test-receiver`.
        case tested
        /// None of the server's keys has signed the token.
        case invalid
        /// The token has expired, or there are no alerts left for it to acknowledge.
        case nothingToDo
        case refused
        /// The same press may succeed later.
        case unavailable
    }

    package var kind: Kind
    /// The message for the person who pressed. It may contain a person's name, so it must be escaped.
    package var notice: AckNotice

    package init(_ kind: Kind, _ notice: AckNotice) {
        self.kind = kind
        self.notice = notice
    }
}

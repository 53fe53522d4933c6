package import AMText

/// What a person reads or hears after using a link or a button. It is plain text.
package struct AckNotice: Sendable, Equatable {
    /// How the token was delivered.
    package enum Carrier: String, Sendable { case link, button, call }

    /// Without a full stop.
    package var title: String
    /// Whole sentences.
    package var advice: String

    package init(title: String, advice: String) { (self.title, self.advice) = (title, advice) }

    /// The title and the advice on one line.
    package var text: String { "\(title). \(advice)" }

    package static let notKept =
        "This acknowledgement would not survive a restart, because the server cannot write to its disk now."
    package static let noMatchers = "these alerts have neither a common label nor names"

    package static let tested = AckNotice(
        title: "This was a test", advice: "Your answer has reached the server, and nothing was acknowledged.")

    package static func invalid(_ carrier: Carrier) -> AckNotice {
        let cause = carrier == .link ? "It may have been cut off" : "It may be from another server"
        return AckNotice(
            title: "This \(carrier) is not valid",
            advice: "\(cause), or the server's key has changed. Try the latest notification.")
    }

    package static func expired(_ carrier: Carrier) -> AckNotice {
        AckNotice(
            title: "This \(carrier) has expired",
            advice: "A \(carrier) works for one day. Try the latest notification.")
    }

    /// - Parameter outlastsPages: Whether it covers only manual pages, and lasts until they end.
    package static func held(
        by author: String, for duration: GoDuration, outlastsPages: Bool = false, isSpoken: Bool = false
    ) -> AckNotice {
        let time = isSpoken ? spoken(duration) : written(duration)
        return AckNotice(
            title: "Acknowledged" + (author.isEmpty ? "" : " by " + VisibleText.line(author)),
            advice: outlastsPages
                ? "This lasts until the page ends, so nobody is notified of it again."
                : "If it still fires in \(time), whoever is on call is notified again.")
    }

    /// - Parameter problem: In lower case, without a full stop.
    package static func failed(_ problem: String) -> AckNotice {
        AckNotice(title: "Not acknowledged", advice: "The reason: \(problem).")
    }

    /// Like `written`, but without abbreviations, which text-to-speech would spell out.
    static func spoken(_ duration: GoDuration) -> String {
        let parts = written(duration).split(separator: " ").map(String.init)
        return zip([""] + parts, parts).map { number, word in
            ["h": "hour", "min": "minute"][word].map { number == "1" ? $0 : $0 + "s" } ?? word
        }.joined(separator: " ")
    }

    /// Formats a duration as rounded, human-readable text.
    package static func written(_ duration: GoDuration) -> String {
        let minutes = Int((duration.inSeconds / 60).rounded())
        if minutes < 1 { return "less than a minute" }
        if minutes < 60 { return "\(minutes) min" }
        if minutes >= 48 * 60 { return "\(minutes / (24 * 60)) days" }
        return "\(minutes / 60) h" + (minutes % 60 == 0 ? "" : " \(minutes % 60) min")
    }
}

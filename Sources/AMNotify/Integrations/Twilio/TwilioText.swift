import AMMessages
import AMModel
import AMText

/// The body of an SMS, or the TwiML (Twilio's XML instructions) of a call, truncated to Twilio's limits.
struct TwilioText {
    /// The maximum lengths that Twilio accepts, in UTF-16 code units (the stricter meaning of "characters").
    static let maxLength = (message: 1_600, call: 4_000)
    /// The maximum length that Polly voices speak, in UTF-16 code units. Source: Twilio's error 13521.
    private static let maxSpokenLength = 3_000
    /// Marks truncated text. It is not `…`, because one character outside the GSM-7 alphabet would more than
    /// double the number of billed SMS segments.
    private static let omission = "..."

    let value: String
    let isCut: Bool

    /// Truncates an SMS, but never inside a URL. A link at the end of the text is kept, unless it is too long
    /// by itself.
    init(message whole: String) {
        isCut = whole.utf16.count > Self.maxLength.message
        guard isCut else {
            value = whole
            return
        }
        var (text, tail) = (whole.unicodeScalars[...], Self.omission)
        let start = text.lastIndex(where: \.properties.isWhitespace).map(text.index(after:))
        if let start, case let link = String(text[start...]),
            link.hasPrefix("http://") || link.hasPrefix("https://"),
            link.utf16.count + tail.utf16.count < Self.maxLength.message
        {
            (text, tail) = (text[..<start], tail + " " + link)
        }
        let length = Self.beginning(of: text) { ($0 + tail).utf16.count <= Self.maxLength.message }
            .unicodeScalars.count
        let kept = Self.withoutCutURL(String(text), at: length)
        value = kept + tail
    }

    /// - Parameter prompt: Tells the listener which key to press. It is spoken after the text if `call` has
    ///   an `action`, the URL that receives the key.
    init(saying whole: String, in call: TwiML, prompt: String) {
        func xml(_ text: String) -> String {
            var call = call
            // Without a full stop, the voice would run into the prompt.
            let stop = text.last?.isPunctuation == true ? "" : "."
            call.text = call.action == nil ? text : "\(text)\(stop) \(prompt)"
            return call.xml
        }
        func fits(_ text: String) -> Bool {
            text.utf16.count + ". \(prompt)".utf16.count <= Self.maxSpokenLength
                && xml(text).utf16.count <= Self.maxLength.call
        }
        isCut = !fits(whole)
        value = xml(
            isCut
                ? Self.beginning(of: whole.unicodeScalars[...]) { fits($0 + Self.omission) } + Self.omission
                : whole)
    }

    /// Returns the first `length` scalars of a string. If that would split a URL, the result ends before the
    /// URL.
    private static func withoutCutURL(_ text: String, at length: Int) -> String {
        var (kept, remaining) = ("", length)
        for (piece, isURL) in TextURLs.split(text) {
            let scalars = piece.unicodeScalars
            guard scalars.count <= remaining else {
                return isURL ? kept : kept + String(scalars.prefix(remaining))
            }
            kept += piece
            remaining -= scalars.count
        }
        return kept
    }

    /// Returns the longest prefix that fits.
    private static func beginning(of text: Substring.UnicodeScalarView, fits: (String) -> Bool) -> String {
        var (length, tooLong) = (0, maxLength.call)
        while tooLong - length > 1 {
            let middle = (length + tooLong) / 2
            if fits(String(text.prefix(middle))) { length = middle } else { tooLong = middle }
        }
        return String(text.prefix(length))
    }
}

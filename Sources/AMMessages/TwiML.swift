/// Instructions for a Twilio voice call: the text to speak, and the URL to which Twilio posts a key press.
/// Source: Twilio, "TwiML for Programmable Voice", Say and Gather.
package struct TwiML: Sendable {
    package static let contentType = "application/xml; charset=utf-8"
    private static let inText: MarkupEscaper = MarkupEscaper([:], forbidden: "")
    private static let inAttribute: MarkupEscaper = MarkupEscaper(["\"": "&quot;"], forbidden: "")

    package var text: String
    /// How many times the text is spoken.
    package var times = 1
    /// The language and voice to speak with. If empty, Twilio uses the account's default.
    package var language = ""
    package var voice = ""
    /// The URL that receives the key press, or nil to end the call after the text.
    package var action: String?

    package init(saying text: String) { self.text = text }

    package var xml: String {
        let attributes = [("language", language), ("loop", times == 1 ? "" : "\(times)"), ("voice", voice)]
        var verb = Self.element("Say", attributes, Self.inText.escape(text))
        if let action { verb = Self.element("Gather", [("action", action), ("numDigits", "1")], verb) }
        return #"<?xml version="1.0" encoding="UTF-8"?>"# + Self.element("Response", [], verb)
    }

    /// Attributes without a value are left out.
    private static func element(_ name: String, _ attributes: [(String, String)], _ content: String) -> String
    {
        let written = attributes.filter { !$1.isEmpty }.map { " \($0)=\"\(inAttribute.escape($1))\"" }
        return "<\(name)\(written.joined())>\(content)</\(name)>"
    }
}

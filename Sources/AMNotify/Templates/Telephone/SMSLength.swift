/// The length of a string in the two SMS encodings, GSM-7 and UCS-2.
/// Source: 3GPP TS 23.038; Twilio, "SMS character limit".
struct SMSLength {
    /// Optional labels are added to an SMS until it has this many segments.
    private static let maxSegments = 3
    /// The characters in one segment of a long SMS. The usual sizes are 153 and 67, but a message from a
    /// toll-free number has one less.
    private static let segment = (gsm: 152, ucs2: 66)
    private static let gsmBasic = Set("\n\r£¥èéùìòÇØøÅåΔΦΓΛΩΠΨΣΘΞÆæßÉ¤¡ÄÖÑÜ§¿äöñüà".unicodeScalars)
    /// The characters that count twice in GSM-7.
    private static let gsmExtension = Set("^{}\\[~]|€".unicodeScalars)

    private var gsm = 0
    private var ucs2 = 0
    /// One character outside GSM-7 switches the whole message to UCS-2.
    private var isGSM = true

    init(_ text: String) {
        for scalar in text.unicodeScalars {
            let isExtension = Self.gsmExtension.contains(scalar)
            let isBasic = (" "..."~").contains(scalar) && scalar != "`" || Self.gsmBasic.contains(scalar)
            gsm += isExtension ? 2 : 1
            ucs2 += scalar.utf16.count
            isGSM = isGSM && (isBasic || isExtension)
        }
    }

    var isWithinLimit: Bool {
        isGSM ? gsm <= Self.maxSegments * Self.segment.gsm : ucs2 <= Self.maxSegments * Self.segment.ucs2
    }

    /// Returns the length that the text has if a substring of length `part` is replaced by one of length
    /// `longer`.
    func extending(_ part: SMSLength, to longer: SMSLength) -> SMSLength {
        var length = self
        length.gsm += longer.gsm - part.gsm
        length.ucs2 += longer.ucs2 - part.ucs2
        length.isGSM = isGSM && longer.isGSM
        return length
    }
}

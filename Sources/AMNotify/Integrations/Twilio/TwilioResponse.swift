import AMConfig
import AMMessages
import AMModel
import AMText

/// Twilio's response to a new call or message, or to a status request.
struct TwilioResponse {
    /// The maximum lengths of an error message and of a status, in Unicode scalars.
    private static let maxLength = (text: 500, status: 40)

    private let response: IncomingResponse
    private let json: JSONValue

    init(_ response: IncomingResponse) {
        // Mask phone numbers: Twilio's errors include them, and every user with read access sees errors.
        var response = response
        response.body = Array(TelephoneNumber.masked(in: String(decoding: response.body, as: UTF8.self)).utf8)
        self.response = response
        json = response.boundedJSON
    }

    private var isAccepted: Bool { response.status / 100 == 2 }

    /// The id of the new call or message.
    /// - Throws: Twilio's error. A 5xx, and a 2xx with neither an ID nor an error code, are retryable.
    func acceptedSID() throws(DeliveryFailure) -> String {
        if isAccepted, let sid = json["sid"]?.string, Twilio.isSID(sid) { return sid }
        let isUnconfirmed = isAccepted && json["code"]?.code == nil
        var failure = DeliveryFailure(
            errorMessage, mayRetry: isUnconfirmed || response.status / 100 == 5,
            reason: isAccepted && !isUnconfirmed ? .clientError : StatusRule.reason(response.status))
        failure.maxTextLength = Self.maxLength.text
        throw failure
    }

    /// The delivery status. An unrecognized status counts as pending, because Twilio adds new ones.
    var status: MessageStatus {
        guard isAccepted, let name = json["status"]?.string,
            (1...Self.maxLength.status).contains(name.utf8.count),
            name.allSatisfy({ $0.isASCII && ($0.isLetter || "-_".contains($0)) })
        else { return .unknown(errorMessage) }
        switch name {
        case "completed", "delivered", "read": return .ended(name)
        case "busy", "no-answer": return .unanswered(name)
        case "failed", "undelivered", "canceled":
            let code = json["error_code"]?.code.map { ", code \($0)" } ?? ""
            return .failed(name + code + (json["error_message"]?.string.map { ": " + $0 } ?? ""))
        default: return .pending(name)
        }
    }

    /// Describes a failed response. Twilio gives the reason in `message`, or in `detail` and `title` as in
    /// RFC 9457.
    private var errorMessage: String {
        guard let code = json["code"]?.code else {
            let body = String(decoding: response.body, as: UTF8.self)
            return isAccepted
                ? "status code \(response.status) without a confirmation from Twilio: \(body)"
                : "unexpected status code \(response.status)" + (body.isEmpty ? "" : ": " + body)
        }
        let message = ["message", "detail", "title"].compactMap { json[$0]?.string }.first.map { ": " + $0 }
        return "Twilio refused the request with status \(response.status), code \(code)\(message ?? "")"
    }
}

internal import AMBytes
internal import AMConfig
internal import AMMessages
package import AMModel
internal import AMText

/// Publishes each notification to a topic, a phone number or an endpoint of Amazon SNS.
///
/// Like Amazon's SDK, one attempt sends up to three requests. `StatusRule` judges the last response. The
/// notification is also retried if no response arrives, or if the template of `api_url` or of the target
/// fails.
/// Source: notify/sns/sns.go.
package final class SNS: Integration {
    let http: HTTPClientOptions
    let signing: SNSSection.Signing
    let usesAWSClient: Bool
    let apiURL, topicARN, phoneNumber, targetARN, subject, message: MessageTemplate
    /// Sorted by name.
    let attributes: [(name: MessageTemplate, value: MessageTemplate)]

    /// The maximum message sizes for an SMS and for all other targets, in bytes.
    private static let maxTextLength = 1600
    private static let maxMessageLength = 256 * 1024
    /// The message attribute that is added if the message was truncated.
    private static let truncatedAttribute = (name: "truncated", value: "true")

    init(_ section: SNSSection, _ resources: IntegrationResources) throws(ConfigError) {
        http = try HTTPClientOptions(section.http ?? .standard, resources.files)
        signing = section.signing
        usesAWSClient = section.usesAWSClient
        apiURL = resources.text(section.apiURL)
        topicARN = resources.text(section.topicARN)
        phoneNumber = resources.text(section.phoneNumber)
        targetARN = resources.text(section.targetARN)
        subject = resources.text(section.subject)
        message = resources.text(section.message)
        attributes = section.attributes.sorted { $0.key < $1.key }
            .map { (resources.text($0.key), resources.text($0.value)) }
    }

    package func deliver(
        _ notification: Notification, over context: IntegrationContext
    ) async throws(DeliveryFailure) -> Receipt {
        let rendering = Rendering(notification, over: context)
        let address = try Self.text(apiURL, "api_url", rendering)
        let id = Self.deduplicationID(notification)
        let (form, isFIFO) = try form(rendering, id: id)
        let access = try await AWSAccess(self, notification, context)
        let url = try Self.url(address.isEmpty ? access.endpoint(of: "sns") : address)
        let keys = try await access.keys()
        var subjects: ArraySlice<String?> =
            subject.isEmpty ? [nil] : SNSSubject(rendering.title(subject, "subject")).forms[...]
        while let subject = subjects.popFirst() {
            var form = form
            if let subject { form.add("Subject", subject) }
            do throws(DeliveryFailure) {
                _ = try await access.call(url, service: "sns", form, with: keys)
                break
            } catch {
                let isRejected = error.reason == .clientError && error.text.contains("Subject")
                guard isRejected, !subjects.isEmpty else { throw error }
            }
        }
        return Receipt(keep: isFIFO ? [LogEntry.ReceiverPair(key: Self.lastID, value: .text(id))] : nil)
    }

    private static func url(_ text: String) throws(DeliveryFailure) -> GoURL {
        do throws(URLError) {
            var url = try GoURL(parsing: text)
            if url.path.isEmpty { url.setPath("/") }
            return url
        } catch {
            throw DeliveryFailure(error.text, mayRetry: true)
        }
    }

    /// Renders a template. If it fails, the notification is retried, as in Alertmanager.
    @inline(never)
    private static func text(
        _ template: MessageTemplate, _ name: String, _ rendering: Rendering
    ) throws(DeliveryFailure) -> String {
        do throws(DeliveryFailure) {
            return try rendering.text(template)
        } catch {
            throw DeliveryFailure(
                "execute '\(name)' template: \(error.text)", mayRetry: true, reason: .clientError,
                isFromTemplate: true)
        }
    }

    /// The request without its subject, and whether it goes to a FIFO topic.
    private func form(
        _ rendering: Rendering, id: String
    ) throws(DeliveryFailure) -> (AWSForm, isFIFO: Bool) {
        var form = AWSForm(action: "Publish", version: "2010-03-31")
        var isFIFO = false
        let addresses = [
            ("TopicArn", "topic_arn", topicARN), ("PhoneNumber", "phone_number", phoneNumber),
            ("TargetArn", "target_arn", targetARN),
        ]
        for (key, name, template) in addresses where !template.isEmpty {
            let address = try Self.text(template, name, rendering).trimmingWhiteSpace()
            form.add(key, address)
            // `target_arn` may name a FIFO topic too.
            if address.hasSuffix(".fifo") { isFIFO = true }
        }
        if isFIFO {
            form.add("MessageDeduplicationId", id)
            form.add("MessageGroupId", rendering.notification.groupHash)
        }
        var attributes = attributes(rendering)
        let message = Array(rendering.mainText(message, "message").utf8)
        let limit = phoneNumber.isEmpty ? Self.maxMessageLength - Self.size(attributes) : Self.maxTextLength
        if message.count > limit {
            attributes.removeAll { $0.name == Self.truncatedAttribute.name }
            attributes.append(Self.truncatedAttribute)
            let limit = phoneNumber.isEmpty ? Self.maxMessageLength - Self.size(attributes) : limit
            form.add("Message", Self.wholeCharacters(message, atMost: limit))
        } else {
            form.add("Message", message)
        }
        for (index, attribute) in attributes.enumerated() {
            let entry = "MessageAttributes.entry.\(index + 1)"
            form.add("\(entry).Name", attribute.name)
            form.add("\(entry).Value.DataType", "String")
            form.add("\(entry).Value.StringValue", attribute.value)
        }
        return (form, isFIFO)
    }

    /// Renders the attributes, omitting empty ones, which Amazon rejects. If they need more than half of
    /// `maxMessageLength`, the last ones are dropped to leave space for the text.
    private func attributes(_ rendering: Rendering) -> [(name: String, value: String)] {
        var attributes: [(name: String, value: String)] = []
        for (nameTemplate, valueTemplate) in self.attributes {
            let name = Self.attributeName(rendering.optional(nameTemplate, "attributes"))
            let value = rendering.optional(valueTemplate, "attributes.\(nameTemplate.source)")
            attributes.removeAll { $0.name == name }
            if !name.isEmpty && !value.isEmpty { attributes.append((name, value)) }
        }
        while Self.size(attributes) > Self.maxMessageLength / 2, let last = attributes.popLast() {
            rendering.warn("Omitted an attribute that is too large", [LogField("name", last.name)])
        }
        return attributes
    }

    /// Returns a name that Amazon accepts: ASCII letters, digits, `_`, `-` and single periods. Any other
    /// character becomes `_`.
    private static func attributeName(_ text: String) -> String {
        let isName = { (character: Character) in
            character.isASCII && (character.isLetter || character.isNumber) || "_-.".contains(character)
        }
        return String(text.map { isName($0) ? $0 : "_" }).split(separator: ".").joined(separator: ".")
    }

    /// How much attributes count towards the size of a message: names, types and values, in bytes.
    private static func size(_ attributes: [(name: String, value: String)]) -> Int {
        attributes.reduce(0) { $0 + $1.name.utf8.count + "String".utf8.count + $1.value.utf8.count }
    }

    /// The name under which the notification log stores the deduplication ID of the group's last message.
    private static let lastID = "snsDeduplicationId"

    /// Returns the ID for a FIFO topic, which drops a message if it has seen the same ID within five minutes.
    /// All attempts for a notification have the same ID, on every node. The group's next notification gets a
    /// different one, because the previous ID is part of the hash.
    private static func deduplicationID(_ notification: Notification) -> String {
        var parts = notification.alerts.map { alert in
            let start = alert.startsAt
            return "\(alert.fingerprint) \(alert.isResolved) \(start.seconds).\(start.nanoseconds)"
        }.sorted()
        if case .text(let last)? = notification.receiverValues.first(where: { $0.key == lastID })?.value {
            parts.append(last)
        }
        return Hex.encode(Digest.sha256(([notification.groupKey] + parts).joined(separator: "\n")))
    }

    /// Returns the longest prefix of at most `count` bytes that ends on a UTF-8 character boundary.
    private static func wholeCharacters(_ text: [UInt8], atMost count: Int) -> [UInt8] {
        var end = count
        while end > 0 && text[end] & 0xC0 == 0x80 { end -= 1 }
        return Array(text[..<end])
    }
}

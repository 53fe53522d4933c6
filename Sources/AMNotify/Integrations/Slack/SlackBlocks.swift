internal import AMConfig
internal import AMText

/// The templates of the setting `blocks`. Only the outline of the result is checked, because Slack keeps
/// adding kinds of blocks.
enum SlackBlocks: Sendable {
    /// A list whose strings are templates, and stay strings.
    case list(TemplatedYAML)
    /// One template that renders the list as JSON.
    case json(MessageTemplate)

    static let key = "blocks"
    /// The number of blocks in a message. Source: Slack, "Blocks".
    private static let allowedCount = 1...50
    /// Real blocks have about ten levels.
    private static let maxJSONDepth = 100

    /// Returns nil if `blocks` is not set.
    init?(_ setting: YAMLValue, _ resources: IntegrationResources) {
        switch setting {
        case .null: return nil
        case .text(let source): self = .json(resources.text(source))
        default: self = .list(TemplatedYAML(setting, resources))
        }
    }

    /// Returns the blocks. If they are invalid, reports why and returns none.
    func rendered(_ rendering: Rendering) -> [JSONValue] {
        do throws(DeliveryFailure) {
            return try Self.blocks(in: try value(rendering.bytes))
        } catch {
            rendering.note(error, in: Self.key)
            return []
        }
    }

    /// Returns the JSON that the templates produce, which `blocks(in:)` validates.
    func value(_ render: (MessageTemplate) throws(DeliveryFailure) -> [UInt8]) throws(DeliveryFailure)
        -> JSONValue
    {
        switch self {
        case .list(let list):
            return try list.rendered(reading: .text) { (template) throws(DeliveryFailure) in
                GoUTF8.string(try render(template))
            }
        case .json(let template):
            let bytes = try render(template)
            do throws(JSONError) {
                return try JSONValue(parsing: bytes, maximumDepth: Self.maxJSONDepth)
            } catch {
                throw DeliveryFailure("invalid JSON at byte \(error.offset): \(error.text)", mayRetry: false)
            }
        }
    }

    static func blocks(in value: JSONValue) throws(DeliveryFailure) -> [JSONValue] {
        guard let blocks = value.array else {
            throw DeliveryFailure("the JSON must be a list of blocks, in square brackets", mayRetry: false)
        }
        guard allowedCount.contains(blocks.count) else {
            throw DeliveryFailure(
                "a message needs 1 to \(allowedCount.upperBound) blocks, not \(blocks.count)", mayRetry: false
            )
        }
        if let index = blocks.firstIndex(where: { ($0["type"]?.string ?? "").isEmpty }) {
            throw DeliveryFailure("blocks[\(index)] is not an object with a type", mayRetry: false)
        }
        return blocks
    }

    /// The texts in a rendered block, as `mrkdwn`. Other texts are escaped, so that quoting them mentions
    /// nobody.
    static func texts(in value: JSONValue) -> [String] {
        if let text = value["text"]?.string {
            return [value["type"]?.string == "mrkdwn" ? text : TextMarkup.slack.escape(text)]
        }
        let members: [JSONValue] = value.array ?? value.object?.map { $0.1 } ?? []
        return members.flatMap { texts(in: $0) }
    }
}

extension TemplateFailure {
    /// Whether Slack's ordinary message is sent instead of the configured blocks.
    package var isBlocksFallback: Bool { field == SlackBlocks.key }
}

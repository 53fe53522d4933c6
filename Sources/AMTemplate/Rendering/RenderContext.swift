package import AMText

/// The limits of one rendering.
package struct RenderLimits: Sendable {
    /// The maximum number of steps. Each instruction is one step, and large values cost extra steps.
    package var steps: Int
    /// The maximum length of the output and of each intermediate string, in bytes.
    package var output: Int
    /// The maximum depth of nested template calls.
    package var depth: Int

    package init(steps: Int, output: Int, depth: Int) {
        self.steps = steps
        self.output = output
        self.depth = depth
    }

    /// The maximum total length of all strings that functions return, in bytes. `output` limits only each
    /// single string, so a template could otherwise fill the memory with many long strings.
    var texts: Int { output > .max / 5 ? .max : 5 * output }

    /// The default limits, high enough for any realistic message.
    /// Source: the depth is that of Go text/template exec.go maxExecDepth.
    package static let standard = RenderLimits(steps: 10_000_000, output: 64 << 20, depth: 100_000)
}

/// The state of a rendering that functions can access.
package final class RenderContext {
    /// The time that the template function `now` returns.
    package let now: Timestamp
    /// The top-level data that was passed to the template.
    package let data: TemplateValue
    /// Extra state that the caller passes to its own template functions. This module does not use it.
    package let attachment: AnyObject?
    /// Whether a missing field evaluates to the empty string, which then behaves like an empty map or list.
    /// This is for the templates of inbound webhooks; notification templates follow Go's rules instead.
    let isMissingEmpty: Bool
    /// Counts field lookups if `isMissingEmpty` is set. Inbound webhooks use the counts to detect a request
    /// body that lacks the fields that their templates expect. A lookup that returns a map is not counted.
    package var fields = (found: 0, missing: 0)
    /// The number of output bytes that failed renderings have discarded.
    var discardedBytes = 0
    /// The limits. `steps` counts down, and is shared by all renderings that use this context.
    var limits: RenderLimits
    /// The remaining budget for strings that functions return, in bytes.
    private var stringBytesLeft: Int
    /// The number of nested renderings.
    var nesting = 0

    /// The limit on `nesting`, because each rendering uses the thread's stack.
    static let maximumNesting = 100

    package init(
        data: TemplateValue, now: Timestamp, limits: RenderLimits,
        attachment: AnyObject? = nil, isMissingEmpty: Bool = false
    ) {
        self.now = now
        self.data = data
        self.limits = limits
        stringBytesLeft = limits.texts
        self.attachment = attachment
        self.isMissingEmpty = isMissingEmpty
    }
}

extension RenderContext {
    /// The maximum depth of nested lists, because printing and freeing them uses the stack. Real values have
    /// a few levels.
    private static let maximumValueDepth = 500
    /// The maximum length of regular expressions and time layouts in bytes, because their parsed form needs
    /// many times as much memory.
    private static let maximumPattern = 1 << 20

    /// Checks the length of a string that is used as a pattern or layout.
    /// - Throws: An error if it is too long.
    package static func pattern(_ text: TemplateText) throws(TemplateCallError) -> TemplateText {
        if text.count > maximumPattern {
            throw TemplateCallError(
                "exceeded maximum size of patterns and layouts (\(maximumPattern) bytes)", .limit)
        }
        return text
    }

    /// Whether the budget for steps or strings is used up, so that no further rendering can succeed.
    package var isExhausted: Bool { limits.steps < 0 || stringBytesLeft < 0 }

    package func takeDiscardedBytes() -> Int {
        defer { discardedBytes = 0 }
        return discardedBytes
    }

    /// Counts a field in `fields`.
    /// - Returns: Its value, or the empty string if it is missing.
    package func counted(field value: TemplateValue?) -> TemplateValue {
        switch value {
        case nil, .nothing, .null: fields.missing += 1
        case .map: break
        default: fields.found += 1
        }
        return value ?? .text("")
    }

    /// The maximum size of each string, in bytes.
    package var textLimit: Int { limits.output }

    /// Counts a function's result against the limits. Its size reduces the remaining steps. If it is a
    /// string, its length also reduces `stringBytesLeft`.
    func chargeResult(_ result: TemplateValue) throws(TemplateCallError) {
        try charge(result)
        guard case .string(let text, _) = result else { return }
        stringBytesLeft -= text.count
        if stringBytesLeft < 0 {
            throw TemplateCallError("exceeded maximum size of all texts (\(limits.texts) bytes)", .limit)
        }
    }

    /// Subtracts steps in proportion to the size of a value, so that a short template cannot do much work on
    /// large values.
    /// - Throws: An error if the value is too large.
    func charge(_ value: TemplateValue) throws(TemplateCallError) {
        if value.depth > Self.maximumValueDepth {
            throw TemplateCallError("exceeded maximum depth of values (\(Self.maximumValueDepth))", .limit)
        }
        switch value {
        case .string(let text, _):
            let count = text.count
            if count > limits.output {
                throw TemplateCallError("exceeded maximum text size (\(limits.output) bytes)", .limit)
            }
            limits.steps -= count >> 6
        case .list(let list): limits.steps -= list.elements.count >> 2
        case .map(let map): limits.steps -= map.entries.count >> 2
        default: break
        }
    }
}

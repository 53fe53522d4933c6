package import AMText

package enum LogLevel: Int, Sendable, Comparable, CaseIterable {
    case debug, info, warn, error
    package static func < (a: LogLevel, b: LogLevel) -> Bool { a.rawValue < b.rawValue }
}

package enum LogValue: Sendable, Equatable {
    case text(String)
    case int(Int)
    case bool(Bool)
    case duration(GoDuration)
    /// A list, printed `[a b]`.
    case list([String])
}

package struct LogField: Sendable, Equatable {
    package var key: String
    package var value: LogValue
    package init(_ key: String, _ value: LogValue) {
        self.key = key
        self.value = value
    }
    package init(_ key: String, _ text: String) { self.init(key, .text(text)) }
}

/// A log line as a value, so that code without I/O can return it. The server or `amtool` writes it.
package struct LogLine: Sendable {
    package var level: LogLevel
    /// The value of `component=…`. If empty, the field is omitted.
    package var component: String
    package var message: String
    /// In printing order.
    package var fields: [LogField]
    /// Where in the source code it was created, for the field `source`.
    package var file: StaticString
    package var line: UInt

    package init(
        _ level: LogLevel, _ message: String, component: String = "", _ fields: [LogField] = [],
        file: StaticString = #fileID, line: UInt = #line
    ) {
        self.level = level
        self.component = component
        self.message = message
        self.fields = fields
        self.file = file
        self.line = line
    }
}

extension LogLine: Equatable {
    /// Compares everything but the location in the source code.
    package static func == (a: LogLine, b: LogLine) -> Bool {
        a.level == b.level && a.component == b.component && a.message == b.message && a.fields == b.fields
    }
}

package import AMText

/// One operation of a trace, as OpenTelemetry describes it.
package struct TraceSpan: Sendable {
    /// The raw values match OTLP.
    package enum Kind: UInt64, Sendable {
        case `internal` = 1
        case server, client, producer
    }

    package enum Value: Sendable, Equatable {
        case text(String)
        case int(Int)
        case bool(Bool)
        case texts([String])
    }

    package typealias Attributes = [String: Value]

    package struct Event: Sendable {
        package let name: String
        package let attributes: Attributes
    }

    package let name: String
    package let context: TraceContext
    /// The id of the parent span, or empty for the first span of a trace.
    package let parentID: [UInt8]
    package let start: Timestamp
    package var end: Timestamp
    package var kind = Kind.internal
    package var attributes: Attributes = [:]
    package private(set) var events: [Event] = []
    /// Why the operation failed, or nil if it succeeded.
    package var failure: String?

    package init(_ name: String, _ context: TraceContext, parent: TraceContext?, at start: Timestamp) {
        self.name = name
        self.context = context
        self.start = start
        parentID = parent?.spanID ?? []
        end = start
    }

    package mutating func addEvent(_ name: String, _ attributes: Attributes = [:]) {
        events.append(Event(name: name, attributes: attributes))
    }
}

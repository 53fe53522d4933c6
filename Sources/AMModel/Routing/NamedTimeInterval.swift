/// A named time interval: active when any of its elements contains the moment.
package struct NamedTimeInterval: Sendable {
    package var name: String
    package var elements: [TimeInterval]
    package init(name: String, elements: [TimeInterval]) {
        self.name = name
        self.elements = elements
    }
}

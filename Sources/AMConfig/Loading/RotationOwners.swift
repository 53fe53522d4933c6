internal import AMText

/// Maps each source location inside an `on_call` to its receiver. Errors about rotations include the receiver
/// and the line in their message, because the log and most commands show only the message.
struct RotationOwners {
    private let locations: SourceLocations
    private var names: [SourceLocation: String] = [:]

    init(_ document: YAMLDocument) {
        locations = SourceLocations(document)
        let receivers = ConfigPath().key("receivers")
        guard let list = locations.node(at: receivers) else { return }
        var visited = Set<Int32>()
        for index in document.nodes[Int(list)].children.indices {
            let path = receivers.index(index).key("on_call")
            guard let key = locations.location(of: path), let rotations = locations.node(at: path),
                let name = locations.text(at: receivers.index(index).key("name"))
            else { continue }
            names[key] = name
            // A rotation that several receivers share through an alias is attributed to the first of them.
            var open = [rotations]
            while let next = open.popLast() {
                guard visited.insert(next).inserted else { continue }
                names[SourceLocation(document.nodes[Int(next)])] = name
                open += document.nodes[Int(next)].children
            }
        }
    }

    /// Returns the error with the receiver and the line added to each problem that concerns a rotation.
    func named(in error: ConfigError) -> ConfigError {
        guard error.parts.isEmpty else {
            var listing = ConfigError.listing(error.parts.map { named(in: $0) })
            listing.location = error.location
            return listing
        }
        guard let location = error.location, let name = owner(of: error, at: location) else { return error }
        return error.with(
            text: "\(error.text) (on_call of receiver \(Quote.quote(name)), line \(location.line))")
    }

    private func named(in part: ConfigError.Part) -> ConfigError.Part {
        guard let name = names[part.location] else { return part }
        return ConfigError.Part(
            location: part.location, text: "\(part.text) (on_call of receiver \(Quote.quote(name)))",
            advice: part.advice)
    }

    /// Returns the receiver whose `on_call` the error is about. The error's path is preferred to its
    /// location, because the location may be in a YAML anchor that other receivers use too.
    private func owner(of error: ConfigError, at location: SourceLocation) -> String? {
        guard let steps = error.path?.steps else { return names[location] }
        guard steps.count > 2, steps[0] == .key("receivers"), steps[2] == .key("on_call") else { return nil }
        return locations.text(at: ConfigPath([steps[0], steps[1], .key("name")]))
    }
}

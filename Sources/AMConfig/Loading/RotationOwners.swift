internal import AMText

/// Maps each source location inside an `on_call` to its receiver. Errors about rotations include the receiver
/// and the line in their message, because the log and most commands show only the message.
struct RotationOwners {
    private let places: SourceLocations
    private var names: [SourceLocation: String] = [:]

    init(_ document: YAMLDocument) {
        places = SourceLocations(document)
        let receivers = ConfigPath().key("receivers")
        guard let list = places.node(at: receivers) else { return }
        var visited = Set<Int32>()
        for index in document.nodes[Int(list)].children.indices {
            let path = receivers.index(index).key("on_call")
            guard let key = places.place(of: path), let rotations = places.node(at: path),
                let name = places.text(at: receivers.index(index).key("name"))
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
            listing.place = error.place
            return listing
        }
        guard let place = error.place, let name = owner(of: error, at: place) else { return error }
        return error.with(
            text: "\(error.text) (on_call of receiver \(Quote.quote(name)), line \(place.line))")
    }

    private func named(in part: ConfigError.Part) -> ConfigError.Part {
        guard let name = names[part.place] else { return part }
        return ConfigError.Part(
            place: part.place, text: "\(part.text) (on_call of receiver \(Quote.quote(name)))",
            advice: part.advice)
    }

    /// Returns the receiver whose `on_call` the error is about. The error's path is preferred to its
    /// location, because the location may be in a YAML anchor that other receivers use too.
    private func owner(of error: ConfigError, at place: SourceLocation) -> String? {
        guard let steps = error.path?.steps else { return names[place] }
        guard steps.count > 2, steps[0] == .key("receivers"), steps[2] == .key("on_call") else { return nil }
        return places.text(at: ConfigPath([steps[0], steps[1], .key("name")]))
    }
}

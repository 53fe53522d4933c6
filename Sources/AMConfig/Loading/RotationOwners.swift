internal import AMText

/// Knows which places of a file belong to the `on_call` of which receiver. Errors about rotations name both
/// in their text, which is all that the log and most commands show.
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
            // What several receivers share through an alias belongs to the first.
            var open = [rotations]
            while let next = open.popLast() {
                guard visited.insert(next).inserted else { continue }
                names[SourceLocation(document.nodes[Int(next)])] = name
                open += document.nodes[Int(next)].children
            }
        }
    }

    /// The error with the receiver and the line of each problem that is about a rotation.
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

    /// A path decides, if the error has one: its place may be an anchor that others use too.
    private func owner(of error: ConfigError, at place: SourceLocation) -> String? {
        guard let steps = error.path?.steps else { return names[place] }
        guard steps.count > 2, steps[0] == .key("receivers"), steps[2] == .key("on_call") else { return nil }
        return places.text(at: ConfigPath([steps[0], steps[1], .key("name")]))
    }
}

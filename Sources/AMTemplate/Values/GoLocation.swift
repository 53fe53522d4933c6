package import AMText

/// A Go `*time.Location`, the time zone of a `time.Time`.
package final class GoLocation: TemplateObject {
    private enum Kind { case utc, local, other }

    private let kind: Kind
    /// The rules of the zone. Its name is the location's name, empty for a fixed offset.
    let zone: Zone

    private init(_ kind: Kind, _ zone: Zone) {
        self.kind = kind
        self.zone = zone
    }

    /// Creates a location for a zone that was loaded by name. Go considers two such locations different even
    /// if their names are equal.
    package convenience init(_ zone: Zone) { self.init(.other, zone) }

    /// Creates a location with a fixed offset, as parsed from a string. Without an abbreviation, the offset
    /// is printed instead.
    package convenience init(offsetSeconds: Int, abbreviation: String = "") {
        self.init(
            .other, Zone(fixed: abbreviation, offsetSeconds: offsetSeconds, abbreviation: abbreviation))
    }

    package static let utc = GoLocation(.utc, .utc)
    /// The location `Local` for a server whose time zone is UTC. As in Go, it is not equal to `utc`.
    package static let localUTC = GoLocation.local(.utc)

    /// The server's location.
    package static func local(_ zone: Zone) -> GoLocation { GoLocation(.local, zone.named("Local")) }

    /// Finds a location by name, like the function `tz`: empty means UTC, `Local` the server's own.
    /// Source: Go time.LoadLocation.
    /// - Throws: `unknown time zone X` and similar.
    package static func named(
        _ name: String, in database: ZoneDatabase
    ) throws(TimeError) -> GoLocation {
        switch name {
        case "", "UTC": utc
        case "Local": local(database.local)
        default: GoLocation(try database.zone(named: name))
        }
    }

    /// The name, like Go's `String`: `UTC`, `Local`, `Europe/Paris`; empty for a fixed offset.
    package var name: String { zone.name }

    /// Whether Go considers both equal: the same object, or equal fixed offsets.
    func isSame(as other: GoLocation) -> Bool {
        if self === other { return true }
        guard kind == other.kind else { return false }
        if kind != .other { return true }
        guard zone.isFixed, other.zone.isFixed, name.utf8.elementsEqual(other.name.utf8) else { return false }
        return zone.offset(at: .epoch) == other.zone.offset(at: .epoch)
    }

    var isUTC: Bool { kind == .utc }

    /// The location in Go syntax.
    var goText: String {
        switch kind {
        case .utc: "time.UTC"
        case .local: "time.Local"
        case .other: "time.Location(\(TimeError.quote(name.utf8)))"
        }
    }

    package var type: TemplateType { .location }

    /// Templates cannot read the fields.
    package func field(_ index: Int) -> TemplateValue { .nothing }
}

extension TemplateType {
    /// `*time.Location`.
    package static let location = TemplateType(
        "*time.Location", .structure,
        methods: [
            TemplateMethod("String") { receiver, _, _ in .text(locationName(receiver)) }
        ],
        traits: TemplateTraits(
            text: { TemplateText(locationName($0)) },
            isEqual: { a, b in
                guard case .object(let x as GoLocation) = a, case .object(let y as GoLocation) = b else {
                    return false
                }
                return x.isSame(as: y)
            }))

    private static func locationName(_ value: TemplateValue) -> String {
        guard case .object(let location as GoLocation) = value else { return "" }
        return location.name
    }
}

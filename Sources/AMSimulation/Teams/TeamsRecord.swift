internal import AMCore

/// What the users and clients of teams did, and what they saw.
/// All times are in seconds of the run, and all lists are in chronological order.
struct TeamsRecord {
    /// A request that returned the id of a silence, and the period that it asked for.
    struct Acknowledgement {
        var id: String
        var machine: Int
        /// The message whose link made the silence.
        var message: ReceivedNotification
        var span: Range<Double>
    }
    struct Mute {
        var id: String
        var alert: Fingerprint
        var span: Range<Double>
    }
    /// A firing alert as the API of a node showed it.
    struct Sighting {
        var second: Double
        var machine: Int
        /// A silence that suppresses it and is none of `mutes`.
        var heldBy: String?
    }

    var presses: [Acknowledgement] = []
    var extensions: [Acknowledgement] = []
    var mutes: [Mute] = []
    var sightings: [Fingerprint: [Sighting]] = [:]
}

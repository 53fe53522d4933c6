internal import AMCore

/// What the users and clients of teams did, and what they saw.
/// All times are in seconds of the run, and all lists are in chronological order.
struct TeamsRecord {
    /// A successful request to create or extend an acknowledgement, with the silence's id and the requested
    /// period.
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
        /// The id of the acknowledgement that suppresses it, if any. The silences in `mutes` do not count.
        var heldBy: String?
    }

    var presses: [Acknowledgement] = []
    var extensions: [Acknowledgement] = []
    var mutes: [Mute] = []
    var sightings: [Fingerprint: [Sighting]] = [:]
}

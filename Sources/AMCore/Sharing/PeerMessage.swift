package import AMGossip
package import AMText

/// A message by which AMServer nodes share alerts. It has the sending node's status, what it knows of alerts,
/// and where two nodes differ. It is sent on streams of the gossip protocol under its own key, and only to
/// nodes whose metadata says that they are AMServer nodes. `AlertSharing` defines the terms.
package struct PeerMessage: Sendable, Hashable {
    /// The key of these messages.
    package static let key = "amserver"

    /// What the sender knows of one alert.
    package struct Record: Sendable, Hashable {
        package var fingerprint: Fingerprint
        package var body: AlertBody?
        /// When the details in `body` were last posted, or nil if the time must be taken from the registers.
        package var detailsAt: HybridStamp?
        /// Each node's version of the alert. There are at most `AlertRegisters.limit`.
        package var registers: [Register]

        package init(fingerprint: Fingerprint, body: AlertBody?, registers: [Register]) {
            self.fingerprint = fingerprint
            self.body = body
            self.registers = registers
        }
    }

    /// An `AlertRegister` (one node's version of an alert) as it is sent.
    package struct Register: Sendable, Hashable {
        /// The node whose version this is, as an index into `PeerMessage.names`.
        package var origin: Int
        package var stamp: HybridStamp
        package var details: UInt64
        package var times: AlertTimes
        package var followsResolution: Bool

        package init(
            origin: Int, stamp: HybridStamp, details: UInt64, times: AlertTimes,
            followsResolution: Bool = false
        ) {
            self.origin = origin
            self.stamp = stamp
            self.details = details
            self.times = times
            self.followsResolution = followsResolution
        }
    }

    /// An alert, with a hash of what the sending node knows about it.
    package struct Mark: Sendable, Hashable {
        package var fingerprint: Fingerprint
        package var mark: UInt64

        package init(fingerprint: Fingerprint, mark: UInt64) {
            self.fingerprint = fingerprint
            self.mark = mark
        }
    }

    /// Says that new annotations or a new URL (the details) were posted to the sending node. It has only
    /// their hash; a peer that lacks them requests them.
    package struct Offer: Sendable, Hashable {
        package var fingerprint: Fingerprint
        package var details: UInt64
        /// When the details were posted, as a `HybridStamp.wall`.
        package var postedAt: Int64

        /// The encoded size of an offer in bytes.
        static let size = 24

        package init(fingerprint: Fingerprint, details: UInt64, postedAt: Int64) {
            self.fingerprint = fingerprint
            self.details = details
            self.postedAt = postedAt
        }
    }

    /// Counts the alerts that are posted to other nodes, but have not been posted to the sending node for a
    /// long time.
    package struct MissingSenders: Sendable, Hashable {
        package var alerts: Int
        /// The nodes that these alerts are posted to, as indices into `PeerMessage.names`.
        package var via: [Int]

        package init(alerts: Int = 0, via: [Int] = []) {
            self.alerts = alerts
            self.via = via
        }
    }

    /// Says that the message's records are alerts in their resolve grace (`GraceTransfer`).
    package struct GraceChunk: Sendable, Hashable {
        /// The `graceRequest` that this responds to, and the one for the next chunk, or 0 if there is none.
        package var start: UInt32
        package var next: UInt32 = 0
        /// In the last chunk: for how long there may be such alerts that the sending node cannot supply.
        package var incompleteFor = GoDuration.zero

        package init(start: UInt32) { self.start = start }

        var isLast: Bool { next <= start }
    }

    /// Marks the messages of one step of an `InitialFetch`. Without a digest, marks or wanted alerts, the message
    /// says that the step is over and all its records have arrived.
    package struct FetchStep: Sendable, Hashable {
        /// Chosen by the new node, so that it can ignore responses to an earlier step.
        package var number: UInt64
        /// With the digest, the first bucket to compare. Otherwise the first bucket of the next step, or
        /// `PeerMessage.buckets` if there is none.
        package var bucket: Int
        /// Whether the responding node was itself still fetching the alerts, in this or an earlier step.
        package var isPeerFetching = false

        package init(number: UInt64, bucket: Int) { (self.number, self.bucket) = (number, bucket) }
    }

    /// The handshake with a node that is not yet known to belong to the same `Installation`.
    package enum Greeting: Sendable, Hashable {
        /// The sender has run since this time.
        case running(since: Timestamp)
        /// The sender accepts the installation with this ID as its own.
        case accepts(UInt64)
    }

    /// The number of buckets into which alerts are divided for a comparison. A hash of an alert's fingerprint
    /// determines its bucket.
    package static let buckets = 1024

    /// The sender.
    package var from: NodeName
    /// The hash of the sender's configuration file.
    package var configuration: UInt64 = 0
    /// The ID of the sender's `Installation`, or 0 if it shares with every node.
    package var installation: UInt64 = 0
    package var greeting: Greeting?
    /// The sender's clock when the message was written.
    package var wall = Timestamp.epoch
    /// Whether the sender is shutting down gracefully.
    package var isLeaving = false
    package var missingSenders = MissingSenders()
    /// Nodes that other fields refer to, so that each name is written once.
    package var names: [NodeName] = []
    package var records: [Record] = []
    /// Begins a comparison of alerts: for each bucket, the sum of the `Mark` hashes of its firing alerts.
    /// Empty, or `buckets` numbers.
    package var digest: [UInt64] = []
    /// The response to a digest: the buckets that differ, in ascending order and without duplicates. `marks`
    /// lists their firing alerts.
    package var markedBuckets: [Int] = []
    package var marks: [Mark] = []
    /// Alerts whose records the sender asks for.
    package var wanted: [Fingerprint] = []
    /// How many more times the comparison may be repeated if the differences do not fit into one exchange. With
    /// records, 1 says that a comparison has asked for them.
    package var steps = 0
    /// Offers, and the number that the response to them must quote.
    package var offers: [Offer] = []
    package var offerNumber: UInt64 = 0
    /// The `offerNumber` that this message responds to (0 for none), and the alerts whose details the sender
    /// requests.
    package var repliedNumber: UInt64 = 0
    package var accepted: [Fingerprint] = []
    /// Requests the recipient's alerts that are in their resolve grace, from this slot on.
    package var graceRequest: UInt32?
    package var graceChunk: GraceChunk?
    package var fetchStep: FetchStep?

    package init(from: NodeName) { self.from = from }

    package static func bucket(of fingerprint: Fingerprint) -> Int {
        Int(AlertRegisters.mix(fingerprint.rawValue) % UInt64(buckets))
    }
}

import AMText

/// What `AlertSharing` keeps for each alert: the version of each node (its *register*), and what still has to
/// be sent. An alert's *details* are its annotations and generator URL.
struct SharedAlert: Sendable {
    // The fields are ordered to avoid padding.

    let fingerprint: Fingerprint
    /// The register of each node, as it is shared with the peers. A new register of this node stays in
    /// `pending` until it is sent, and then moves here.
    var registers = AlertRegisters()
    /// The hash of the details that this node has.
    private(set) var details: UInt64
    /// The hash by which nodes compare the alert, or 0 if the other nodes do not know the alert.
    var mark: UInt64 = 0
    /// The number of the last batch that contained a change of this alert.
    var batch: UInt64 = 0
    /// The current register of this node, if the others do not know it yet.
    var pending: AlertRegister?
    /// When these details were last posted to any node, as far as this node knows.
    var detailsAt = HybridStamp(wall: 0)
    /// When this node learned of the alert, in seconds of the steady clock.
    var knownSince: Int32
    /// The `endsAt` that results from `registers`. If `isWithheld` is set, it is instead the time until which
    /// this node asks the peers for their copy of the alert.
    var sharedEndsAt = Timestamp.zero
    /// When a sender last posted the alert to this node, in seconds of the steady clock.
    var postedAt: Int32
    /// Whether the alert is withheld from the peers, because this node's copy may be outdated after a restart
    /// or a pause. A withheld alert has no registers, so it is never sent.
    private(set) var isWithheld = false
    /// Whether this node has yet to send the alert's labels and details, which the peers may lack.
    var needsBody = true
    /// Whether a sender posted the details to this node.
    private(set) var wasPosted = false
    /// Whether the alert is waiting to be sent, and whether it has a real change rather than only a later
    /// `endsAt`.
    var isQueued = false
    var isChanged = false
    /// Whether sending its later `endsAt` is postponed (see `AlertSharing.delayed`).
    var isDelayed = false
    /// Whether this node's register was sent to another node.
    var isOwnSent = false
    /// How many updates of the alert have come from other nodes since `postedAt`. Saturates at `UInt8.max`.
    var refreshes: UInt8 = 0

    init(_ fingerprint: Fingerprint, details: UInt64, at now: SteadyTime) {
        self.fingerprint = fingerprint
        self.details = details
        knownSince = Self.second(of: now)
        postedAt = knownSince
    }

    static func second(of moment: SteadyTime) -> Int32 { Int32(clamping: moment.nanoseconds / 1_000_000_000) }

    /// The newest stamp among `detailsAt`, `registers` and `pending`.
    @inline(always)
    var newest: HybridStamp {
        max(detailsAt, max(registers.newest ?? detailsAt, pending?.stamp ?? detailsAt))
    }

    /// Whether nodes include the alert when they compare their alerts. Resolved alerts are left out.
    @inline(always)
    func isCompared(at moment: Timestamp) -> Bool { mark != 0 && sharedEndsAt > moment }

    /// Withholds a new entry from the peers (see `isWithheld`), and asks for their copy until `end`.
    ///
    /// Nodes compare an alert by its `mark`, which is set to a hash of the fingerprint alone. A peer that
    /// withholds the alert too has the same mark, so nothing is exchanged. A peer that has registers of the
    /// alert has a different mark, so this node requests that peer's copy.
    mutating func withhold(lastPost: HybridStamp, askingUntil end: Timestamp) {
        isWithheld = true
        (detailsAt, sharedEndsAt) = (lastPost, end)
        mark = max(AlertRegisters.mix(fingerprint.rawValue), 1)
    }

    /// Stops withholding the alert, and clears the `mark` and `sharedEndsAt` that `withhold` set. Call before
    /// the alert gets its first register, because `updateMarkAndEnd` skips a withheld alert.
    mutating func confirm() { (isWithheld, mark, sharedEndsAt) = (false, 0, .zero) }

    /// Recomputes `mark` and `sharedEndsAt` from `registers`, unless the alert is withheld.
    ///
    /// The mark includes a hash of the details. A node often has newer details that no peer
    /// needs, and these must not make the marks differ. So the mark uses the details hash of the newest
    /// register. But if this node's details are older than that register, the mark uses their hash, so that a
    /// comparison finds the outdated details.
    mutating func updateMarkAndEnd(_ origins: borrowing OriginTable) {
        guard !isWithheld else { return }
        let shared = registers.effective(pending: nil, origins)
        let shown = hasNewestDetails ? shared?.details : nil
        mark = registers.mark(fingerprint, details: shown ?? details, origins)
        sharedEndsAt = shared?.times.endsAt ?? .zero
    }

    /// Moves this node's unsent register from `pending` to `registers`. The caller does the actual sending.
    mutating func sendPending(_ origins: borrowing OriginTable) {
        guard let own = pending else { return }
        pending = nil
        _ = registers.put(own, origins)
        updateMarkAndEnd(origins)
    }

    /// The registers with which this node sends its own update. If the record has a body (labels and details),
    /// a peer that lacks the alert creates it from the record. So it also gets the registers that are newer
    /// than this node's, because they may show that the alert is resolved.
    func registersToAnnounce(withBody: Bool) -> ArraySlice<AlertRegister> {
        let sinceOwn = registers.all.drop { $0.origin != OriginTable.own }
        return sinceOwn.prefix(withBody ? sinceOwn.count : 1)
    }

    /// Limits the `endsAt` of this node's unsent register (`pending`) to the time of the alert's resolution,
    /// if a peer has received that resolution since.
    ///
    /// Merging keeps the earliest `startsAt` while an alert fires. So if the unsent register still fired when
    /// the next incident begins, that incident could get the old `startsAt`. The peers cannot prevent this,
    /// because they do not have the unsent register.
    mutating func endSupersededPost() {
        guard let own = pending, let last = registers.all.last, own.stamp < last.stamp,
            last.times.isEndedBySender, own.times.startsAt < last.times.endsAt
        else { return }
        pending?.times.endsAt = min(own.times.endsAt, last.times.endsAt)
    }

    // MARK: Details

    /// Whether this node's details were posted no earlier than the newest update in `registers`.
    @inline(always)
    var hasNewestDetails: Bool { registers.newest.map { $0 <= detailsAt } ?? true }

    var hasDetailsToOffer: Bool { wasPosted && needsBody }

    /// Whether the details posted to this node differ from those in the newest register that the peers know.
    var hasUnsharedDetails: Bool { hasDetailsToOffer && registers.all.last?.details != details }

    var offer: PeerMessage.Offer {
        PeerMessage.Offer(fingerprint: fingerprint, details: details, postedAt: detailsAt.wall)
    }

    /// Records an update posted to this node, before its register is stored.
    /// - Parameter other: The hash of the posted details, or nil if they are unchanged.
    mutating func updateDetails(_ other: UInt64?, postedAt stamp: HybridStamp) {
        if let other {
            details = other
            needsBody = true
        }
        detailsAt = stamp
        wasPosted = true
    }

    /// Records that the same details were posted again at `stamp`, to this node or to a peer.
    mutating func confirmDetails(at stamp: HybridStamp) { detailsAt = max(detailsAt, stamp) }

    /// Records that its details are replaced by a peer's.
    mutating func adopt(_ other: UInt64, postedAt stamp: HybridStamp) {
        details = other
        detailsAt = stamp
        wasPosted = false
    }
}

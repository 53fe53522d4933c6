import AMGossip
import AMText

/// Offers an alert's new details (annotations and generator URL) to the peers, and sends them only if a peer
/// asks.
///
/// Most alerts have a value in their description, so nearly every update changes their details, and usually
/// the sender posts to every node. So after a short delay a node sends only an *offer*: the hash of the
/// details and the time of the update. A peer requests the details unless it has the same or newer ones by
/// then. This way no node has to know which nodes a sender posts to.
extension AlertSharing {
    /// Queues an offer of an alert's details. Offers are sent together in rounds, every
    /// `SharingLimits.offerRound`.
    mutating func offerSoon(_ slot: AlertSlot) {
        offers.add(slot)
        scheduleOffers()
    }

    /// Schedules offering new peers all details that were never sent. The offers wait for
    /// `SharingLimits.offerRepeat`, so that the new peers can fetch the alerts first.
    mutating func offerAll(to names: [NodeName]) {
        var slots: [AlertSlot] = []
        entries.forEach { slot, entry in
            if entry?.hasDetailsToOffer == true { slots.append(slot) }
        }
        guard !slots.isEmpty else { return }
        offers.expect(names, toReplyAbout: slots, by: now.steady + limits.offerRepeat)
        scheduleOffers()
    }

    private mutating func scheduleOffers() {
        if offerAt == nil { offerAt = now.steady + limits.offerRound }
    }

    /// Ends a round: sends the offers that are due, and repeats those that got no response.
    mutating func sendOffers() {
        offerAt = nil
        let late = offers.takeUnanswered(at: now.steady)
        offer(late.slots, to: peers.filter(late.peers.contains))
        offer(offers.endRound(), to: peers)
        for name in offers.owedReplies.keys.sorted() { sendWithOwedReply(header(), to: name) }
        if !offers.isEmpty { scheduleOffers() }
    }

    private mutating func offer(_ all: [AlertSlot], to names: [NodeName]) {
        guard !names.isEmpty else { return }
        // Meanwhile the details may have been sent or replaced by a peer's, or the alert may be gone.
        let slots = all.filter { entries[$0]?.hasDetailsToOffer == true }
        let maxOffers = max(1, limits.messageBytes / PeerMessage.Offer.size)
        for start in stride(from: 0, to: slots.count, by: maxOffers) {
            let part = Array(slots[start..<min(start + maxOffers, slots.count)])
            var message = header()
            message.offers = part.map { entries[taken: $0].offer }
            message.offerNumber = offers.expect(
                names, toReplyAbout: part, by: now.steady + limits.offerRepeat)
            for name in names { sendWithOwedReply(message, to: name) }
        }
    }

    private mutating func sendWithOwedReply(_ message: PeerMessage, to name: NodeName) {
        var message = message
        message.repliedNumber = offers.owedReplies.removeValue(forKey: name) ?? 0
        send(message, to: [name])
    }

    /// Requests the offered details that this node lacks. If it lacks none, the response is not urgent, and
    /// is sent together with this node's next offers.
    mutating func replyToOffers(of message: PeerMessage, _ reader: AlertReader) {
        var reply = header()
        reply.repliedNumber = message.offerNumber
        for offer in message.offers {
            let slot = reader.alerts.find(offer.fingerprint)
            if slot.map({ lacks(offer, $0) }) ?? true { reply.accepted.append(offer.fingerprint) }
        }
        guard reply.accepted.isEmpty else { return send(reply, to: [message.from]) }
        // A message can carry only one response. So if the peer is still owed an earlier response, send that
        // one now.
        if offers.owedReplies[message.from] != nil { sendWithOwedReply(header(), to: message.from) }
        offers.owedReplies[message.from] = message.offerNumber
        scheduleOffers()
    }

    private mutating func lacks(_ offer: PeerMessage.Offer, _ slot: AlertSlot) -> Bool {
        guard slot < entries.endIndex, entries[slot]?.isWithheld == false else { return true }
        let stamp = HybridStamp(wall: offer.postedAt)
        if entries[taken: slot].details == offer.details {
            guard entries[taken: slot].detailsAt < stamp else { return false }
            let hadNewest = entries[taken: slot].hasNewestDetails
            entries[taken: slot].confirmDetails(at: min(stamp, currentStamp))
            if !hadNewest { entries[taken: slot].updateMarkAndEnd(origins) }
            return false
        }
        return entries[taken: slot].detailsAt.wall <= stamp.wall
    }

    /// Queues the details that a peer requested in response to an offer. All peers get them, so that all have
    /// the same version of the alert.
    mutating func queueAcceptedDetails(_ message: PeerMessage, _ reader: AlertReader) {
        offers.removeUnanswered(message.repliedNumber, of: message.from)
        queueDetails(of: message.accepted.compactMap { reader.alerts.find($0) })
    }

    /// Adds the details of alerts to the next batch, unless they were sent or replaced by a peer's.
    mutating func queueDetails(of slots: [AlertSlot]) {
        for slot in slots where slot < entries.endIndex && entries[slot]?.hasDetailsToOffer == true {
            queue(slot, asNews: true)
        }
        scheduleBatch()
    }

    /// The cluster's current time as a stamp, the timestamp that orders updates across nodes.
    ///
    /// It limits the time at which a peer claims that details were posted. The details that were posted last
    /// win, so details with a time in the future would win over later updates. A record may exceed this limit
    /// up to the stamp of the alert's newest register, because later updates get a stamp after that one.
    var currentStamp: HybridStamp { HybridStamp(now.wall + clock.shift) }
}

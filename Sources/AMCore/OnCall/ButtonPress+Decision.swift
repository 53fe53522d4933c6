package import AMText

/// What a button press does, and the message for the user.
extension ButtonPress {
    package enum Decision: Sendable {
        /// There is nothing to submit.
        case respond(PressResult)
        /// Submit the draft, and make the `PressResult` from the reply.
        case submit(SilenceDraft)
    }

    /// Decides what the press does.
    /// - Parameter sizeLimit: The maximum size of a silence in bytes, or 0 for no limit.
    package func decide(in view: AlertmanagerView, at now: Timestamp, sizeLimit: Int = 0) -> Decision {
        do throws(PressResult) {
            return decide(about: try alerts(in: view, at: now), view.settings, at: now, sizeLimit: sizeLimit)
        } catch {
            return .respond(error)
        }
    }

    /// Returns the alerts of the press's token.
    /// - Throws: The result for the user, if the token is not usable.
    package func alerts(in view: AlertmanagerView, at now: Timestamp) throws(PressResult) -> LinkedAlerts {
        if token == Self.testToken { throw PressResult(.tested, .tested) }
        guard let link = view.settings.ackKeys?.link(from: token) else {
            throw PressResult(.invalid, .invalid(carrier))
        }
        guard now <= link.sentAt + AckLink.lifetime else {
            throw PressResult(.nothingToDo, .expired(carrier))
        }
        return LinkedAlerts(link, in: view, at: now)
    }

    private var carrier: AckNotice.Carrier { channel == .call ? .call : .button }

    func decide(about linked: LinkedAlerts, _ settings: Settings, at now: Timestamp, sizeLimit: Int)
        -> Decision
    {
        if let absence = linked.absence {
            return .respond(PressResult(.nothingToDo, AckNotice(absence, carrier)))
        }
        let end: Timestamp =
            duration(for: linked.receiver, settings).map { now + $0 }
            ?? linked.defaultEnd(from: now, settings)
        let draft = linked.draft(
            by: author.isEmpty ? settings.author(ofReceiver: linked.receiver) : author, via: channel,
            from: now, until: end, sizeLimit: sizeLimit)
        guard let draft else { return .respond(PressResult(.refused, .failed(AckNotice.noMatchers))) }
        return .submit(draft)
    }

    /// Returns `ack_duration`, or nil if it is not set. That is a setting of the integration, but the token names
    /// only the receiver. So this uses the receiver's first integration that has a button and matches
    /// `channel`, such as Slack.
    private func duration(for receiver: String, _ settings: Settings) -> GoDuration? {
        let entries = settings.receivers.first { $0.name.sameBytes(as: receiver) }?.integrations ?? []
        let entry = entries.first { $0.kind == channel.integration && $0.ackDuration != nil }
        return entry?.isAckDurationDefault == true ? nil : entry?.ackDuration
    }
}

extension PressResult {
    /// The result of a draft that was submitted.
    /// - Parameter name: How the notice names the draft's author, if not as recorded.
    package init(_ reply: Reply, to draft: SilenceDraft, naming name: String? = nil) {
        let end = draft.furtherParts.map(\.endsAt).reduce(draft.endsAt, min)
        let isSpoken = draft.annotations[SilenceAnnotation.channel] == AckChannel.call.rawValue
        var held = AckNotice.held(
            by: name ?? draft.createdBy, for: end - draft.startsAt, outlastsPages: draft.outlastsPages,
            isSpoken: isSpoken)
        switch reply {
        case .silence: self.init(.acknowledged, held)
        case .inMemory:
            held.advice += " " + AckNotice.notKept
            self.init(.acknowledged, held)
        case .refused(Alertmanager.nothingToAcknowledge), .notFound, .done, .alerts:
            self.init(.refused, .failed("the alerts have changed meanwhile; try again"))
        case .refused(let text), .forbidden(let text): self.init(.refused, .failed(text))
        case .unavailable(let text): self.init(.unavailable, .failed(text))
        }
    }
}

extension AckNotice {
    /// Why there is nothing to acknowledge.
    package init(_ absence: LinkedAlerts.Absence, _ carrier: Carrier) {
        switch absence {
        case .resolved:
            self.init(
                title: "Nothing fires any more",
                advice: "The alerts of this notification have ended, so there is nothing to acknowledge.")
        case .othersFire:
            self.init(
                title: "This \(carrier) is out of date",
                advice:
                    "Alerts of its group fire, but they began later or were left out of the last notification. "
                    + "Acknowledge them with a later \(carrier) or in the web interface.")
        case .unknown:
            self.init(
                title: "This server does not know these alerts",
                advice: "They may still fire: the server may have been restarted, or its routes changed. "
                    + "Try again in a minute, use a later \(carrier), or look in the web interface.")
        }
    }
}

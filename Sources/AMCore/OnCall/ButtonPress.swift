package import AMText

/// Where a button is.
package enum AckChannel: String, Sendable, CaseIterable {
    case call, slack, telegram, pushover

    /// The kind of integration that sends the button.
    package var integration: String { self == .call ? "twilio" : rawValue }
}

/// Somebody has pressed the button in a message, or a key in a call. It does what a post to the link of that
/// notification does: `decide` says what to submit to the engine, and `PressResult` what to answer.
package struct ButtonPress: Sendable, Equatable {
    package enum Decision: Sendable {
        /// There is nothing to submit.
        case answer(PressResult)
        /// Submit the draft, and make the `PressResult` from the reply.
        case submit(SilenceDraft)
    }

    /// The token of the buttons that `test-receiver` sends. A press is answered, and acknowledges nothing.
    package static let testToken = "test"
    /// Limit: the name of an author. Unit: Unicode scalars.
    package static let longestName = 100
    package static let defaultDuration = GoDuration.hours(1)

    package var token: String
    package var channel: AckChannel
    /// Empty: the token's receiver.
    package var author: String

    package init(token: String, via channel: AckChannel, by author: String = "") {
        self.token = token
        self.channel = channel
        self.author = Truncate.runes(author.trimmingWhiteSpace(), Self.longestName).text
    }

    /// - Parameter sizeLimit: That of silences. Unit: bytes; 0: none.
    package func decide(in view: AlertmanagerView, at now: Timestamp, sizeLimit: Int = 0) -> Decision {
        if token == Self.testToken { return .answer(PressResult(.tested, .tested)) }
        guard let link = view.settings.ackKeys?.link(from: token) else {
            return .answer(PressResult(.invalid, .invalid(carrier)))
        }
        guard now <= link.sentAt + AckLink.lifetime else {
            return .answer(PressResult(.nothingToDo, .expired(carrier)))
        }
        return decide(
            about: LinkedAlerts(link, in: view, at: now), view.settings, at: now, sizeLimit: sizeLimit)
    }

    private var carrier: AckNotice.Carrier { channel == .call ? .call : .button }

    func decide(about linked: LinkedAlerts, _ settings: Settings, at now: Timestamp, sizeLimit: Int)
        -> Decision
    {
        if let absence = linked.absence {
            return .answer(PressResult(.nothingToDo, AckNotice(absence, carrier)))
        }
        let draft = linked.draft(
            by: author.isEmpty ? linked.receiver : author, via: channel, from: now,
            until: now + duration(at: linked.receiver, settings), sizeLimit: sizeLimit)
        guard let draft else { return .answer(PressResult(.refused, .failed(AckNotice.noMatchers))) }
        return .submit(draft)
    }

    /// A token names no entry, so the receiver's first one of this kind with a button decides.
    private func duration(at receiver: String, _ settings: Settings) -> GoDuration {
        let entries = settings.receivers.first { $0.name.sameBytes(as: receiver) }?.integrations ?? []
        let ofKind = entries.filter { $0.kind == channel.integration }
        return ofKind.compactMap(\.ackDuration).first ?? Self.defaultDuration
    }
}

/// What became of a press.
package struct PressResult: Sendable, Equatable {
    package enum Kind: Sendable {
        case acknowledged
        /// The message came from `test-receiver`.
        case tested
        /// None of the server's keys has signed the token.
        case invalid
        /// The token is too old, or finds no alerts.
        case nothingToDo
        case refused
        /// The same press may succeed later.
        case unavailable
    }

    package var kind: Kind
    /// For whoever has pressed. It may contain a person's name, so it must be escaped.
    package var notice: AckNotice

    package init(_ kind: Kind, _ notice: AckNotice) {
        self.kind = kind
        self.notice = notice
    }

    /// The result of a draft that was submitted.
    package init(_ reply: Reply, to draft: SilenceDraft) {
        let end = draft.furtherParts.map(\.endsAt).reduce(draft.endsAt, min)
        let isSpoken = draft.annotations[SilenceAnnotation.channel] == AckChannel.call.rawValue
        var held = AckNotice.held(by: draft.createdBy, for: end - draft.startsAt, isSpoken: isSpoken)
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

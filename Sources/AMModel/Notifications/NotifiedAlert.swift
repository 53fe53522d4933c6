package import AMBytes
package import AMText

/// An alert in a notification.
///
/// The labels, annotations and URL of an alert from the engine stay in the engine's compact encoding. Queued
/// notifications then need a sixth of the memory, and the default webhook and the history need no decoding.
/// Each access to `labels`, `annotations` or `generatorURL` decodes them, so use `decoded` for repeated
/// access.
package struct NotifiedAlert: Sendable {
    private enum Texts: Sendable {
        indirect case decoded(labels: LabelSet, annotations: LabelSet, generatorURL: String)
        case encoded(Indirect<any EncodedAlerts>, index: UInt32)
    }

    package var fingerprint: Fingerprint
    private var texts: Texts
    package var isResolved: Bool
    /// Whether the alert fires, and either the integration has not reported it as firing yet, or it pages
    /// again after a mute or an acknowledgement.
    package var isNew = false
    /// Whether the alert has expired, but counts as firing because its sender may still repeat it.
    package var isUnconfirmed = false
    package var startsAt: Timestamp
    package var startOffset: Int16
    package var endsAt: Timestamp
    package var endOffset: Int16
    /// Stored indirectly to save memory: most alerts have none of its values, and many alerts may be queued.
    private var storedHold: Indirect<Hold>?

    private struct Hold: Sendable {
        var acknowledgedBy: String = ""
        var acknowledgedAt: Timestamp?
        var silence: NotifiedSilence?
    }

    private var hold: Hold {
        get { storedHold?.wrappedValue ?? Hold() }
        set { storedHold = Indirect(wrappedValue: newValue) }
    }

    /// Who has acknowledged the firing alert, or empty if nobody has.
    package var acknowledgedBy: String {
        get { storedHold?.wrappedValue.acknowledgedBy ?? "" }
        set { if newValue != acknowledgedBy { hold.acknowledgedBy = newValue } }
    }

    /// When it was acknowledged. It is set only in a notification that reports that (`notify_acknowledged`).
    package var acknowledgedAt: Timestamp? {
        get { storedHold?.wrappedValue.acknowledgedAt }
        set { hold.acknowledgedAt = newValue }
    }

    /// The silence that mutes the alert. It is set only in a notification that reports the silence
    /// (`notify_silenced`).
    package var silence: NotifiedSilence? {
        get { storedHold?.wrappedValue.silence }
        set { hold.silence = newValue }
    }

    package init(
        fingerprint: Fingerprint, labels: LabelSet, annotations: LabelSet, generatorURL: String,
        times: AlertTimes, isResolved: Bool
    ) {
        let texts = Texts.decoded(labels: labels, annotations: annotations, generatorURL: generatorURL)
        self.init(fingerprint, texts, times, isResolved: isResolved)
    }

    package init(
        _ fingerprint: Fingerprint, index: Int, of all: Indirect<any EncodedAlerts>, times: AlertTimes,
        isResolved: Bool
    ) {
        self.init(fingerprint, .encoded(all, index: UInt32(index)), times, isResolved: isResolved)
    }

    private init(_ fingerprint: Fingerprint, _ texts: Texts, _ times: AlertTimes, isResolved: Bool) {
        self.fingerprint = fingerprint
        self.texts = texts
        startsAt = times.startsAt
        endsAt = isResolved ? times.endsAt : .zero
        startOffset = times.startOffset
        endOffset = times.endOffset
        self.isResolved = isResolved
    }

    package var labels: LabelSet {
        get {
            switch texts {
            case .decoded(let labels, _, _): labels
            case .encoded(let all, let index): all.wrappedValue.labels(of: Int(index))
            }
        }
        set { texts = .decoded(labels: newValue, annotations: annotations, generatorURL: generatorURL) }
    }

    package var annotations: LabelSet {
        get { details.annotations }
        set { texts = .decoded(labels: labels, annotations: newValue, generatorURL: generatorURL) }
    }

    package var generatorURL: String {
        get { details.generatorURL }
        set { texts = .decoded(labels: labels, annotations: annotations, generatorURL: newValue) }
    }

    private var details: (annotations: LabelSet, generatorURL: String) {
        switch texts {
        case .decoded(_, let annotations, let url): (annotations, url)
        case .encoded(let all, let index): all.wrappedValue.details(of: Int(index))
        }
    }

    /// The same alert with its strings decoded.
    package var decoded: NotifiedAlert {
        guard case .encoded = texts else { return self }
        var alert = self
        let (annotations, url) = details
        alert.texts = .decoded(labels: labels, annotations: annotations, generatorURL: url)
        return alert
    }

    /// Appends its labels in the format of `AlertBody`.
    package func appendLabels(to out: inout ByteBuilder) {
        switch texts {
        case .decoded(let labels, _, _): out.append(list: labels)
        case .encoded(let all, let index): all.wrappedValue.appendLabels(of: Int(index), to: &out)
        }
    }

    /// Appends its annotations and generator URL in the format of `AlertBody`.
    package func appendDetails(to out: inout ByteBuilder) {
        switch texts {
        case .decoded(_, let annotations, let url):
            out.append(list: annotations)
            url.withBytes { out.append(text: $0) }
        case .encoded(let all, let index): all.wrappedValue.appendDetails(of: Int(index), to: &out)
        }
    }
}

extension NotifiedAlert: Hashable {
    package static func == (a: NotifiedAlert, b: NotifiedAlert) -> Bool {
        (a.fingerprint, a.isResolved, a.acknowledgedBy) == (b.fingerprint, b.isResolved, b.acknowledgedBy)
            && (a.startsAt, a.startOffset, a.endsAt, a.endOffset)
                == (b.startsAt, b.startOffset, b.endsAt, b.endOffset)
            && a.labels == b.labels && a.details == b.details
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(fingerprint) }
}

/// The strings of the alerts of one notification, as the engine stores them.
package protocol EncodedAlerts: AnyObject, Sendable {
    func labels(of index: Int) -> LabelSet
    func details(of index: Int) -> (annotations: LabelSet, generatorURL: String)
    func appendLabels(of index: Int, to out: inout ByteBuilder)
    func appendDetails(of index: Int, to out: inout ByteBuilder)
}

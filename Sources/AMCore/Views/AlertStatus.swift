package import AMText

/// The silences and the alert that suppress an alert, if any.
package struct AlertStatus: Sendable, Equatable {
    /// The ids of the active silences that match it, and of the acknowledgements that hold it.
    /// Shape: in the order of creation.
    package var silencedBy: [String] = []
    /// The alert that inhibits it.
    package var inhibitedBy: Fingerprint?
    /// The author of the last acknowledgement that holds it.
    package var acknowledgedBy: String?
    /// Whether an ordinary silence is among `silencedBy`.
    package var isSilenced = false

    /// Creates the status of an active alert.
    package init() {}

    /// Whether it is held by an acknowledgement and muted by nothing else.
    package var isAcknowledged: Bool { acknowledgedBy != nil && !isSilenced && inhibitedBy == nil }

    /// Whether it is neither silenced nor inhibited.
    package var isActive: Bool { silencedBy.isEmpty && inhibitedBy == nil }
}

/// Finds the status of many alerts of a view at one point in time.
/// Source: silence.go Silencer.Mutes, inhibit.go Inhibitor.Mutes; evaluated for each request, as the API
/// does.
package struct StatusReader {
    private let view: AlertmanagerView
    private let now: Timestamp
    private typealias ActiveSilence = (id: String, acknowledgesUpTo: Timestamp?)
    /// By silence number; nil if the silence is not active.
    private var silences: [UInt32: ActiveSilence?] = [:]

    package init(_ view: AlertmanagerView, at now: Timestamp) {
        self.view = view
        self.now = now
    }

    /// The status of the alert in a slot; active if the slot is free.
    package mutating func status(of slot: UInt32) -> AlertStatus {
        var status = AlertStatus()
        for number in view.alerts[Int(slot)]?.silences ?? [] {
            guard let silence = activeSilence(number) else { continue }
            if let limit = silence.acknowledgesUpTo {
                guard view.alerts[taken: Int(slot)].times.beganAt <= limit else { continue }
                status.acknowledgedBy = view.silences[Int(number)]?.createdBy
            } else {
                status.isSilenced = true
            }
            status.silencedBy.append(silence.id)
        }
        if let source = source(of: slot) { status.inhibitedBy = view.alerts[Int(source)]?.fingerprint }
        return status
    }

    private mutating func activeSilence(_ number: UInt32) -> ActiveSilence? {
        if let known = silences[number] { return known }
        var found: ActiveSilence?
        if let silence = view.silences[Int(number)], silence.state(at: now) == .active {
            found = (silence.id, silence.acknowledgesUpTo)
        }
        silences[number] = .some(found)
        return found
    }

    private func source(of slot: UInt32) -> UInt32? {
        guard view.alerts[Int(slot)] != nil, view.alerts[taken: Int(slot)].inhibitedAs != 0 else {
            return nil
        }
        return view.inhibition.source(of: view.alerts[taken: Int(slot)], at: now)
    }
}

extension AlertmanagerView {
    /// How many firing alerts are acknowledged and not muted otherwise.
    package func acknowledgedCount(at now: Timestamp) -> Int {
        var reader = StatusReader(self, at: now)
        var counted = Set<UInt32>()
        for at in 0..<watches.count where watches[at] != nil {
            for slot in groups[at]?.alerts ?? [] where alerts[Int(slot)]?.times.isResolved(at: now) == false {
                if reader.status(of: slot).isAcknowledged { counted.insert(slot) }
            }
        }
        return counted.count
    }
}

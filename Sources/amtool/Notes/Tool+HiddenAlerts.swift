import AMClient

// The note of `amtool alert query`.
extension Tool {
    /// Counts the alerts that match a query except for their state.
    /// - Returns: The note, or nil if there are none, if nobody reads notes, or if the lookup fails.
    func hiddenAlertsNote(for query: AlertQuery, _ client: AlertmanagerClient) async -> String? {
        guard showsNotes, !(query.showsActive && query.showsSilenced && query.showsInhibited) else {
            return nil
        }
        return await lookUpNotes { report in
            var others: AlertQuery = query
            (others.showsActive, others.showsSilenced, others.showsInhibited) = (
                !query.showsActive, true, true
            )
            let states: [[FilteredState]] = try await client.alerts(others).map { alert in
                FilteredState.allCases.filter { !$0.isShown(by: query) && $0.applies(to: alert) }
            }
            let count: Int = states.count { !$0.isEmpty }
            guard count > 0 else { return }
            let hidden: [FilteredState] = FilteredState.allCases.filter { states.joined().contains($0) }
            let flags: [String] = FilteredState.allCases.filter {
                $0.isShown(by: query) || hidden.contains($0)
            }
            .map(\.rawValue)
            let words: [String] = hidden.flatMap(\.words)
            let kinds: String = [words.dropLast().joined(separator: ", "), words[words.count - 1]]
                .filter { !$0.isEmpty }.joined(separator: " or ")
            report(
                "Note: \(CountTable.grouped(count)) \(kinds) \(count == 1 ? "alert" : "alerts") hidden; "
                    + "\(flags.joined(separator: " ")) shows all.")
        }.first
    }
}

/// A state by which the server filters alerts. The raw value is the flag that shows it.
private enum FilteredState: String, CaseIterable {
    case active = "-a"
    case silenced = "-s"
    case inhibited = "-i"

    /// The API lists acknowledgements as silences.
    var words: [String] {
        switch self {
        case .active: ["active"]
        case .silenced: ["acknowledged", "silenced"]
        case .inhibited: ["inhibited"]
        }
    }

    func isShown(by query: AlertQuery) -> Bool {
        switch self {
        case .active: query.showsActive
        case .silenced: query.showsSilenced
        case .inhibited: query.showsInhibited
        }
    }

    func applies(to alert: APIAlert) -> Bool {
        switch self {
        case .active: alert.status.state == "active"
        case .silenced: !alert.status.silencedBy.isEmpty
        case .inhibited: !alert.status.inhibitedBy.isEmpty
        }
    }
}

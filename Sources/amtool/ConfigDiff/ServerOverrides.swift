import AMClient
import AMCore
import AMText

/// The overrides of a server that have not ended.
struct ServerOverrides {
    /// Including the server's copies, ordered by start.
    private(set) var all: [Override] = []
    /// For each override that is part of a swap, the ID of that swap.
    private(set) var swapIDs: [String: String] = [:]

    init(_ silences: [APISilence], at now: Timestamp) {
        for silence in silences where now < silence.content.endsAt.moment && silence.state != "expired" {
            let content: PostableSilence = silence.content
            guard let standIn = content.standIn else { continue }
            func value(_ name: String) -> String? { content.matchers.first { $0.name == name }?.value }
            var stored = Override(
                id: silence.id, standIn: standIn, receiver: value(Override.receiverLabel),
                replaced: value(Override.participantLabel), startsAt: content.startsAt.moment,
                endsAt: content.endsAt.moment, createdBy: content.createdBy, comment: content.comment)
            stored.copyOf = content.annotations[SilenceAnnotation.copyOf]
            swapIDs[stored.originalID] =
                content.annotations[SilenceAnnotation.swap] ?? swapIDs[stored.originalID]
            all.append(stored)
        }
        all.sort { $0.yields(to: $1) }
    }

    /// Without copies. If an original is missing, its earliest copy represents it.
    var originals: [Override] {
        var listed: Set<String> = Set(all.filter { $0.copyOf == nil }.map(\.id))
        return all.filter { $0.copyOf == nil || listed.insert($0.originalID).inserted }.map { stored in
            var original: Override = stored
            (original.id, original.copyOf) = (stored.originalID, nil)
            return original
        }
    }
}

extension Tool {
    /// Fetches the overrides for `config diff`. The rest of the comparison does not need them, so a failure is
    /// only a warning.
    /// - Returns: Nil if neither configuration has a schedule, or if no server has answered.
    func serverOverrides(_ old: Settings, _ new: Settings) async -> ServerOverrides? {
        guard !old.schedules.isEmpty || !new.schedules.isEmpty, options.asksServer else { return nil }
        guard !options.url.isEmpty else {
            note("Overrides are not compared, because no server is configured (--alertmanager.url).")
            return nil
        }
        do throws(ToolError) {
            return ServerOverrides(try await silences(expired: false), at: system.now())
        } catch {
            warn("Warning: overrides are not compared: \(error.text)")
            return nil
        }
    }
}

import AMClient
import AMCore
import AMText

/// The silences that a server has already, so that an interrupted import can be repeated without duplicates.
struct KnownSilences {
    /// The fields that must be equal for two silences to be duplicates, except for `startsAt`, which
    /// `isSameStart` compares. `endsAt` is in milliseconds.
    private struct Content: Hashable {
        var matchers: [[String]]
        var endsAt: Int64
        var texts: [String]

        init(_ silence: PostableSilence) {
            matchers = silence.matchers.map { matcher in
                [matcher.name, matcher.isEqual ? "=" : "!", matcher.isRegex ? "~" : "=", matcher.value]
            }.sorted { $0.lexicographicallyPrecedes($1) }
            endsAt = KnownSilences.milliseconds(silence.endsAt)
            // The server drops these annotations from a posted override.
            let links: [String] =
                silence.isOverride ? [SilenceAnnotation.copyOf, SilenceAnnotation.swap] : []
            texts =
                [silence.createdBy, silence.comment]
                + silence.annotations.pairs.filter { !links.contains($0.name) }.flatMap {
                    [$0.name, $0.value]
                }
        }
    }

    /// Nil if the server's silences are not known.
    private let ids: Set<String>?
    private var unclaimed: [Content: [APISilence]] = [:]
    private let now: Timestamp

    /// For a server whose silences are not known.
    init() {
        ids = nil
        now = .zero
    }

    init(_ silences: [APISilence], at now: Timestamp) {
        self.now = now
        ids = Set(silences.map(\.id))
        for silence in silences where silence.state != "expired" {
            unclaimed[Content(silence.content), default: []].append(silence)
        }
    }

    /// Whether the server may know an id, even of an expired silence.
    func mayHave(_ id: String) -> Bool { ids?.contains(id) ?? true }

    /// The id of an equal silence of the server. Each is returned only once, so that a list with two equal
    /// silences needs two on the server.
    mutating func claim(_ wanted: PostableSilence) -> String? {
        let content = Content(wanted)
        guard var same = unclaimed[content] else { return nil }
        // A copy that the server added during an interrupted import may rank lower than the wanted one.
        let at =
            same.firstIndex { $0.id == wanted.id && isSameStart($0.content, wanted) }
            ?? same.firstIndex { !Self.isCopy($0.content) && isSameStart($0.content, wanted) }
        guard let at else { return nil }
        let id = same.remove(at: at).id
        unclaimed[content] = same
        return id
    }

    /// Whether both start at the same time. Past times count as equal, because a server replaces a past
    /// `startsAt` with the time of the request.
    private func isSameStart(_ known: PostableSilence, _ wanted: PostableSilence) -> Bool {
        Self.milliseconds(known.startsAt) == Self.milliseconds(wanted.startsAt)
            || (known.startsAt.moment <= now && wanted.startsAt.moment <= now)
    }

    private static func isCopy(_ silence: PostableSilence) -> Bool {
        silence.isOverride && silence.annotations[SilenceAnnotation.copyOf] != nil
    }

    private static func milliseconds(_ time: APITime) -> Int64 {
        time.seconds &* 1000 &+ Int64(time.nanoseconds / 1_000_000)
    }
}

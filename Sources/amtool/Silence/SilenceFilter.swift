import AMClient
import AMText

/// Selects the silences that `amtool silence query` shows.
/// Source: cli/silence_query.go.
struct SilenceFilter {
    let showsExpired: Bool
    /// Whether overrides are listed. They are hidden by default, so that expiring all listed silences does
    /// not cancel them.
    var showsOverrides: Bool
    let within: GoDuration
    let createdBy: String
    let id: String
    let now: Timestamp

    init(_ options: ToolOptions, now: Timestamp) {
        showsExpired = options.showsExpired
        showsOverrides = options.showsOverrides || !options.id.isEmpty
        within = options.within
        createdBy = options.createdBy
        id = options.id
        self.now = now
    }

    /// Keeps the order of `silences`.
    func chosen(of silences: [APISilence]) -> [APISilence] {
        silences.filter { silence in
            if silence.content.isOverride, !showsOverrides { return false }
            let end = silence.content.endsAt.moment
            if showsExpired ? now < end : end < now { return false }
            if within > .zero {
                if !showsExpired && now + within < end { return false }
                if showsExpired && end < now - within { return false }
            }
            if !createdBy.isEmpty && !createdBy.utf8.elementsEqual(silence.content.createdBy.utf8) {
                return false
            }
            return id.isEmpty || id == silence.id
        }
    }
}

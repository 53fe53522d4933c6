import AMText

/// How a host has responded since its first request entered `FairQueue`. This tells a host that works through
/// a long queue from one that hangs. Only the mail client reports responses.
struct HostResponses {
    /// When the host last responded to any request, or nil if it never has.
    private(set) var last: SteadyTime?
    /// Whether the host is working through a backlog: a response has taken `hungAfter` or longer, and the
    /// load has not fallen since.
    var isBusy: Bool = false
    /// When such a late response last came.
    private var lastLate: SteadyTime?
    /// When the newest request that has had its final response started.
    private var newestFinished: SteadyTime?
    private let hungAfter: GoDuration

    init(hungAfter: GoDuration) { self.hungAfter = hungAfter }

    mutating func record(toRequestFrom start: SteadyTime, isFinal: Bool, at now: SteadyTime) {
        last = now
        if now - start >= hungAfter { (lastLate, isBusy) = (now, true) }
        if isFinal { newestFinished = max(newestFinished ?? start, start) }
    }

    /// The time until which a request counts as waiting its turn instead of hanging, or nil if the host has
    /// shown no progress.
    ///
    /// A host that has recovered may never respond to the requests from before. So if it has finished a much
    /// newer request, only late responses show that it still serves requests as old as this one.
    func queuedUntil(requestFrom start: SteadyTime) -> SteadyTime? {
        let isOvertaken: Bool = newestFinished.map { $0 - start >= hungAfter } ?? false
        return (isOvertaken ? lastLate : last).map { $0 + hungAfter }
    }
}

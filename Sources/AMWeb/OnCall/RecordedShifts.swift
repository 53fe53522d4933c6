internal import AMCore
internal import AMText

/// The shifts from the history that are needed to say who was on call in the past.
struct RecordedShifts {
    /// How far a client's clock may be behind. A client that asks about the present may then send a start in
    /// the past. If the history is off, a start within this tolerance still counts as the present.
    private static let skew = GoDuration.seconds(2)

    /// The shifts of each schedule, oldest first, by the UTF-8 bytes of its name.
    private var byReceiver: [[UInt8]: [ShiftRecord]] = [:]
    /// The names of the schedules that have records, sorted.
    private(set) var receivers: [String] = []
    /// The reason to give if no shift is recorded for part of the range. It continues a sentence, so it is in
    /// lower case and has no full stop.
    private(set) var gapCause = "this node did not run, or has no record of it"

    /// Reads the history, which may block. Returns nil if the range does not begin in the past.
    init?(in range: ClosedRange<Timestamp>, _ history: HistorySource?, at now: Timestamp) {
        guard range.lowerBound < (history == nil ? now - Self.skew : now) else { return nil }
        guard let history else {
            gapCause = "the history is off"
            return
        }
        let span = ShiftSheet.recordedSpan(for: range, at: now)
        var query = HistoryQuery()
        (query.kinds, query.includesRenewals, query.limit) = ([.shift], true, 10_000)
        query.start = HistoryPosition(span.lowerBound - ShiftRecord.maxValidity)
        query.end = HistoryPosition(span.upperBound + ShiftRecord.maxValidity)
        for shift in read(query, history).reversed() {
            if byReceiver[Array(shift.receiver.utf8)] == nil { receivers.append(shift.receiver) }
            byReceiver[Array(shift.receiver.utf8), default: []].append(shift)
        }
        receivers.sort { $0.precedesByBytes($1) }
    }

    subscript(receiver: String) -> [ShiftRecord] { byReceiver[Array(receiver.utf8)] ?? [] }

    /// Whether any record matches the filter. This may be true for a schedule or participant that is no
    /// longer in the configuration.
    func has(_ filter: ShiftFilter) -> Bool {
        receivers.contains {
            filter.includes($0) && self[$0].contains { filter.includes(participant: $0.participant) }
        }
    }

    /// Reads all pages of the query, and returns the shifts newest first.
    private mutating func read(_ first: HistoryQuery, _ history: HistorySource) -> [ShiftRecord] {
        var (query, shifts) = (first, [ShiftRecord]())
        while true {
            switch history(query) {
            case .failure(let failure):
                gapCause = "the history cannot be read: " + failure.text
                return shifts
            case .success(let page):
                for case .shift(let shift) in page.records.map(\.content) { shifts.append(shift) }
                if page.missing != nil { gapCause = "the history is damaged" }
                guard let next = page.next else { return shifts }
                query.end = next
            }
        }
    }
}

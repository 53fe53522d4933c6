import AMCore
import AMText

/// Tests the records of blocks against a query without decoding them. Each label of a block is matched once.
struct HistoryFilter {
    /// The matchers for one label name.
    private struct Condition {
        var name: [UInt8]
        var matchers: [Matcher]
        /// Whether the matchers reject an alert that lacks the label.
        var isRequired: Bool
    }

    private enum Verdict: UInt8 { case unknown, fails, passes, passesRequired }

    private let query: HistoryQuery
    private let groupKey: [UInt8]?
    private let conditions: [Condition]
    private let requiredCount: Int
    /// The match results for the current block's labels and receiver names, indexed by their offset in
    /// `HistoryBlock.texts`.
    private var labels: [Verdict] = []
    private var receivers: [Verdict] = []

    init(_ query: HistoryQuery) {
        self.query = query
        groupKey = query.groupKey.map { Array($0.utf8) }
        conditions = Dictionary(grouping: query.matchers) { Array($0.name.utf8) }.map { name, matchers in
            Condition(name: name, matchers: matchers, isRequired: !matchers.allSatisfy { $0.matches("") })
        }
        requiredCount = conditions.count { $0.isRequired }
    }

    /// Whether the query has a condition on alerts.
    var asksAboutAlerts: Bool { query.asksAboutAlerts }

    /// Whether a `HistoryAlertList` has an alert that the query selects.
    mutating func selects(list: HistoryBlock) -> Bool {
        guard asksAboutAlerts else { return true }
        var fields = list.listedAlerts
        return (conditions.isEmpty || matchLabels(in: list.texts)) && matchesAnyAlert(&fields, list)
    }

    /// Visits the records of a block that match the query. The alerts of failed attempts are stored
    /// separately, so the caller must check them with `selects(list:)`.
    mutating func select(in block: HistoryBlock, _ visit: (HistoryPosition, RowReader) -> Void) {
        let hasAlerts = [.alert, .mute, .notification].contains(block.kind)
        if let wanted = query.fingerprint, hasAlerts, !block.mayContain(wanted) { return }
        if !conditions.isEmpty, hasAlerts, !matchLabels(in: block.texts) { return }
        if query.receiver != nil { receivers = Array(repeating: .unknown, count: block.texts.count + 1) }
        block.forEachRecord { position, fields in
            if position >= query.start, position < query.end, matches(fields, block) {
                visit(position, fields)
            }
        }
    }

    private mutating func matches(_ fields: RowReader, _ block: HistoryBlock) -> Bool {
        var fields = fields
        switch block.kind {
        case .notification, .failure: return matchesNotification(&fields, block)
        case .alert, .mute: return matchesAlert(&fields, block)
        case .silence:
            return !asksAboutAlerts || block.silence(&fields).map { query.mayConcern($0.silence) } == true
        case .shift: return query.includesRenewals || fields.byte() == 1
        case .config, .node: return true
        }
    }

    private mutating func matchesNotification(_ fields: inout RowReader, _ block: HistoryBlock) -> Bool {
        let outcome = HistoryBlockWriter.Outcome(rawValue: fields.byte())
        guard query.isDelivered != (outcome == .failed), !query.isPartial || outcome == .partial,
            matchesReceiver(at: block.offset(&fields), block)
        else { return false }
        var key = block.entry(at: block.offset(&fields))
        if let groupKey, !groupKey.withUnsafeBytes({ $0.sameBytes(as: key.piece()) }) { return false }
        return !asksAboutAlerts || block.kind == .failure || matchesAnyAlert(&fields, block)
    }

    private mutating func matchesAnyAlert(_ fields: inout RowReader, _ block: HistoryBlock) -> Bool {
        for _ in 0..<fields.count(ofSize: 10) where matchesAlert(&fields, block) { return true }
        guard conditions.isEmpty else { return false }
        return (0..<fields.count(ofSize: 8)).contains { _ in fields.fixed() == query.fingerprint?.rawValue }
    }

    private mutating func matchesReceiver(at offset: Int, _ block: HistoryBlock) -> Bool {
        guard let pattern = query.receiver else { return true }
        if receivers[offset] == .unknown {
            var name = block.entry(at: offset)
            receivers[offset] = pattern.matchesWhole(name.text()) ? .passes : .fails
        }
        return receivers[offset] == .passes
    }

    /// Consumes one alert, and returns whether it matches.
    @inline(always)
    private mutating func matchesAlert(_ fields: inout RowReader, _ block: HistoryBlock) -> Bool {
        let fingerprint = fields.fixed()
        var matches = fingerprint == query.fingerprint?.rawValue ?? fingerprint
        var missing = requiredCount
        for _ in 0..<fields.count(ofSize: 1) {
            let reference = fields.number()
            guard matches, reference < labels.count else { continue }
            let offset = Int(reference)
            if labels[offset] == .fails { matches = false }
            if labels[offset] == .passesRequired { missing -= 1 }
        }
        let isFiring = fields.byte() == 0
        if block.kind == .alert, query.isResolved == isFiring { return false }
        return matches && missing == 0
    }

    /// Evaluates the matchers on a block's strings, and stores the results in `labels`.
    ///
    /// A label is stored as two strings, its name and its value, and nothing marks them as a label. So
    /// whenever a string equals a condition's name, the next string is tested as the value. If the two are
    /// not a label, the result is never used.
    /// - Returns: Whether an alert of the block can match.
    private mutating func matchLabels(in texts: UnsafeRawBufferPointer) -> Bool {
        labels = Array(repeating: .passes, count: texts.count)
        for condition in conditions {
            var canPass = !condition.isRequired
            var reader = RowReader(texts)
            condition.name.withUnsafeBytes { name in
                while reader.hasMore {
                    let (offset, text) = (reader.position, reader.piece())
                    guard text.count == name.count, text.sameBytes(as: name) else { continue }
                    var rest = reader
                    let value = rest.piece()
                    let passes = condition.matchers.allSatisfy { $0.matches(bytes: value) }
                    labels[offset] = !passes ? .fails : condition.isRequired ? .passesRequired : .passes
                    canPass = canPass || passes
                }
            }
            guard canPass else { return false }
        }
        return true
    }
}

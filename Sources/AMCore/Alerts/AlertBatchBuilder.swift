package import AMText

/// A time as the client sent it: the moment, and the UTC offset that it was written with.
package struct PostedTime: Sendable, Hashable {
    package var moment: Timestamp
    /// In minutes east of UTC.
    package var offset: Int16
    package init(_ moment: Timestamp, offset: Int16 = 0) {
        self.moment = moment
        self.offset = offset
    }
}

/// Builds an `AlertBatch` from the names and values of a request without an allocation for each alert: it
/// keeps their ranges in a buffer of the caller, and copies them into one arena when their alert is complete.
///
/// For each alert, add labels and annotations in any order, then call `endAlert` with that buffer. All strings
/// must be valid UTF-8. Source: api/v2/api.go postAlertsHandler, alert/alert.go Validate.
package struct AlertBatchBuilder: ~Copyable {
    /// The ranges of a name and its value in the caller's buffer.
    private struct Entry {
        var name: Range<Int>
        var value: Range<Int>

        /// Compares the names, as `compareBytes` does.
        @inline(always)
        func compare(to other: Entry, in texts: Span<UInt8>) -> Int {
            compareBytes(texts.extracting(name), texts.extracting(other.name))
        }
    }

    /// The labels or the annotations of the current alert.
    private struct Entries {
        var all: [Entry] = []
        /// Whether some value is empty.
        var hasEmpty = false

        @inline(always)
        mutating func add(_ entry: Entry) {
            if entry.value.isEmpty { hasEmpty = true }
            all.append(entry)
        }

        mutating func clear() {
            all.removeAll(keepingCapacity: true)
            hasEmpty = false
        }

        /// Appends them as a list in the format of `AlertBody`.
        func append(from texts: Span<UInt8>, to out: inout ByteBuilder) {
            out.append(varint: all.count)
            for entry in all {
                out.append(text: texts.extracting(entry.name))
                out.append(text: texts.extracting(entry.value))
            }
        }

        /// Whether each name sorts after the one before it, as most clients send them.
        private func isSorted(in texts: Span<UInt8>) -> Bool {
            for index in all.indices.dropFirst() where all[index - 1].compare(to: all[index], in: texts) >= 0
            {
                return false
            }
            return true
        }

        /// Sorts by name, and keeps the last of repeated names.
        mutating func sortUnique(in texts: Span<UInt8>) {
            guard !isSorted(in: texts) else { return }
            let order = all.indices.sorted { a, b in
                let order = all[a].compare(to: all[b], in: texts)
                return order == 0 ? a < b : order < 0
            }
            var unique: [Entry] = []
            unique.reserveCapacity(order.count)
            for index in order {
                if let last = unique.last, last.compare(to: all[index], in: texts) == 0 {
                    unique.removeLast()
                }
                unique.append(all[index])
            }
            all = unique
        }

        /// Drops the entry with an empty name, unless the list has no other entry. Returns whether it dropped
        /// one.
        mutating func dropNameless() -> Bool {
            // Names are sorted and unique, so at most the first one is empty.
            guard all.count > 1, all[0].name.isEmpty else { return false }
            all.removeFirst()
            return true
        }
    }

    /// A complete alert whose missing times are not set yet.
    private struct Draft {
        var fingerprint: Fingerprint
        var startsAt: PostedTime?
        var endsAt: PostedTime?
        var bodyStart: Int
        var bodyEnd: Int
        var detailsOffset: Int
        /// The index in `faults`, or −1 if the alert has no error.
        var fault: Int
    }

    /// The bodies of the complete alerts.
    private var arena: ByteBuilder
    private var labels = Entries()
    private var annotations = Entries()
    private var drafts: [Draft] = []
    private var faults: [String] = []
    /// How many labels and annotations with an empty name were dropped, and the `alertname` of the first
    /// alert that had one.
    private var nameless = (count: 0, alertname: "")
    private let dialect: MatcherDialect

    /// A builder for the alerts of one request of about `expectedBytes` bytes.
    package init(dialect: MatcherDialect, expectedBytes: Int = 0) {
        self.dialect = dialect
        arena = ByteBuilder(capacity: expectedBytes)
        labels.all.reserveCapacity(32)
        annotations.all.reserveCapacity(16)
        drafts.reserveCapacity(expectedBytes / 512)
    }

    /// The number of complete alerts.
    package var count: Int { drafts.count }

    /// Adds a label to the current alert; an empty value removes the label.
    package mutating func label(name: Range<Int>, value: Range<Int>) {
        labels.add(Entry(name: name, value: value))
    }

    /// Adds an annotation to the current alert.
    package mutating func annotation(name: Range<Int>, value: Range<Int>) {
        annotations.add(Entry(name: name, value: value))
    }

    package mutating func clearLabels() { labels.clear() }

    package mutating func clearAnnotations() { annotations.clear() }

    /// Completes the current alert. A time that is nil or Go's zero time counts as unset.
    /// - Parameter texts: The buffer to which the ranges of the alert refer.
    package mutating func endAlert(
        startsAt: PostedTime?, endsAt: PostedTime?, generatorURL: Range<Int>, in texts: Span<UInt8>
    ) {
        labels.sortUnique(in: texts)
        if labels.hasEmpty { labels.all.removeAll { $0.value.isEmpty } }
        annotations.sortUnique(in: texts)
        dropNameless(in: texts)
        var draft = Draft(
            fingerprint: Fingerprint(rawValue: 0),
            startsAt: startsAt.flatMap { $0.moment.isZero ? nil : $0 },
            endsAt: endsAt.flatMap { $0.moment.isZero ? nil : $0 },
            bodyStart: arena.count, bodyEnd: arena.count, detailsOffset: 0, fault: -1)
        if let text = fault(in: texts) {
            draft.fault = faults.count
            faults.append(text)
        } else {
            draft.fingerprint = fingerprint(in: texts)
            labels.append(from: texts, to: &arena)
            draft.detailsOffset = arena.count - draft.bodyStart
            annotations.append(from: texts, to: &arena)
            arena.append(text: texts.extracting(generatorURL))
            draft.bodyEnd = arena.count
        }
        drafts.append(draft)
        labels.clear()
        annotations.clear()
    }

    /// Completes the current alert as an invalid one; the client gets the text as its error.
    package mutating func endInvalidAlert(because text: String) {
        drafts.append(
            Draft(
                fingerprint: Fingerprint(rawValue: 0), bodyStart: arena.count, bodyEnd: arena.count,
                detailsOffset: 0,
                fault: faults.count))
        faults.append(text)
        labels.clear()
        annotations.clear()
    }

    /// Sets missing times and separates valid from invalid alerts. An alert without `endsAt` ends
    /// `resolveTimeout` after `now`.
    /// - Parameter localOffset: The server's current UTC offset in minutes east, for times that were not
    ///   given.
    package consuming func finish(now: Timestamp, localOffset: Int16, resolveTimeout: GoDuration)
        -> AlertBatch
    {
        var batch = AlertBatch()
        batch.alerts.reserveCapacity(drafts.count)
        for (position, draft) in drafts.enumerated() {
            let local = PostedTime(now, offset: localOffset)
            let start = draft.startsAt ?? draft.endsAt ?? local
            let end = draft.endsAt ?? PostedTime(now + resolveTimeout, offset: localOffset)
            if end.moment > now { batch.firing += 1 } else { batch.resolved += 1 }
            if end.moment < start.moment {
                batch.addError("start time must be before end time", position: position)
            } else if draft.fault >= 0 {
                batch.addError(faults[draft.fault], position: position)
            } else {
                let times = AlertTimes(
                    startsAt: start.moment, endsAt: end.moment, updatedAt: now, startOffset: start.offset,
                    endOffset: end.offset, isTimeout: draft.endsAt == nil)
                batch.alerts.append(
                    PostedAlert(
                        fingerprint: draft.fingerprint, times: times, bodyStart: draft.bodyStart,
                        bodyEnd: draft.bodyEnd, detailsOffset: draft.detailsOffset))
            }
        }
        batch.bytes = arena.array
        if nameless.count > 0 {
            let fields = [
                LogField("count", .int(nameless.count)), LogField("alertname", nameless.alertname),
            ]
            batch.log.append(
                LogLine(.warn, "Dropped labels with an empty name", component: "api", fields))
        }
        return batch
    }
}

// Validity and identity of the current alert.
extension AlertBatchBuilder {
    /// Drops a label or an annotation with an empty name, unless it is the alert's only label or only
    /// annotation.
    private mutating func dropNameless(in texts: Span<UInt8>) {
        let count = (labels.dropNameless() ? 1 : 0) + (annotations.dropNameless() ? 1 : 0)
        guard count > 0 else { return }
        if nameless.count == 0 {
            let name = labels.all.first { String(decoding: texts.extracting($0.name)) == "alertname" }
            nameless.alertname = name.map { String(decoding: texts.extracting($0.value)) } ?? ""
        }
        nameless.count += count
    }

    /// Returns the validation error of the current alert, or nil if it is valid. Times are not checked.
    private func fault(in texts: Span<UInt8>) -> String? {
        if labels.all.isEmpty { return "at least one label pair required" }
        if let name = invalidName(labels.all, in: texts) { return "invalid label set: invalid name " + name }
        if let name = invalidName(annotations.all, in: texts) {
            return "invalid annotations: invalid name " + name
        }
        return nil
    }

    /// The first invalid label name, quoted.
    private func invalidName(_ entries: [Entry], in texts: Span<UInt8>) -> String? {
        // Outside the classic dialect only the empty name is invalid. It sorts first, so one check is enough.
        guard case .classic = dialect else {
            return entries.first?.name.isEmpty == true ? Quote.quote("") : nil
        }
        for entry in entries {
            let name = String(decoding: texts.extracting(entry.name))
            if !dialect.isValidLabelName(name) { return Quote.quote(name) }
        }
        return nil
    }

    private func fingerprint(in texts: Span<UInt8>) -> Fingerprint {
        var hash = FNV1a()
        for entry in labels.all {
            hash.feed(name: texts.extracting(entry.name), value: texts.extracting(entry.value))
        }
        return Fingerprint(rawValue: hash.value)
    }
}

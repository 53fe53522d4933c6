internal import AMModel
internal import AMText

extension ConfigReview {
    /// The receivers that routes use but that have neither an integration nor `on_call`, except those whose
    /// name, such as `null`, shows that this is intended.
    var silentReceivers: [(offset: Int, element: Receiver)] {
        var used: Set<[UInt8]> = []
        walk(settings.route, at: ConfigPath().key("route")) { route, _ in
            // A route with escalation steps may deliberately start with an empty receiver.
            for name in route.receiverNames(settings.schedules).dropFirst(route.escalation.isEmpty ? 0 : 1) {
                used.insert(Array(name.utf8))
            }
        }
        return settings.receivers.enumerated().filter { _, receiver in
            receiver.integrations.isEmpty && used.contains(Array(receiver.name.utf8))
                && !Self.isMeantSilent(receiver.name) && settings.schedule(named: receiver.name) == nil
        }
    }

    /// Reports `silentReceivers`, except for those that `reviewPlaceholders` reports.
    mutating func reviewSilentReceivers() {
        let silent = silentReceivers.filter { !isPlaceholder($0.offset) }
        guard !silent.isEmpty else { return }
        let comments = Dictionary(written.files.map { ($0.path, CommentedIntegrations($0.bytes)) }) { a, _ in
            a
        }
        let ends = receiverEnds
        for (index, receiver) in silent {
            let path = ConfigPath().key("receivers").index(index)
            let line = written.locations.location(of: path).flatMap { location in
                comments[location.file]?.line(behind: location.line, before: ends[location] ?? Int.max)
            }
            // An empty or commented-out list of integrations suggests a mistake. Otherwise the empty receiver
            // may be intended, so it gets only a note.
            let (severity, why): (ReviewFinding.Severity, String) =
                if let key = emptyList(at: path) {
                    (.warning, "its \(key) is empty")
                } else if let line {
                    (.warning, "its integrations are commented out in line \(line)")
                } else {
                    (.note, "it has no integration")
                }
            add(
                severity, "receiver-notifies-nobody", at: path,
                "receiver \(Quote.quote(receiver.name)) notifies nobody: \(why)",
                suggestion: "Give it an integration, or call it \"null\" if its alerts are to be dropped.")
        }
    }

    /// Whether a name shows that the receiver is meant to notify nobody.
    static func isMeantSilent(_ name: String) -> Bool {
        let plain = name.lowercased().filter { $0.isLetter || $0.isNumber }
        let whole: Set<String> = [
            "", "no", "none", "nil", "off", "void", "noop", "nop", "drop", "dropped", "empty", "dummy",
            "trash",
            "nobody", "nowhere", "nothing", "ignore", "ignored", "discard", "silent", "silence", "silenced",
            "mute", "muted", "sink", "disabled", "deadend", "donothing", "devnull", "norecipient",
            "noreceiver",
        ]
        let parts = ["null", "blackhole", "devnull", "discard", "ignore", "noop", "blackout", "swallow"]
        return whole.contains(plain) || parts.contains { plain.contains($0) }
    }

    /// The key of an integration that is present but has no entries.
    private func emptyList(at path: ConfigPath) -> String? {
        let document = written.locations.document
        guard let index = written.locations.node(at: path) else { return nil }
        let receiver = document.nodes[Int(index)]
        guard receiver.kind == .mapping else { return nil }
        return stride(from: 0, to: receiver.children.count - 1, by: 2)
            .map { document.nodes[Int(receiver.children[$0])].value }.first { $0.hasSuffix("_configs") }
    }

    /// Maps the location of each receiver to the line on which the next receiver in the same file begins.
    private var receiverEnds: [SourceLocation: Int] {
        let starts = settings.receivers.indices
            .compactMap { written.locations.location(of: ConfigPath().key("receivers").index($0)) }.sorted()
        let pairs = zip(starts, starts.dropFirst()).filter { $0.file == $1.file }
        return Dictionary(pairs.map { ($0, $1.line) }) { first, _ in first }
    }
}

/// Integrations that are commented out.
private struct CommentedIntegrations {
    /// In ascending order.
    private var lines: [Int] = []
    /// The lines on which a top-level key begins. In ascending order.
    private var sections: [Int] = []

    init(_ source: [UInt8]) {
        let text = FileText.normalized(source)
        let key = Array("_configs:".utf8)
        for (index, line) in text.split(separator: 0x0A, omittingEmptySubsequences: false).enumerated() {
            guard let first = line.first else { continue }
            if (0x61...0x7A).contains(first) { sections.append(index + 1) }
            let content = line.drop { $0 == 0x20 || $0 == 0x09 }
            guard content.first == UInt8(ascii: "#") else { continue }
            let inner = content.drop { [0x20, 0x09, UInt8(ascii: "#"), UInt8(ascii: "-")].contains($0) }
            let name = inner.prefix {
                (0x61...0x7A).contains($0) || $0 == UInt8(ascii: "_") || (0x30...0x39).contains($0)
            }
            if inner.prefix(name.count + 1).suffix(key.count).elementsEqual(key) { lines.append(index + 1) }
        }
    }

    /// The first commented-out integration of a receiver. The search ends at the next receiver or section.
    func line(behind start: Int, before next: Int) -> Int? {
        let end = min(next, Self.first(of: sections, above: start) ?? Int.max)
        return Self.first(of: lines, above: start).flatMap { $0 < end ? $0 : nil }
    }

    private static func first(of lines: [Int], above start: Int) -> Int? {
        var (low, high) = (0, lines.count)
        while low < high {
            let middle = (low + high) / 2
            if lines[middle] <= start { low = middle + 1 } else { high = middle }
        }
        return low < lines.count ? lines[low] : nil
    }
}

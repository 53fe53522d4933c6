import AMModel

extension ConfigReview {
    /// Finds entries that open incidents and never close them, and adds what each kind of integration reports
    /// about its own entries. Equal notes are reported once.
    mutating func reviewEntries() {
        var notes: Set<String> = []
        for item in written.entriesWithPaths {
            let (entry, path) = (item.entry, item.path)
            if type(of: entry).opensIncidents && !entry.sendResolved {
                add(
                    .warning, "incident-never-closed", at: path.key("send_resolved"),
                    "\(type(of: entry).kind) is not notified when alerts are resolved: its incidents stay open",
                    suggestion: "Leave `send_resolved` at its default, true.")
            }
            add(
                entry.review().filter { $0.severity > .note || notes.insert($0.message).inserted },
                below: path)
        }
    }

    /// Finds entries whose settings cannot work on this server.
    mutating func reviewEntriesOnServer() {
        let server = ServerFacts(
            maxSilenceDuration: settings.silencePolicy?.maxDuration, linkBase: options.linkBase)
        for item in written.entriesWithPaths {
            let findings =
                server.problems(ofAckDuration: item.entry.ackDuration) + item.entry.problems(on: server)
            if !findings.isEmpty { add(findings, below: item.path) }
        }
    }

    private mutating func add(_ findings: [ReviewFinding], below path: ConfigPath) {
        for finding in findings {
            add(
                finding.severity, finding.code, at: path.appending(finding.path), finding.message,
                suggestion: finding.suggestion)
        }
    }
}

/// An entry of a receiver with its position in the file.
private struct EntryWithPath {
    var entry: any ReceiverEntry
    var receiver: Int
    var index: Int

    var path: ConfigPath {
        ConfigPath([
            .key("receivers"), .index(receiver), .key(type(of: entry).kind + "_configs"), .index(index),
        ])
    }
}

extension WrittenConfiguration {
    fileprivate var entriesWithPaths: [EntryWithPath] {
        var all: [EntryWithPath] = []
        for (receiverIndex, receiver) in document.receivers.enumerated() {
            for entry in receiver.entries {
                guard let settings = entry.settings else { continue }
                all.append(EntryWithPath(entry: settings, receiver: receiverIndex, index: entry.index))
            }
        }
        return all
    }
}

extension Configuration {
    /// The entries of one kind of integration, with their inherited settings and their paths.
    package func entries<Entry: IntegrationSection>(of kind: Entry.Type) -> [(entry: Entry, path: ConfigPath)]
    {
        written.entriesWithPaths.compactMap { item in
            (item.entry as? SharedKeys<Entry>).map { ($0.base, item.path) }
        }
    }
}

package import AMCore
import AMSystem
package import AMText

extension SQLiteJournal {
    /// Like `start`, if the volume completes a write within `JournalOptions.deadline`. Otherwise the
    /// directory is not touched, and the journal is treated as not yet readable.
    package static func startUnlessHanging(
        directory: String, options: JournalOptions, at now: Timestamp, retriesLock: (JournalFailure) -> Bool
    ) throws(JournalFailure) -> SQLiteJournal {
        let hasReturned = ConditionLock(false)
        SystemThread.detached(name: "VolumeCheck", isBrief: true) {
            StorageDirectory(directory, calls: options.calls).touch()
            hasReturned.change { $0 = true }
        }
        if hasReturned.wait(until: SystemClock.steady() + options.deadline, { $0 ? () : nil }) != nil {
            return try start(directory: directory, options: options, at: now, retriesLock: retriesLock)
        }
        let storage = StorageDirectory(directory, calls: options.calls)
        let journal = try withoutFile(storage, options, OpeningClock(now))
        journal.outage = Outage(failure: .hanging(storage.path, after: options.deadline), hangs: true)
        return journal
    }

    /// Whether the volume did not respond at startup.
    package var hangs: Bool { outage?.hangs == true }
}

extension JournalFailure {
    /// The failure of a volume that neither writes nor reports an error.
    package static func hanging(_ storage: String, after time: GoDuration) -> JournalFailure {
        JournalFailure(
            text:
                "\(storage): no answer within \(time); the volume hangs or is overloaded: check its storage "
                + "system and the kernel's log")
    }
}

/// Tells a storage directory that a server has used from a new one.
package enum EarlierRun {
    /// Whether the directory is known to have no file of AMServer or Alertmanager. Other names, such as a volume's
    /// `lost+found`, do not count. It creates nothing, and blocks while the volume hangs.
    package static func isAbsent(from directory: String) -> Bool {
        let names: [String] =
            JournalOwner.namesCreatedByOpening + [SnapshotFiles.silencesName, SnapshotFiles.entriesName]
        return names.allSatisfy(StorageDirectory(directory).lacks)
    }
}

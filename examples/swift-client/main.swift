import AMClient
import Glibc

// Fires an alert while the file backup.failed exists. The arguments are the URLs of all nodes.
let cluster = try AlertmanagerCluster(Array(CommandLine.arguments.dropFirst()))
var isFiring = false
while true {
    let hasFailed = access("backup.failed", F_OK) == 0
    if hasFailed || isFiring {
        // Each post extends the alert, and a duration of zero resolves it.
        let alert = PostableAlert(
            labels: ["alertname": "BackupFailed", "severity": "critical"],
            lasting: hasFailed ? .seconds(240) : .zero)
        do {
            for error in try await cluster.post([alert]) { print("one node failed: \(error)") }
            isFiring = hasFailed
        } catch {
            print(error)
        }
    }
    try await Task.sleep(for: .seconds(15))
}

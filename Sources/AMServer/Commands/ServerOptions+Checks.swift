import AMNet
import AMText

/// An error that prevents the server from starting.
struct StartFailure: Error {
    var text: String
    /// Whether a shutdown signal has ended the startup, which is no error.
    var isShutdown: Bool = false
    init(_ text: String) { self.text = text }
}

/// Validation of the flags at startup.
extension ServerOptions {
    var hasCluster: Bool { !cluster.listenAddress.isEmpty }

    /// Alertmanager's error for invalid `--auto-gomemlimit.*` flags, or nil if they are valid.
    var goMemoryError: String? {
        guard memoryRatio > 0, memoryRatio <= 1 else {
            return "--auto-gomemlimit.ratio must be greater than 0 and less than or equal to 1."
        }
        return memoryRefresh < .zero ? "--auto-gomemlimit.refresh-interval must not be negative." : nil
    }

    /// Rejects a limit on open files that is too low to run or even to start.
    func checkDescriptors() throws(StartFailure) {
        let minDescriptors = DescriptorBudget.minDescriptors(hasPeers: hasCluster)
        let allowed = DescriptorBudget.allowed
        guard allowed < minDescriptors else { return }
        throw StartFailure(
            "the limit on open files (ulimit -n) is \(allowed), and must be at least \(minDescriptors)")
    }

    func checkIntervals() throws(StartFailure) {
        try Self.checkPositive([
            ("Retention", "data.retention", retention),
            ("MaintenanceInterval", "data.maintenance-interval", maintenanceInterval),
            ("AlertGCInterval", "alerts.gc-interval", alertGCInterval),
            ("DispatchMaintenanceInterval", "dispatch.maintenance-interval", dispatchMaintenance),
        ])
    }

    /// Rejects durations that are not positive. `name` is the name in Alertmanager's error message.
    static func checkPositive(
        _ times: [(name: String, flag: String, value: GoDuration)], _ condition: String = ""
    ) throws(StartFailure) {
        for time in times where time.value <= .zero {
            throw StartFailure(
                "alertmanager/app: Options.\(time.name) must be positive\(condition): "
                    + "--\(time.flag) is \(time.value)")
        }
    }
}

import Glibc

/// Reads the webhook's notifications under a `ProductionLoad`, and knows which are missing.
///
/// Each group that an evaluation changes must be notified with all its alerts, and with values that are no
/// older than that evaluation. Each alert that times out must be notified as resolved, and no other.
final class ProductionCheck {
    private let load: ProductionLoad
    /// For each evaluation the groups that wait for their notification.
    private var waiting: [Set<Int>]
    private var unresolved: Set<Int>
    private let replaced: Set<Int>
    private var wronglyResolved: Set<Int> = []

    init(_ load: ProductionLoad, evaluations: Int) {
        self.load = load
        waiting = (0..<evaluations).map { evaluation in
            evaluation == 0
                ? Set(0..<ProductionLoad.groups)
                : Set(load.replaced(in: evaluation).map(ProductionLoad.group))
        }
        replaced = Set((0..<evaluations).flatMap(load.replaced))
        // The alerts replaced in the last evaluation time out only after its flush.
        unresolved = replaced.subtracting(load.replaced(in: evaluations - 1))
    }

    /// The first error so far, or nil if there is none.
    var fault: String? {
        if !wronglyResolved.isEmpty {
            return "\(wronglyResolved.count) firing alerts were notified as resolved"
        }
        for (evaluation, groups) in waiting.enumerated() where !groups.isEmpty {
            return "\(groups.count) groups got no notification with the texts of evaluation \(evaluation + 1)"
        }
        return unresolved.isEmpty ? nil : "\(unresolved.count) alerts were not notified as resolved"
    }

    func take(_ body: ArraySlice<UInt8>) {
        var current = waiting.map { _ in 0 }
        for alert in Self.alerts(in: body) {
            guard alert.isFiring else {
                unresolved.remove(alert.number)
                if !replaced.contains(alert.number) { wronglyResolved.insert(alert.number) }
                continue
            }
            let posted = waiting.indices.first { load.posts(alert.number, withValue: alert.value, in: $0) }
            guard let posted else { continue }
            for evaluation in 0...posted {
                current[evaluation] += 1
                guard current[evaluation] == load.groupSize else { continue }
                waiting[evaluation].remove(ProductionLoad.group(of: alert.number))
            }
        }
    }

    /// Finds the alerts by string search, because a JSON parser would take CPU time from the servers.
    private static func alerts(in body: ArraySlice<UInt8>) -> [(number: Int, isFiring: Bool, value: Int)] {
        String(decoding: body, as: UTF8.self).withCString { start in
            var rest = start
            func skip(past mark: String) -> Bool {
                guard let found = strstr(rest, mark) else { return false }
                rest = UnsafePointer(found) + mark.utf8.count
                return true
            }
            /// Reads digits, and the byte after them.
            func number() -> Int {
                var end: UnsafeMutablePointer<CChar>?
                let value = strtol(rest, &end, 10)
                if let end, end.pointee != 0 { rest = UnsafePointer(end) + 1 }
                return value
            }
            var alerts: [(number: Int, isFiring: Bool, value: Int)] = []
            while skip(past: "{\"status\":\"") {
                let isFiring = strncmp(rest, "firing", 6) == 0
                guard skip(past: "\"instance\":\"10.") else { break }
                let alert = (0..<3).reduce(0) { sum, _ in sum << 8 | number() }
                guard skip(past: "last value ") else { break }
                let whole = number()
                alerts.append((alert, isFiring, whole * 100 + number()))
            }
            return alerts
        }
    }
}
